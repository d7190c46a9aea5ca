package io.ternmq.client.oauth;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a token halfway through its life, on a thread of its own, so that requests never wait for one. Thread-safe. */
public final class TokenRenewal implements AutoCloseable {
    private static final long DELAY_MS_MIN = 1_000;
    private static final long RETRY_MS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(TokenRenewal.class);

    private final BearerToken.Source source;
    private final Thread thread = new Thread(this::renew, "tern-token");
    private volatile BearerToken token;
    private volatile boolean isClosed;

    /** Blocks for the first token, and throws if there is none. */
    public TokenRenewal(BearerToken.Source source) {
        this.source = source;
        this.token = source.fetch();
        thread.setDaemon(true);
        thread.start();
    }

    public String current() {
        return token.value();
    }

    private void renew() {
        boolean isFailing = false;
        while (!isClosed) {
            try {
                TimeUnit.MILLISECONDS.sleep(
                        isFailing
                                ? RETRY_MS
                                : Math.max(DELAY_MS_MIN, token.lifetime().toMillis() / 2));
                token = source.fetch();
                isFailing = false;
            } catch (InterruptedException closed) {
                return;
            } catch (RuntimeException failure) {
                if (!isFailing && !isClosed) {
                    LOG.warn("Failed to renew the token, using the current one and retrying: {}", failure.getMessage());
                }
                isFailing = true;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
