package io.ternmq.broker.receive;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.StoreTimes;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.Holes;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AwaitedTopics;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.lease.GroupIndex;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.state.Progress;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Commits and queries consumer offsets. Thread-safe. */
public final class Offsets {
    /** The group has no committed offset. */
    public static final long NONE = Progress.NONE;

    private final Broker broker;
    private final Shard shard;
    private final ConsumerRules rules;
    private final ProgressGuard guard;
    private final TimestampSearches searches;

    Offsets(Broker broker, ConsumerRules rules, ProgressGuard guard) {
        this.rules = rules;
        this.broker = broker;
        this.guard = guard;
        this.shard = broker.shard();
        this.searches = new TimestampSearches(broker.readers());
    }

    /** Commits an offset. A member's commit has no effect while other members consume the queue by lease. */
    public void commit(Client client, CommittedOffset offset, Callback<CommittedOffset> callback) {
        client.principal().requireReceive(offset.topic(), offset.group());
        guard.beforeCommit(client, offset, callback, () -> store(client, offset, callback));
    }

    private void store(Client client, CommittedOffset offset, Callback<CommittedOffset> callback) {
        Connection member = client.member();
        Outcome<CommittedOffset> outcome = new LoopCallback<>(client, callback);
        client.submit(
                member == null
                        ? StateCommands.commitOffset(offset, outcome)
                        : broker.queueOwnership().commit(offset, member, outcome),
                callback);
    }

    /** Makes a group that is new to the topic skip its present messages. The result is whether the group was new. */
    public void startAtEnd(Client client, String group, String topicName, Callback<Boolean> callback) {
        client.principal().requireReceive(topicName, group);
        Topic topic = shard.catalog().topic(topicName);
        if (topic == null) {
            throw RejectedException.unknownTopic(topicName);
        }
        GroupIndex index = GroupIndex.of(shard.queues(), shard.catalog().group(group));
        List<CommittedOffset> ends = IntStream.range(0, topic.queueCount())
                .mapToObj(id -> new CommittedOffset(group, topicName, id, index.endOffset(topic.queueNo(id))))
                .toList();
        guard.beforeCommit(
                client,
                ends,
                callback,
                () -> client.submit(
                        StateCommands.startAtEnd(group, topic, new LoopCallback<>(client, callback)), callback));
    }

    /** Records that a group consumes a topic that is missing. The result is whether the group has ever done so. */
    public void startBeforeTopic(
            Client client, String group, String topic, boolean isMissing, Callback<Boolean> callback) {
        client.principal().requireReceive(topic, group);
        if (isMissing && rules.find(client::owner, group) == null) { // a reader has not created its group by joining
            throw RejectedException.unknownGroup(group);
        }
        Outcome<Boolean> outcome = new LoopCallback<>(client, callback);
        client.submit(
                isMissing
                        ? StateCommand.write(outcome, d -> {
                            AwaitedTopics.add(d, group, topic);
                            return true;
                        })
                        : StateCommand.read(outcome, d -> AwaitedTopics.contains(d, group, topic)),
                callback);
    }

    /** Queries the committed offset; {@link #NONE} if there is none. */
    public void committed(Client client, String group, String topic, int queueId, Callback<Long> callback) {
        client.principal().requireViewGroup(group);
        client.submit(
                StateCommand.read(
                        new LoopCallback<>(client, callback), d -> FirstStarts.askForOffset(d, group, topic, queueId)),
                callback);
    }

    /** Counts the queue's messages that the group has not acknowledged. */
    public void lag(Client client, String group, String topic, int queueId, Callback<Long> callback) {
        client.principal().requireViewGroup(group);
        Range range = range(client, topic, queueId);
        int queueNo = queueNo(topic, queueId);
        client.submit(
                StateCommands.readProgress(
                        progress -> {
                            long next = Math.max(range.begin, progress.get(group, topic, queueId));
                            return progress.lag(
                                    group, topic, queueId, Holes.skip(shard.queues(), queueNo, next), range.end);
                        },
                        new LoopCallback<>(client, callback)),
                callback);
    }

    /**
     * Returns whether the queue's first message still exists and is recent. If so, a new group starts at that message
     * regardless of its start setting, as in RocketMQ. The limit to recent messages keeps a late group from receiving
     * the whole backlog of a busy topic.
     */
    public boolean isFirstMessageRecent(String topicName, int queueId) {
        Topic topic = shard.catalog().topic(topicName);
        if (topic == null || !topic.hasQueue(queueId)) {
            return false;
        }
        int queueNo = topic.queueNo(queueId);
        IndexEntries first = new IndexEntries(1);
        return shard.queues().minOffset(queueNo) == 0
                && (shard.queues().copy(queueNo, 0, 1, first) == 0
                        || broker.pageCache().mayHold(first.position(0)));
    }

    /**
     * The offset range of a queue.
     *
     * @param begin the offset of the oldest retained message
     * @param end the last stable offset
     * @param unstableCount the number of further offsets, which open transactions hold back
     */
    public record Range(long begin, long end, long unstableCount) {
        static Range of(QueueIndex queues, int queueNo) {
            long begin = queues.minOffset(queueNo);
            long end = queues.maxOffset(queueNo);
            return new Range(begin, end, Math.max(0, queues.highWatermark(queueNo) - end));
        }
    }

    /** Returns the queue's offset range, or throws if the queue does not exist. */
    public Range range(Client client, String topic, int queueId) {
        client.principal().requireViewTopic(topic);
        return Range.of(shard.queues(), queueNo(topic, queueId));
    }

    /** Returns the queue's epochs, or the initial one if the queue does not exist. */
    public EpochHistory epochs(Client client, String topic, int queueId) {
        client.principal().requireViewTopic(topic);
        return shard.catalog().epochs(topic, queueId);
    }

    /** Queries the queue's end offset through the writer, so that a deposed leader cannot report an outdated one. */
    public void confirmedEnd(Client client, String topic, int queueId, Callback<Long> callback) {
        client.principal().requireViewTopic(topic);
        int queueNo = queueNo(topic, queueId);
        client.submit(StateCommand.read(new LoopCallback<>(client, callback), d -> d.nextOffset(queueNo)), callback);
    }

    /**
     * Returns the queue's log start offset. Unlike the offset of the oldest message, it does not move when compaction
     * removes that message, because a reader before it has missed no key.
     */
    public long start(Client client, String topicName, int queueId) {
        client.principal().requireViewTopic(topicName);
        int queueNo = queueNo(topicName, queueId);
        Topic topic = shard.catalog().topic(topicName);
        return topic != null && topic.isCompacted()
                ? shard.queues().trimmedOffset(queueNo)
                : shard.queues().minOffset(queueNo);
    }

    /**
     * Queries the offset of the first message stored at or after a time.
     *
     * @param timeMs epoch milliseconds
     */
    public void ofTime(Client client, String topic, int queueId, long timeMs, Callback<Long> callback) {
        client.principal().requireViewTopic(topic);
        int queueNo = queueNo(topic, queueId);
        read(client, scratch -> shard.reader().offsetOfTime(queueNo, timeMs, scratch), callback);
    }

    /**
     * Queries the store time of the queue's oldest message in epoch milliseconds; {@link StoreTimes#NONE} if the queue
     * is empty.
     */
    public void oldestMs(Client client, String topic, int queueId, Callback<Long> callback) {
        client.principal().requireViewTopic(topic);
        int queueNo = queueNo(topic, queueId);
        read(client, scratch -> new StoreTimes(shard, scratch).first(queueNo), callback);
    }

    /** Finds the first message whose producer gave it at least this timestamp. */
    public void ofTimestamp(
            Client client, String topic, int queueId, long timestampMs, Callback<TimestampSearches.Match> callback) {
        client.principal().requireViewTopic(topic);
        searches.run(client, shard.reader().searchTimestamp(queueNo(topic, queueId), timestampMs), callback);
    }

    /** Finds the first of the messages with the greatest producer timestamp. */
    public void ofMaxTimestamp(Client client, String topic, int queueId, Callback<TimestampSearches.Match> callback) {
        client.principal().requireViewTopic(topic);
        searches.run(client, shard.reader().searchGreatestTimestamp(queueNo(topic, queueId)), callback);
    }

    private int queueNo(String name, int queueId) {
        Topic topic = shard.catalog().topic(name);
        if (topic == null) {
            throw RejectedException.unknownTopic(name);
        }
        if (!topic.hasQueue(queueId)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "queue: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + " of '" + name + "')");
        }
        return topic.queueNo(queueId);
    }

    private void read(Client client, Function<ReadScratch, Long> reading, Callback<Long> callback) {
        boolean accepted = broker.readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            long found = reading.apply(scratch);
                            return () -> callback.onSuccess(found);
                        },
                        () -> callback.onUnknown("the log could not be read"));
        if (!accepted) {
            callback.onRejected(RejectedException.busy());
        }
    }
}
