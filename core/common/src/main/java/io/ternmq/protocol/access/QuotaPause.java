package io.ternmq.protocol.access;

import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Makes one connection wait for its user's rate. The pause lasts as long as the user was ahead when it began, so that
 * the user's other connections cannot prolong it for ever. It ends sooner if the quota is raised. Confined to the
 * connection's event loop.
 */
public final class QuotaPause {
    /** Also bounds how long a timer keeps a closed connection in memory. */
    private static final long STEP_MS = 1_000;

    private static final long DISCONNECTED_MS_MAX = 10_000;

    private final LongSupplier waitMs;
    private final BiConsumer<Long, Runnable> timer;
    private final Runnable onEnd;
    private boolean isActive;
    private long remainingMs;

    /**
     * @param waitMs returns how far the user is ahead of its rate; 0 once the connection has closed
     * @param timer runs a step after a delay in milliseconds
     */
    public QuotaPause(LongSupplier waitMs, BiConsumer<Long, Runnable> timer, Runnable onEnd) {
        this.waitMs = waitMs;
        this.timer = timer;
        this.onEnd = onEnd;
    }

    /** Begins a pause if the user is ahead of its rate, and returns by how many milliseconds it is. */
    public long begin() {
        long aheadMs = waitMs.getAsLong();
        if (aheadMs > 0 && !isActive) {
            isActive = true;
            waitFor(aheadMs);
        }
        return aheadMs;
    }

    private void waitFor(long totalMs) {
        remainingMs = totalMs;
        long stepMs = Math.min(totalMs, STEP_MS);
        timer.accept(stepMs, () -> {
            long leftMs = Math.min(totalMs - stepMs, waitMs.getAsLong());
            if (leftMs > 0) {
                waitFor(leftMs);
            } else {
                isActive = false;
                onEnd.run();
            }
        });
    }

    /**
     * Returns whether the rest of the pause is too long to keep the unacknowledged messages of a client that has
     * disconnected. Clients that give up and reconnect would otherwise pile up connections and memory.
     */
    public boolean isTooLongAfterDisconnect() {
        return isActive && remainingMs > DISCONNECTED_MS_MAX;
    }

    public boolean isActive() {
        return isActive;
    }
}
