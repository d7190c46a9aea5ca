package io.ternmq.runtime.consume;

import io.ternmq.BatchSize;
import io.ternmq.engine.GroupMember;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits how many messages a consumer holds. The limit has two parts. The fixed part is twice the number of messages
 * that the handlers can process at once. The adaptive part is the number that they process within {@link #AHEAD} at
 * their recent rate. Fast handlers thus never wait for messages, and slow handlers withhold only a few messages from
 * other members. Thread-safe.
 *
 * <p>Whatever the count, nothing is received while the held messages take a quarter of the heap.
 *
 * <p>In a fair group, a small key's message waits behind all prefetched messages of a large key. The adaptive part is
 * then only as large as it must be to bridge the time of a receive. It grows while messages arrive to find handlers
 * idle. It shrinks otherwise, unless several keys share it, because none of them then has much of it.
 *
 * <p>A rate limit is charged when a message is received, so the messages that wait for busy handlers would start in a
 * burst. In a group with rates, the fixed part is therefore only what the handlers can process at once.
 */
final class PrefetchBudget {

    /** The processing time that prefetched messages should cover. */
    static final Duration AHEAD = Duration.ofMillis(100);

    /**
     * The interval between checks of the handlers' throughput while many messages are held. It is also the longest time
     * that a held message should wait for a handler.
     */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /**
     * Caps the spare messages in the fixed part of the prefetch limit, that is, those beyond what the handlers can
     * process at once.
     */
    static final int SPARE_MAX = 512;

    /**
     * High throughput raises the prefetch limit by at most this many messages. Consumers with large receives use a
     * higher value.
     */
    static final int ADAPTIVE_MAX = 2_048;

    /** Throughput-based prefetch is suspended while this many bytes of bodies, keys and headers are held. */
    static final long BYTES_MAX = 16L << 20;

    /** Nothing is received while this many bytes are held. */
    static final long HELD_BYTES_MAX = Runtime.getRuntime().maxMemory() / 4;

    /** The interval for measuring throughput. */
    private static final long MEASURED_NS = 10_000_000;

    /** The interval ends early after this many times the limit, so that a burst is not received in tiny batches. */
    private static final int MEASURED_REFILLS = 4;

    /** In a fair group, each receive that comes in time takes one part in this many off the adaptive part. */
    private static final int FAIR_DECAY = 8;

    /** The most work of one fair key that the adaptive part holds for each handler, however slow the receives are. */
    private static final long FAIR_AHEAD_NS = 4_000_000;

    private final int handlerCapacity;
    private final int spareCount;
    private final BatchSize batchSize;
    private volatile int countMin;
    private final int adaptiveMax;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int countMax;
    private volatile boolean isFair;
    /** The size of the adaptive part that keeps the handlers of a fair group busy. */
    private int fairAdaptive;

    private boolean isSharedByKeys;
    private long receivedCount;
    private long measuredDone;
    private long measuredNs;
    private double donePerNs;
    private long checkedDone;
    private long checkedNs;

    /**
     * Creates an empty budget.
     *
     * @param handlerCapacity the number of messages the handlers can process at once
     * @param adaptiveMax how far the limit grows with throughput
     */
    PrefetchBudget(int handlerCapacity, BatchSize batchSize, int adaptiveMax, long nowNs) {
        this.batchSize = batchSize;
        this.spareCount = Math.min(handlerCapacity, SPARE_MAX);
        this.countMin = handlerCapacity + spareCount;
        this.countMax = countMin;
        this.handlerCapacity = handlerCapacity;
        this.adaptiveMax = adaptiveMax;
        this.measuredNs = nowNs;
    }

    /** Adapts the limit to a receive that has found messages. Call it before they are {@linkplain #add added}. */
    synchronized void onReceived(int requested, int received, boolean isGroupFair) {
        isFair = isGroupFair;
        // If far fewer messages came than were requested, a larger request would not have helped.
        boolean isTooSmall = count.get() < handlerCapacity && 2 * received >= requested;
        int adaptive = countMax - countMin;
        int kept = isSharedByKeys ? fairAdaptive : 0;
        fairAdaptive = Math.max(kept, isTooSmall ? adaptive + adaptive / 4 + 2 : adaptive - adaptive / FAIR_DECAY - 1);
    }

    synchronized void setHasRates(boolean hasRates) {
        int newCountMin = handlerCapacity + (hasRates ? 0 : spareCount);
        countMax += newCountMin - countMin;
        countMin = newCountMin;
    }

    /**
     * Limits the adaptive part of a fair group. Call it after {@link #onReceived}.
     *
     * @param messageNs a handler's time for one message; 0 if it is not known yet
     */
    synchronized void limitPerKey(int keyCount, int handlerCount, long messageNs) {
        long fitting = messageNs == 0 ? 0 : FAIR_AHEAD_NS * keyCount * handlerCount / messageNs;
        fairAdaptive = (int) Math.min(fairAdaptive, fitting);
        isSharedByKeys = keyCount > 1;
    }

    synchronized void add(int messages, long contentBytes) {
        receivedCount += messages;
        count.addAndGet(messages);
        bytes.addAndGet(contentBytes);
    }

    /** Removes finished messages and returns how many are still held. */
    int remove(int messages) {
        return count.addAndGet(-messages);
    }

    /** Removes released messages without counting them towards the handlers' throughput. */
    synchronized void removeUnhandled(int messages) {
        receivedCount -= messages;
        count.addAndGet(-messages);
    }

    /** Returns whether more messages are held than the fixed part of the limit, which does not depend on throughput. */
    boolean isAboveMinimum() {
        return count.get() > countMin;
    }

    /** Starts the interval over which {@link #surplus} measures the handlers' throughput. */
    synchronized void startCheck(long nowNs) {
        checkedDone = receivedCount - count.get();
        checkedNs = nowNs;
    }

    /**
     * Returns how many messages to release, and starts the next interval. The result is 0 unless the handlers have
     * become so slow that processing the held messages would take longer than {@link #CHECK_INTERVAL}.
     */
    synchronized int surplus(long nowNs) {
        int held = count.get();
        double pace = (double) (receivedCount - held - checkedDone) / Math.max(1, nowNs - checkedNs);
        startCheck(nowNs);
        if (held <= countMin + pace * CHECK_INTERVAL.toNanos()) {
            return 0;
        }
        donePerNs = pace;
        measuredDone = checkedDone;
        measuredNs = nowNs;
        countMax = countMin + (int) Math.round(pace * AHEAD.toNanos());
        return held - countMax;
    }

    void removeBytes(long contentBytes) {
        bytes.addAndGet(-contentBytes);
    }

    boolean hasRates() {
        return countMin == handlerCapacity;
    }

    boolean isFair() {
        return isFair;
    }

    boolean hasBytesLeft() {
        return bytes.get() < BYTES_MAX;
    }

    boolean isEmpty() {
        return count.get() == 0;
    }

    int count() {
        return count.get();
    }

    /** Returns the limit that {@link #available} last set. */
    int limit() {
        return countMax;
    }

    /**
     * Returns the number of held messages at which another receive is worthwhile: half of the limit. The limit of a
     * fair group is so small that no message would be waiting by then, so it is refilled when half of those have started.
     * The same goes for hundreds of handlers, half of which would be idle by then. Messages that wait for their batch to
     * fill never keep it from filling.
     */
    int refillCount() {
        int limit = countMax;
        int receiveMin = Math.max(GroupMember.RECEIVE_MAX, batchSize.countMax());
        int halfStarted = (limit + handlerCapacity) / 2;
        int due = isFair ? halfStarted : Math.max(limit / 2, Math.min(halfStarted, limit - receiveMin));
        return Math.min(limit - 1, Math.max(due, batchSize.countMin() - 1));
    }

    /** Returns the free budget, or 0 while more than {@link #refillCount} messages are held. */
    synchronized int available(long nowNs) {
        measure(nowNs);
        int adaptive = hasBytesLeft() ? (int) Math.min(adaptiveMax, donePerNs * AHEAD.toNanos()) : 0;
        countMax = countMin + (isFair ? Math.min(adaptive, fairAdaptive) : adaptive);
        return count.get() <= refillCount() && bytes.get() < HELD_BYTES_MAX ? countMax - count.get() : 0;
    }

    private void measure(long nowNs) {
        long elapsedNs = nowNs - measuredNs;
        long done = receivedCount - count.get();
        if (elapsedNs >= MEASURED_NS || (elapsedNs > 0 && done - measuredDone >= (long) MEASURED_REFILLS * countMax)) {
            donePerNs = (double) (done - measuredDone) / elapsedNs;
            measuredDone = done;
            measuredNs = nowNs;
        }
    }
}
