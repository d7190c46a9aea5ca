package io.ternmq.s3;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/** Keeps issued credentials, and renews them before they expire. Not thread-safe. */
final class TemporaryCredentials implements S3Credentials.Source {
    /** EC2 offers new credentials five minutes before the old ones expire. */
    private static final Duration RENEWAL_LEAD = Duration.ofMinutes(4);

    /** Credentials and their end. */
    record Issued(S3Credentials credentials, Instant expiration) {}

    /** Asks for new credentials. */
    interface Request {
        Issued send() throws IOException;
    }

    private final Request request;
    private final EpochClock clock;
    private @Nullable Issued current;

    TemporaryCredentials(Request request, EpochClock clock) {
        this.request = request;
        this.clock = clock;
    }

    @Override
    public S3Credentials get() throws IOException {
        Issued issued = current;
        if (issued == null
                || clock.time() >= issued.expiration().minus(RENEWAL_LEAD).toEpochMilli()) {
            issued = request.send();
            current = issued;
        }
        return issued.credentials();
    }
}
