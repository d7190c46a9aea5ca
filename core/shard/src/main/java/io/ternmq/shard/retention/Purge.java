package io.ternmq.shard.retention;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ErasureRequests;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.UnconsumedMessages;
import io.ternmq.shard.record.QueuesTrimmed;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntToLongFunction;

/** Deletes all committed messages of a topic, or the oldest of some queues. Offsets are not reset. */
public final class Purge {
    private Purge() {}

    /**
     * Returns a command that deletes each queue's messages before an offset, which may be beyond its end. Its result is
     * the number of deleted offsets. Thread-safe.
     */
    public static Command within(String topic, IntToLongFunction ends, QueueIndex queues, Outcome<Long> outcome) {
        return StateCommand.write(outcome, decision -> decide(topic, ends, queues, decision));
    }

    /**
     * Returns a command that deletes each queue's messages before its offset. Its result is their first offsets.
     * Thread-safe.
     *
     * @param offsets -1 for the end of a queue
     */
    public static Command before(
            String name, List<Integer> queueIds, List<Long> offsets, QueueIndex queues, Outcome<List<Long>> outcome) {
        return StateCommand.write(outcome, decision -> {
            Topic topic = purgeable(name, decision);
            if (queueIds.size() != offsets.size() || queueIds.size() != new HashSet<>(queueIds).size()) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "partitions: " + queueIds.size() + " (expected: a different one for each of the "
                                + offsets.size() + " offsets)");
            }
            List<QueuesTrimmed.First> advanced = new ArrayList<>();
            List<Long> firsts = new ArrayList<>();
            for (int i = 0; i < queueIds.size(); i++) {
                int queueId = queueIds.get(i);
                long wanted = resolve(topic, queueId, offsets.get(i), queues);
                long first = Math.max(
                        queues.minOffset(topic.queueNo(queueId)),
                        decision.state().firstOffsets().get(name, queueId));
                if (wanted > first) {
                    advanced.add(new QueuesTrimmed.First(queueId, wanted));
                }
                firsts.add(Math.max(first, wanted));
            }
            if (!advanced.isEmpty()) {
                append(decision, topic, new QueuesTrimmed(name, advanced));
            }
            return firsts;
        });
    }

    private static long resolve(Topic topic, int queueId, long offset, QueueIndex queues) {
        if (!topic.hasQueue(queueId)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "partition: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + ")");
        }
        long end = queues.maxOffset(topic.queueNo(queueId));
        if (offset < -1 || offset > end) {
            throw new RejectedException(ErrorCode.ILLEGAL, "offset: " + offset + " (expected: -1.." + end + ")");
        }
        return offset == -1 ? end : offset;
    }

    private static long decide(String name, IntToLongFunction ends, QueueIndex queues, Decision decision) {
        Topic topic = purgeable(name, decision);
        List<QueuesTrimmed.First> firsts = new ArrayList<>();
        long count = 0;
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            long first = Math.max(
                    queues.minOffset(topic.queueNo(queueId)),
                    decision.state().firstOffsets().get(name, queueId));
            long end = Math.min(ends.applyAsLong(queueId), queues.maxOffset(topic.queueNo(queueId)));
            if (end > first) {
                firsts.add(new QueuesTrimmed.First(queueId, end));
                count += end - first;
            }
        }
        if (count > 0) {
            append(decision, topic, new QueuesTrimmed(name, firsts));
        }
        return count;
    }

    private static Topic purgeable(String name, Decision decision) {
        Topic topic = decision.state().topics().get(name);
        if (topic == null) {
            throw new RejectedException(ErrorCode.UNKNOWN_TOPIC, "topic: " + name + " (expected: one that exists)");
        }
        if (Names.isInternalTopic(name)) {
            throw new RejectedException(ErrorCode.ILLEGAL, "topic: " + name + " (expected: one that is not internal)");
        }
        return topic;
    }

    private static void append(Decision decision, Topic topic, QueuesTrimmed trimmed) {
        decision.requireSpace(Expiry.SPARE_BYTES + trimmed.bytes());
        Set<String> groups = decision.progress().groups(topic.name());
        for (QueuesTrimmed.First first : trimmed.queues()) {
            UnconsumedMessages.discard(decision, DiscardReason.PURGED, topic, groups, first.queueId(), first.offset());
        }
        Expiry.activate(decision);
        ErasureRequests.onDeletion(decision, topic);
        decision.append(trimmed);
    }
}
