package io.ternmq.broker.traffic;

import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.naming.Names;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * Counts sent and delivered messages by topic and group since the process started. Thread-safe.
 *
 * <p>There are at most {@link #METERS_MAX} meters, about a kilobyte each. At that limit, meters unused for a day are
 * evicted; new traffic that still has no meter is counted only in the totals.
 */
public final class Traffic {
    static final int METERS_MAX = 4_096;
    /** The minimum interval between eviction scans, which take milliseconds. */
    private static final long EVICT_EVERY_MS = 60_000;

    private final EpochClock clock;
    private final ConcurrentHashMap<MeterKey, Meter> meters = new ConcurrentHashMap<>();
    private final AtomicLong nextEvictionMs = new AtomicLong();
    private final ConcurrentHashMap<TypeKey, TypeCounters> byType = new ConcurrentHashMap<>();
    private final Latencies sendLatencies = new Latencies();
    private final Latencies deliveryLatencies = new Latencies();
    private final Meter allSent = new Meter();
    private final Meter allDelivered = new Meter();
    private final PastTotals past = new PastTotals();
    private final LongAdder sentCount = new LongAdder();
    private final LongAdder deliveredCount = new LongAdder();

    private volatile boolean countsSends = true;

    public Traffic(EpochClock clock) {
        this.clock = clock;
    }

    /** Switches {@link #stored} on or off. An embedded queue saves its cost while it has no console. */
    public void countSends(boolean isCounting) {
        countsSends = isCounting;
    }

    private record TypeKey(String topic, MessageType kind) {}

    public enum Direction {
        /** From producers into a topic. */
        SENT,
        /** From a topic to a group. */
        GIVEN,
        /** Sent back by a group for redelivery. */
        HANDED_BACK
    }

    private record MeterKey(Direction direction, String topic, String group) {}

    private static final class TypeCounters {
        private final LongAdder messages = new LongAdder();
        private final LongAdder bytes = new LongAdder();
    }

    /** Records a stored send and its latency. The parameters are those of {@code StoredListener}. */
    public void stored(String topic, MessageType kind, int messages, long bytes, long sentMs) {
        if (!countsSends) {
            return;
        }
        sent(topic, messages, bytes);
        sendLatencies.add(clock.time() - sentMs);
        if (kind != MessageType.NORMAL) {
            TypeKey key = new TypeKey(topic, kind);
            TypeCounters known = byType.get(key);
            if (known == null && byType.size() < METERS_MAX) {
                known = byType.computeIfAbsent(key, missing -> new TypeCounters());
            }
            if (known != null) {
                known.messages.add(messages);
                known.bytes.add(bytes);
            }
        }
    }

    /** Records the delivery latency of a response, given the store time of its oldest message. */
    public void recordDeliveryLatency(long storedMs) {
        deliveryLatencies.add(clock.time() - storedMs);
    }

    public Latencies sendLatencies() {
        return sendLatencies;
    }

    /** Returns the delivery latency histogram. Each sample is the age of the oldest message in one response. */
    public Latencies deliveryLatencies() {
        return deliveryLatencies;
    }

    /** Receives a topic's totals for one message type. */
    @FunctionalInterface
    public interface KindSink {
        /** @param kind any type except normal; the normal count is the topic's total minus the other types */
        void accept(String topic, MessageType kind, long messages, long bytes);
    }

    public void forEachKind(KindSink sink) {
        byType.forEach(
                (key, counters) -> sink.accept(key.topic, key.kind, counters.messages.sum(), counters.bytes.sum()));
    }

    public void sent(String topic, int messages, long bytes) {
        long nowMs = clock.time();
        sentCount.add(messages);
        allSent.add(messages, bytes, nowMs);
        add(new MeterKey(Direction.SENT, topic, ""), messages, bytes, nowMs);
    }

    public void recordDelivered(String topic, String group, int messages, long bytes) {
        if (topic.startsWith(Names.MQTT_GROUP)) {
            // Not counted: these topics hold only references to messages, and each message is counted in its own topic.
            return;
        }
        long nowMs = clock.time();
        deliveredCount.add(messages);
        allDelivered.add(messages, bytes, nowMs);
        add(new MeterKey(Direction.GIVEN, topic, group), messages, bytes, nowMs);
    }

    public void recordSentBack(String topic, String group, long bytes) {
        add(new MeterKey(Direction.HANDED_BACK, topic, group), 1, bytes, clock.time());
    }

    /** Returns the statistics of one stream. {@code group} is empty for {@link Direction#SENT}. */
    public Meter.Windows stats(Direction direction, String topic, String group) {
        Meter meter = meters.get(new MeterKey(direction, topic, group));
        return meter == null ? Meter.Windows.NONE : meter.stats(clock.time());
    }

    public Meter.Windows allSent() {
        return allSent.stats(clock.time());
    }

    public Meter.Windows allDelivered() {
        return allDelivered.stats(clock.time());
    }

    /** Samples the totals for short-term rates. Call every ten seconds. */
    public void sampleTotals() {
        past.record(totals());
    }

    /** Returns the rates per second over the given window, at most ten minutes. */
    public PastTotals.Rates rates(long overMs) {
        return past.rates(totals(), overMs);
    }

    public PastTotals past() {
        return past;
    }

    private PastTotals.Sample totals() {
        return new PastTotals.Sample(clock.time(), sentCount.sum(), deliveredCount.sum(), allDelivered.callCount());
    }

    public long sentCount() {
        return sentCount.sum();
    }

    public long deliveredCount() {
        return deliveredCount.sum();
    }

    /** Receives the totals of one stream since its meter was created. */
    @FunctionalInterface
    public interface TotalSink {
        /** @param group empty for {@link Direction#SENT} */
        void accept(Direction direction, String topic, String group, long messages, long bytes);
    }

    /** Reports the totals of each meter. Streams beyond {@link #METERS_MAX} appear only in the overall sums. */
    public void forEachTotal(TotalSink sink) {
        meters.forEach((key, meter) ->
                sink.accept(key.direction, key.topic, key.group, meter.messageCount(), meter.byteCount()));
    }

    public long sentBytes() {
        return allSent.byteCount();
    }

    public long deliveredBytes() {
        return allDelivered.byteCount();
    }

    int meterCount() {
        return meters.size();
    }

    private void add(MeterKey key, int messages, long bytes, long nowMs) {
        Meter meter = meters.get(key);
        if (meter == null) {
            meter = newMeter(key, nowMs);
        }
        if (meter != null) {
            meter.add(messages, bytes, nowMs);
        }
    }

    private @Nullable Meter newMeter(MeterKey meterKey, long nowMs) {
        long dueMs = nextEvictionMs.get();
        if (meters.size() >= METERS_MAX
                && nowMs >= dueMs
                && nextEvictionMs.compareAndSet(dueMs, nowMs + EVICT_EVERY_MS)) {
            meters.values().removeIf(meter -> meter.stats(nowMs).day().calls() == 0);
            byType.keySet().removeIf(key -> !meters.containsKey(new MeterKey(Direction.SENT, key.topic, "")));
        }
        return meters.size() >= METERS_MAX ? null : meters.computeIfAbsent(meterKey, missing -> new Meter());
    }
}
