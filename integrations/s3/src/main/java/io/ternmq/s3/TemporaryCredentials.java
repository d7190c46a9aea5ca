package io.ternmq.s3;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Keeps issued credentials, and renews them before they expire. While a renewal fails or stalls, the old ones are used
 * until they expire. Not thread-safe.
 */
final class TemporaryCredentials implements S3Credentials.Source {
    /** EC2 offers new credentials five minutes before the old ones expire. */
    private static final Duration RENEWAL_LEAD = Duration.ofMinutes(4);

    /** Credentials must still be valid when their request arrives. */
    private static final long EXPIRY_LEAD_MS = 10_000;

    private static final long RENEWAL_PAUSE_MS = 15_000;

    /** The request that starts a renewal waits this long for it. Later requests do not wait. */
    private static final long RENEWAL_WAIT_MS = 1_000;

    /** Credentials and their end. */
    record Issued(S3Credentials credentials, Instant expiration) {}

    /** Asks for new credentials. */
    interface Request {
        Issued send() throws IOException;
    }

    private final Request request;
    private final EpochClock clock;
    private @Nullable Issued current;
    private @Nullable FutureTask<Issued> renewal;
    private long nextRenewalMs;

    TemporaryCredentials(Request request, EpochClock clock) {
        this.request = request;
        this.clock = clock;
    }

    @Override
    public S3Credentials get() throws IOException {
        Issued issued = current;
        if (issued == null || clock.time() >= issued.expiration().toEpochMilli() - EXPIRY_LEAD_MS) {
            renewal = null;
            issued = keep(request.send());
        } else if (renewal != null) {
            issued = await(renewal, 0, issued);
        } else if (clock.time() >= nextRenewalMs) {
            var started = new FutureTask<>(request::send);
            var thread = new Thread(started, "tern-s3-credentials");
            thread.setDaemon(true);
            thread.start();
            renewal = started;
            issued = await(started, RENEWAL_WAIT_MS, issued);
        }
        return issued.credentials();
    }

    private Issued await(FutureTask<Issued> started, long waitMs, Issued old) throws InterruptedIOException {
        try {
            Issued issued = started.get(waitMs, TimeUnit.MILLISECONDS);
            renewal = null;
            return keep(issued);
        } catch (TimeoutException running) {
            return old;
        } catch (ExecutionException failed) { // reported by the first request after the old credentials have expired
            renewal = null;
            return keep(old);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private Issued keep(Issued issued) {
        current = issued;
        nextRenewalMs =
                Math.max(issued.expiration().minus(RENEWAL_LEAD).toEpochMilli(), clock.time() + RENEWAL_PAUSE_MS);
        return issued;
    }
}
