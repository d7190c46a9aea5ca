package io.ternmq.protocol.limit;

import org.jspecify.annotations.Nullable;

/**
 * A rate limiter with a burst of one second, which tells callers how long to wait. Waiting callers get staggered retry
 * times so that they do not all return at once. Thread-safe.
 */
public final class Throttle {
    public static final Throttle UNLIMITED = new Throttle(Rate.UNLIMITED, 0);

    /** The maximum retry delay. A caller that is still throttled then waits again. */
    public static final long TURN_MS_MAX = 1_000;

    private final Rate rate;
    private final @Nullable TokenBucket messages;
    private final @Nullable TokenBucket bytes;
    private long nextTurnMs;

    /** @param nowMs epoch milliseconds, as in all methods */
    public Throttle(Rate rate, long nowMs) {
        this.rate = rate;
        this.messages = rate.messagesPerSecond() == 0 ? null : new TokenBucket(rate.messagesPerSecond(), nowMs);
        this.bytes = rate.bytesPerSecond() == 0 ? null : new TokenBucket(rate.bytesPerSecond(), nowMs);
    }

    public Rate rate() {
        return rate;
    }

    /** Returns the number of bytes allowed now, or 0 while throttled. A single message may exceed this number. */
    public long messages(long nowMs) {
        return available(messages, nowMs);
    }

    /** Returns the number of bytes allowed now, which one message may exceed; 0 while throttled. */
    public long bytes(long nowMs) {
        return available(bytes, nowMs);
    }

    /** Returns the time until tokens are available again; 0 if they are now. */
    public long waitMs(long nowMs) {
        return rate.isUnlimited() ? 0 : waitForBoth(nowMs);
    }

    /** Returns the caller's staggered retry delay; 0 if it may proceed. */
    public long delayMs(long nowMs) {
        return rate.isUnlimited() ? 0 : staggeredDelayMs(nowMs);
    }

    public void charge(long messageCount, long byteCount, long nowMs) {
        if (!rate.isUnlimited()) {
            count(messageCount, byteCount, nowMs);
        }
    }

    private synchronized long waitForBoth(long nowMs) {
        long forMessages = messages == null ? 0 : messages.waitMs(nowMs);
        long forBytes = bytes == null ? 0 : bytes.waitMs(nowMs);
        return Math.max(forMessages, forBytes);
    }

    private synchronized long staggeredDelayMs(long nowMs) {
        long waitMs = waitForBoth(nowMs);
        if (waitMs == 0) {
            return 0;
        }
        long turnMs = Math.min(Math.max(nowMs + waitMs, nextTurnMs), nowMs + TURN_MS_MAX);
        nextTurnMs = turnMs + (messages == null ? 1 : messages.tokenIntervalMs());
        return turnMs - nowMs;
    }

    private synchronized void count(long messageCount, long byteCount, long nowMs) {
        if (messages != null) {
            messages.consume(messageCount, nowMs);
        }
        if (bytes != null) {
            bytes.consume(byteCount, nowMs);
        }
    }

    private long available(@Nullable TokenBucket bucket, long nowMs) {
        if (bucket == null) {
            return Long.MAX_VALUE;
        }
        synchronized (this) {
            return bucket.available(nowMs);
        }
    }
}
