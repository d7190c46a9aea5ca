package io.ternmq.client.oauth;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Renews a token halfway through its life or after a rejection, on a thread of its own, so that requests never wait. Thread-safe. */
public final class TokenRenewal implements AutoCloseable {
    private static final long DELAY_MS_MIN = 1_000;
    private static final long RETRY_MS = 2_000;
    private static final long REJECTED_MS = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(TokenRenewal.class);

    private final BearerToken.Source source;
    private final Thread thread = new Thread(this::renew, "tern-token");
    private final Semaphore rejections = new Semaphore(0);
    private volatile BearerToken token;
    private volatile Runnable listener = () -> {};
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

    /** Sets what to run, on the renewing thread, when the token has changed. */
    public void onChanged(Runnable newListener) {
        listener = newListener;
    }

    /** Renews early. A token can become invalid before it expires, when the provider withdraws its key. */
    public void onRejected() {
        if (rejections.availablePermits() == 0) {
            rejections.release();
        }
    }

    private void renew() {
        boolean isFailing = false;
        long pauseMs = DELAY_MS_MIN;
        while (!isClosed) {
            try {
                // The pause also keeps a client whose every token is rejected from flooding the provider.
                TimeUnit.MILLISECONDS.sleep(pauseMs);
                long leftMs = isFailing ? 0 : token.lifetime().toMillis() / 2 - pauseMs;
                boolean wasRejected = rejections.tryAcquire(leftMs, TimeUnit.MILLISECONDS) && !isFailing;
                String former = token.value();
                token = source.fetch();
                isFailing = false;
                if (!token.value().equals(former)) {
                    listener.run();
                }
                pauseMs = wasRejected
                        ? Math.max(
                                DELAY_MS_MIN,
                                Math.min(REJECTED_MS, token.lifetime().toMillis() / 2))
                        : DELAY_MS_MIN;
            } catch (InterruptedException closed) {
                return;
            } catch (RuntimeException failure) {
                if (!isFailing && !isClosed) {
                    LOG.warn("Failed to renew the token, using the current one and retrying: {}", failure.getMessage());
                }
                isFailing = true;
                pauseMs = RETRY_MS;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
