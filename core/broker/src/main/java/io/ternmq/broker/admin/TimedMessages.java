package io.ternmq.broker.admin;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.OrderingKey;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.timer.NextTimers;
import io.ternmq.shard.timer.PendingTimers;
import io.ternmq.shard.timer.RecallHandle;
import io.ternmq.shard.timer.RecallTimer;
import io.ternmq.shard.timer.ReplaceTimer;
import io.ternmq.shard.timer.TimerKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Counts, lists, cancels and reschedules timed messages. Admin threads only. */
public final class TimedMessages implements TimerAdmin {
    private static final int BODY_BYTES_MAX = 4 * 1024;
    private static final int READ_BYTES_MAX = 1024 * 1024;
    /** The format of a page cursor, {@code STEP-OFFSET}: where a {@link PendingTimers} scan resumes. */
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,5})-(\\d{1,18})");

    private final ShardAccess shard;
    private final Messages messages;
    private final DelayLevelCounts delayLevels;

    TimedMessages(ShardAccess shard, DelayLevelCounts delayLevels) {
        this.delayLevels = delayLevels;
        this.shard = shard;
        this.messages = new Messages(shard);
    }

    @Override
    public Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>(shard.<Map<String, Long>>execute(StateCommands::countTimers));
        delayLevels.addTo(counts);
        return counts;
    }

    @Override
    public Listing next(String topic, String id, int countMax) {
        NextTimers.Found found = find(topic, id, countMax);
        return new Listing(
                found.timers().stream()
                        .map(timer -> view(timer, BODY_BYTES_MAX))
                        .flatMap(Optional::stream)
                        .toList(),
                found.complete());
    }

    @Override
    public TimedMessage get(String topic, String id) {
        return find(topic, id, 1).timers().stream()
                .findFirst()
                .flatMap(timer -> view(timer, Integer.MAX_VALUE))
                .orElseThrow(() -> SearchRules.unknownMessage(topic, id));
    }

    /**
     * Finds the next timers without reading their messages.
     *
     * @param topic the target topic; empty for any
     * @param id a producer-assigned message id, which requires a topic; empty for any
     * @param countMax 1 to {@link NextTimers#COUNT_MAX}
     */
    public NextTimers.Found find(String topic, String id, int countMax) {
        if (countMax < 1 || countMax > NextTimers.COUNT_MAX) {
            throw AdminErrors.illegal("count: " + countMax + " (expected: 1.." + NextTimers.COUNT_MAX + ")");
        }
        if (topic.isEmpty() && !id.isEmpty()) {
            throw AdminErrors.illegal("topic: '' (expected: that of the message " + id + ")");
        }
        return shard.execute(outcome ->
                new NextTimers(shard.reader(), shard.queues(), new NextTimers.Wanted(topic, id, countMax), outcome));
    }

    /** Returns empty if the message was delivered in the meantime. */
    private Optional<TimedMessage> view(NextTimers.PendingTimer timer, int bodyBytesMax) {
        return Optional.ofNullable(messages.at(position(timer), bodyBytesMax))
                .map(message -> new TimedMessage(
                        timer.isTimer() ? new RecallHandle(shard.brokerName(), timer.key()).encode() : "",
                        timer.key().topic(),
                        deliverAt(timer.key()),
                        message));
    }

    @Override
    public Page<TimedMessage> pendingOf(String topic, Page.Request page) {
        Matcher cursor = CURSOR.matcher(page.after().isEmpty() ? "0-0" : page.after());
        if (!cursor.matches()) {
            throw AdminException.invalidCursor(page.after());
        }
        PendingTimers.Chunk chunk = shard.execute(outcome -> new PendingTimers(
                shard.queues(),
                topic,
                Integer.parseInt(cursor.group(1)),
                Long.parseLong(cursor.group(2)),
                page.limit(),
                outcome));
        List<TimedMessage> found = new ArrayList<>();
        var record = new MessageRecord();
        RecordSink sink = messages.onlyVisible((buffer, index, length, offset) -> {
            TimerKey key = chunk.keyOf(record);
            return found.add(new TimedMessage(
                    chunk.isTimer() ? new RecallHandle(shard.brokerName(), key).encode() : "",
                    key.topic(),
                    deliverAt(key),
                    MessageViews.of(record, Integer.MAX_VALUE, shard),
                    record.flag()));
        });
        read(chunk, (buffer, index, length, offset) -> {
            if (chunk.offsets().contains(offset) && TimerKey.isFor(topic, record.wrap(buffer, index, length))) {
                var _ = sink.accept(buffer, index, length, offset);
            }
            return true;
        });
        return new Page<>(found, chunk.isLast() ? null : chunk.step() + "-" + chunk.nextOffset());
    }

    /** Reads a chunk's messages, and some that lie between them. One that has moved meanwhile is in a later chunk. */
    private void read(PendingTimers.Chunk chunk, RecordSink sink) {
        Long next = chunk.offsets().ceiling(0L);
        while (next != null) {
            int count = Math.toIntExact(chunk.offsets().last() - next + 1);
            var limits = new ReadLimits(count, READ_BYTES_MAX, count);
            ReadResult result =
                    shard.reader().read(chunk.queueNo(), next, limits, TagFilter.ALL, sink, shard.scratch());
            boolean isOutside = result.end() == ReadResult.End.BEFORE_MIN || result.end() == ReadResult.End.BEHIND_MAX;
            next = chunk.offsets().ceiling(isOutside ? next + 1 : Math.max(next + 1, result.nextOffset()));
        }
    }

    /** A timer is due in shard time, which is ahead of the system clock if that was set back. */
    private Instant deliverAt(TimerKey key) {
        return Instant.ofEpochMilli(shard.shard().clockHistory().clockMs(key.dueMs()));
    }

    private static long position(NextTimers.PendingTimer timer) {
        return OffsetMessageId.decode(timer.offsetId()).position();
    }

    @Override
    public String topicOf(String handle) {
        return key(handle).topic();
    }

    @Override
    public void cancel(String handle) {
        TimerKey key = key(handle);
        if (recall(key) == 0) {
            throw unknown(handle);
        }
    }

    private int recall(TimerKey key) {
        return shard.execute(outcome -> new RecallTimer(shard.reader(), shard.queues(), key, outcome));
    }

    @Override
    public void move(String handle, @Nullable Instant deliverAt) {
        TimerKey key = key(handle);
        ResendRequest found = find(key);
        if (found == null) {
            throw unknown(handle);
        }
        if (deliverAt != null && deliverAt.toEpochMilli() == key.dueMs()) {

            return;
        }
        ResendRequest copy = found.with(new ReplaceTimer(shard.reader(), shard.queues(), shard.movedTimers(), key));
        if (deliverAt != null) {
            copy = copy.with(null, Map.of(PropertyNames.TIMER_DELIVER_MS, Long.toString(deliverAt.toEpochMilli())));
        }
        shard.producer().sendEventually(copy.toProduceRequest());
    }

    private @Nullable ResendRequest find(TimerKey key) {
        ResendRequest[] copy = {null};
        for (NextTimers.PendingTimer timer :
                find(key.topic(), key.uniqueKey(), NextTimers.COUNT_MAX).timers()) {
            if (copy[0] == null && timer.isTimer() && timer.key().equals(key)) {
                boolean _ = messages.read(position(timer), (buffer, index, length, offset) -> {
                    MessageRecord record = new MessageRecord().wrap(buffer, index, length);
                    copy[0] = ResendRequest.of(record, key.topic())
                            .toQueueOf(record)
                            .withExpiryOf(record)
                            .with(null, Map.of(duplicateMark(), timer.offsetId()));
                    for (String kept : List.of(PropertyNames.JOB_KEY, PropertyNames.PAYER)) {
                        copy[0].properties().compute(kept, (name, absent) -> record.property(name));
                    }
                    OrderingKey.markJob(copy[0].properties()); // it may go straight to its topic
                    return true;
                });
            }
        }
        return copy[0];
    }

    /** Returns the property that keeps a rescheduled copy from being deduplicated. */
    private String duplicateMark() {
        return shard.catalog().featureLevel().has(Feature.RESCHEDULE_MARK)
                ? PropertyNames.RESCHEDULED
                : PropertyNames.REDRIVEN_FROM;
    }

    private static TimerKey key(String handle) {
        RecallHandle decoded = RecallHandle.decode(handle);
        if (decoded == null) {
            throw AdminErrors.illegal(
                    "handle: " + handle + " (expected: the handle returned when the timed message was sent)");
        }
        return decoded.key();
    }

    private static RejectedException unknown(String handle) {
        return new RejectedException(
                ErrorCode.UNKNOWN_MESSAGE, "handle: " + handle + " (expected: that of a message that still waits)");
    }
}
