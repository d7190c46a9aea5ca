package io.ternmq.s3;

import java.lang.ref.WeakReference;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The one HTTP client of the process, so that all buckets share its thread and connections. After a timeout it is
 * replaced, because its other idle connections may be dead too, and it has no other way to force a new one.
 * Thread-safe.
 */
final class SharedClient {
    /** A replaced client keeps a thread until it is garbage-collected. */
    private static final int REPLACED_MAX = 16;

    /** Ends the connection attempts of requests that have timed out. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final List<WeakReference<HttpClient>> REPLACED = new ArrayList<>();
    private static @Nullable HttpClient current;
    private static boolean mayHaveConnections;

    private SharedClient() {}

    static synchronized HttpClient get() {
        if (current == null) {
            current = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
            mayHaveConnections = false;
        }
        return current;
    }

    static synchronized void onResponse(HttpClient client) {
        mayHaveConnections |= client.equals(current);
    }

    static synchronized void onTimeout(HttpClient client) {
        REPLACED.removeIf(replaced -> replaced.refersTo(null));
        if (client.equals(current) && mayHaveConnections && REPLACED.size() < REPLACED_MAX) {
            REPLACED.add(new WeakReference<>(client));
            current = null;
        }
    }
}
