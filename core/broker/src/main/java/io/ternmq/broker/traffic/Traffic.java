package io.ternmq.broker.traffic;

import io.ternmq.broker.catalog.MessageType;
import io.ternmq.broker.catalog.SettingKey;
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
    private static final long FORGET_EVERY_MS = 60_000;

    private final EpochClock clock;
    private final ConcurrentHashMap<Way, Meter> meters = new ConcurrentHashMap<>();
    private final AtomicLong nextForgetMs = new AtomicLong();
    private final ConcurrentHashMap<Kinded, Kinds> special = new ConcurrentHashMap<>();
    private final Latencies sendLatencies = new Latencies();
    private final Latencies deliveryLatencies = new Latencies();
    private final Meter allSent = new Meter();
    private final Meter allGiven = new Meter();
    private final PastTotals past = new PastTotals();
    private final LongAdder sentCount = new LongAdder();
    private final LongAdder givenCount = new LongAdder();

    public Traffic(EpochClock clock) {
        this.clock = clock;
    }

    private record Kinded(String topic, MessageType kind) {}

    public enum Direction {
        SENT,
        GIVEN,
        /** Sent back by a group for redelivery. */
        HANDED_BACK
    }

    private record Way(Direction direction, String topic, String group) {}

    private static final class Kinds {
        private final LongAdder messages = new LongAdder();
        private final LongAdder bytes = new LongAdder();
    }

    /** Records a stored send and its latency. The parameters are those of {@code StoredListener}. */
    public void stored(String topic, MessageType kind, int messages, long bytes, long sentMs) {
        sent(topic, messages, bytes);
        sendLatencies.add(clock.time() - sentMs);
        if (kind != MessageType.NORMAL) {
            Kinded key = new Kinded(topic, kind);
            Kinds known = special.get(key);
            if (known == null && special.size() < METERS_MAX) {
                known = special.computeIfAbsent(key, missing -> new Kinds());
            }
            if (known != null) {
                known.messages.add(messages);
                known.bytes.add(bytes);
            }
        }
    }

    /** Records the delivery latency of a response, given the store time of its oldest message. */
    public void delivered(long storedMs) {
        deliveryLatencies.add(clock.time() - storedMs);
    }

    public Latencies sendLatencies() {
        return sendLatencies;
    }

    /** Returns the histogram of the age of the oldest message in each response to a consumer. */
    public Latencies deliveryLatencies() {
        return deliveryLatencies;
    }

    /** Receives a topic's totals for one message type. */
    @FunctionalInterface
    public interface KindSink {
        /** @param kind any type except normal, whose count is the remainder */
        void accept(String topic, MessageType kind, long messages, long bytes);
    }

    /** Reports the totals of all message types except normal. */
    public void forEachKind(KindSink sink) {
        special.forEach((key, kinds) -> sink.accept(key.topic, key.kind, kinds.messages.sum(), kinds.bytes.sum()));
    }

    public void sent(String topic, int messages, long bytes) {
        long nowMs = clock.time();
        sentCount.add(messages);
        allSent.add(messages, bytes, nowMs);
        add(new Way(Direction.SENT, topic, ""), messages, bytes, nowMs);
    }

    public void given(String topic, String group, int messages, long bytes) {
        if (topic.startsWith(SettingKey.MQTT)) {
            return; // references queued for MQTT clients; the messages are counted in their own topics
        }
        long nowMs = clock.time();
        givenCount.add(messages);
        allGiven.add(messages, bytes, nowMs);
        add(new Way(Direction.GIVEN, topic, group), messages, bytes, nowMs);
    }

    public void handedBack(String topic, String group, long bytes) {
        add(new Way(Direction.HANDED_BACK, topic, group), 1, bytes, clock.time());
    }

    /** Returns the statistics of one stream. {@code group} is empty for {@link Direction#SENT}. */
    public Meter.Figures figures(Direction direction, String topic, String group) {
        Meter meter = meters.get(new Way(direction, topic, group));
        return meter == null ? Meter.Figures.NONE : meter.figures(clock.time());
    }

    public Meter.Figures allSent() {
        return allSent.figures(clock.time());
    }

    public Meter.Figures allGiven() {
        return allGiven.figures(clock.time());
    }

    /** Samples the totals for short-term rates. Call every ten seconds. */
    public void noteTotals() {
        past.note(totals());
    }

    /** Returns the rates per second over the given window, at most ten minutes. */
    public PastTotals.Rates rates(long overMs) {
        return past.rates(totals(), overMs);
    }

    public PastTotals past() {
        return past;
    }

    private PastTotals.Moment totals() {
        return new PastTotals.Moment(clock.time(), sentCount.sum(), givenCount.sum(), allGiven.callCount());
    }

    public long sentCount() {
        return sentCount.sum();
    }

    public long givenCount() {
        return givenCount.sum();
    }

    /** Receives the totals of one stream since its meter was created. */
    @FunctionalInterface
    public interface TotalSink {
        void accept(Direction direction, String topic, String group, long messages, long bytes);
    }

    /** Reports the totals of each meter. Streams beyond {@link #METERS_MAX} appear only in the overall sums. */
    public void forEachTotal(TotalSink sink) {
        meters.forEach((way, meter) ->
                sink.accept(way.direction, way.topic, way.group, meter.messageCount(), meter.byteCount()));
    }

    public long sentBytes() {
        return allSent.byteCount();
    }

    public long givenBytes() {
        return allGiven.byteCount();
    }

    int meterCount() {
        return meters.size();
    }

    private void add(Way way, int messages, long bytes, long nowMs) {
        Meter meter = meters.get(way);
        if (meter == null) {
            meter = newMeter(way, nowMs);
        }
        if (meter != null) {
            meter.add(messages, bytes, nowMs);
        }
    }

    private @Nullable Meter newMeter(Way way, long nowMs) {
        long dueMs = nextForgetMs.get();
        if (meters.size() >= METERS_MAX
                && nowMs >= dueMs
                && nextForgetMs.compareAndSet(dueMs, nowMs + FORGET_EVERY_MS)) {
            meters.values().removeIf(meter -> meter.figures(nowMs).day().calls() == 0);
            special.keySet().removeIf(key -> !meters.containsKey(new Way(Direction.SENT, key.topic, "")));
        }
        return meters.size() >= METERS_MAX ? null : meters.computeIfAbsent(way, missing -> new Meter());
    }
}
