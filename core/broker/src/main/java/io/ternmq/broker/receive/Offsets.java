package io.ternmq.broker.receive;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.StoreTimes;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.claim.Connection;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.state.PendingProgress;
import io.ternmq.broker.state.Progress;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.IndexEntries;
import java.util.function.Function;

/** Commits and queries consumer offsets. Thread-safe. */
public final class Offsets {
    /** The group has no committed offset. */
    public static final long NONE = Progress.NONE;

    private final Broker broker;
    private final Shard shard;

    Offsets(Broker broker) {
        this.broker = broker;
        this.shard = broker.shard();
    }

    /** Commits an offset. A member's commit has no effect while other members consume the queue by lease. */
    public void commit(Client client, CommittedOffset offset, Answer<CommittedOffset> answer) {
        client.principal().toReceive(offset.group());
        Connection member = client.member();
        Outcome<CommittedOffset> noted = new LoopAnswer<>(client, answer);
        Receiving.submit(
                client,
                member == null
                        ? StateCommands.commitOffset(offset, noted)
                        : broker.turns().commit(offset, member, noted),
                answer);
    }

    /** Queries the committed offset; {@link #NONE} if there is none. */
    public void committed(Client client, String group, String topic, int queueId, Answer<Long> answer) {
        client.principal().toSeeGroup(group);
        Receiving.submit(
                client,
                StateCommands.readProgress(
                        progress -> progress.get(group, topic, queueId), new LoopAnswer<>(client, answer)),
                answer);
    }

    /** Queries a group's lag on a topic; {@link #NONE} if it has no committed offset there. */
    public void backlog(Client client, String group, String topicName, Answer<Long> answer) {
        client.principal().toSeeGroup(group);
        client.principal().toSeeTopic(topicName);
        Receiving.submit(
                client,
                StateCommands.readProgress(
                        progress -> backlog(progress, group, topicName), new LoopAnswer<>(client, answer)),
                answer);
    }

    private long backlog(PendingProgress progress, String group, String topicName) {
        Topic topic = shard.catalog().topic(topicName);
        long all = 0;
        boolean hasBegun = false;
        for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
            long offset = progress.get(group, topicName, queueId);
            int queueNo = topic.queueNo(queueId);
            hasBegun |= offset != NONE;
            all += shard.queues().maxOffset(queueNo)
                    - Math.max(offset, shard.queues().minOffset(queueNo));
        }
        return hasBegun ? all : NONE;
    }

    /**
     * Returns whether a new group starts at the queue's first message regardless of its start setting. As in RocketMQ,
     * it does only while that message exists and is recent, so that a late group on a busy topic does not receive the
     * whole backlog.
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
     * @param end the offset that the next message will get
     */
    public record Range(long begin, long end) {}

    /** Returns the queue's offset range, or throws if the queue does not exist. */
    public Range range(Client client, String topic, int queueId) {
        client.principal().toSeeTopic(topic);
        int queueNo = queueNo(topic, queueId);
        return new Range(shard.queues().minOffset(queueNo), shard.queues().maxOffset(queueNo));
    }

    /**
     * Queries the offset of the first message stored at or after a time.
     *
     * @param timeMs epoch milliseconds
     */
    public void ofTime(Client client, String topic, int queueId, long timeMs, Answer<Long> answer) {
        client.principal().toSeeTopic(topic);
        int queueNo = queueNo(topic, queueId);
        read(client, scratch -> shard.reader().offsetOfTime(queueNo, timeMs, scratch), answer);
    }

    /**
     * Queries the store time of the queue's oldest message in epoch milliseconds; {@link StoreTimes#NONE} if the queue
     * is empty.
     */
    public void oldestMs(Client client, String topic, int queueId, Answer<Long> answer) {
        client.principal().toSeeTopic(topic);
        int queueNo = queueNo(topic, queueId);
        read(client, scratch -> new StoreTimes(shard, scratch).first(queueNo), answer);
    }

    private int queueNo(String name, int queueId) {
        Topic topic = shard.catalog().topic(name);
        if (topic == null) {
            throw new RefusedException(Refusal.UNKNOWN_TOPIC, "the topic '" + name + "' does not exist");
        }
        if (!topic.hasQueue(queueId)) {
            throw new RefusedException(
                    Refusal.ILLEGAL,
                    "queue: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + " of '" + name + "')");
        }
        return topic.queueNo(queueId);
    }

    private void read(Client client, Function<ReadScratch, Long> reading, Answer<Long> answer) {
        boolean taken = broker.readers()
                .submit(
                        client.replies(),
                        scratch -> {
                            long found = reading.apply(scratch);
                            return () -> answer.done(found);
                        },
                        () -> answer.unknown("the log could not be read"));
        if (!taken) {
            answer.refused(RefusedException.busy());
        }
    }
}
