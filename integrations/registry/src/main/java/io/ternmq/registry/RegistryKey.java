package io.ternmq.registry;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the text stored under a key of a registry. Never logs the text. */
public final class RegistryKey implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryKey.class);

    private final ServiceAddress address;
    private final Registry registry;
    private final Consumer<String> listener;
    private final RegistryWatch watch;
    private final RegistryOutage outage = new RegistryOutage();
    private @Nullable String last;

    private RegistryKey(ServiceAddress address, Registry registry, Consumer<String> listener) {
        this.address = address;
        this.registry = registry;
        this.listener = listener;
        this.watch = new RegistryWatch("tern-settings", this::poll, registry::close);
    }

    /**
     * Reads the text once.
     *
     * @throws IOException if the registry is unreachable, rejects the request or lacks the key
     * @throws IllegalArgumentException as {@link ServiceAddress#check} does
     */
    public static String read(ServiceAddress address, RegistryAccess access) throws IOException {
        try (Registry registry = address.kind().open(address, access, Duration.ZERO)) {
            return read(registry);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private static String read(Registry registry) throws IOException, InterruptedException {
        try {
            return registry.read(RegistryWatch.CHANGE_WAIT)
                    .orElseThrow(() -> new RegistryRejectedException("there is no such key"));
        } catch (RuntimeException malformed) {
            throw new IOException(
                    "the response is malformed: " + malformed.getClass().getSimpleName(), malformed);
        }
    }

    /**
     * Calls the listener on a background thread with the current text, and then with each new one, until the result is
     * closed. An outage or a deleted key is logged, but not reported to the listener.
     */
    public static RegistryKey follow(ServiceAddress address, RegistryAccess access, Consumer<String> listener) {
        var key = new RegistryKey(address, address.kind().open(address, access, Duration.ZERO), listener);
        key.watch.start();
        return key;
    }

    private void poll() throws InterruptedException {
        try {
            String text = read(registry);
            if (outage.ends()) {
                LOG.info("The settings at {} can be read again", address);
            }
            if (!text.equals(last)) {
                last = text;
                listener.accept(text);
            }
        } catch (IOException problem) {
            if (outage.begins(problem)) {
                LOG.warn(
                        "Reading the settings at {} failed, retrying and keeping the current ones: {}",
                        address,
                        problem.getMessage());
            }
        } catch (RuntimeException failure) {
            LOG.error("Failed to apply the settings at {}", address, failure);
        }
    }

    @Override
    public void close() {
        watch.close();
    }
}
