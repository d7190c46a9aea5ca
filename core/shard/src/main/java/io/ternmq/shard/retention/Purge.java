package io.ternmq.shard.retention;

import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.record.QueuesTrimmed;
import java.util.ArrayList;
import java.util.List;

/** Deletes all committed messages of a topic. Its offsets are not reset. */
public final class Purge {
    private Purge() {}

    /** Returns the command, whose result is the number of deleted offsets. Thread-safe. */
    public static Command of(String topic, QueueIndex queues, Outcome<Long> outcome) {
        return StateCommand.write(outcome, decision -> decide(topic, queues, decision));
    }

    private static long decide(String name, QueueIndex queues, Decision decision) {
        Topic topic = decision.state().topics().get(name);
        if (topic == null) {
            throw new RejectedException(ErrorCode.UNKNOWN_TOPIC, "topic: " + name + " (expected: one that exists)");
        }
        if (Names.isInternalTopic(name)) {
            throw new RejectedException(ErrorCode.ILLEGAL, "topic: " + name + " (expected: one that is not internal)");
        }
        List<QueuesTrimmed.First> firsts = new ArrayList<>();
        long count = 0;
        for (int queueId = 0; queueId < topic.queueCount(); queueId++) {
            long first = queues.minOffset(topic.queueNo(queueId));
            long end = queues.maxOffset(topic.queueNo(queueId));
            if (end > first) {
                firsts.add(new QueuesTrimmed.First(queueId, end));
                count += end - first;
            }
        }
        if (count > 0) {
            QueuesTrimmed trimmed = new QueuesTrimmed(name, firsts);
            decision.requireSpace(Expiry.SPARE_BYTES + trimmed.bytes());
            Expiry.activate(decision);
            decision.append(trimmed);
        }
        return count;
    }
}
