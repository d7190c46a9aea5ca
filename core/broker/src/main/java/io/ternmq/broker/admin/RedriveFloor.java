package io.ternmq.broker.admin;

import io.ternmq.log.ReadLimits;
import io.ternmq.log.ReadResult;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TagFilter;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.FormerPosition;
import org.agrona.collections.MutableBoolean;

/** Tells retention up to where a topic's dead letters are resolved. Thread-safe; may read the log. */
public final class RedriveFloor {
    private static final ReadLimits ONE = new ReadLimits(1, 1, 1);

    private RedriveFloor() {}

    /** Trusts {@link RedriveMarks} only up to their fence, which proves that they are not of a deleted topic. */
    public static long of(Shard shard, Topic topic, ReadScratch scratch) {
        StateTable table = shard.catalog().table();
        long end = 0;
        for (StateKey<RedrivenLetters> key : table.keys(DeadLetterMarks.MARKS, topic.name())) {
            RedrivenLetters marks = table.getOrDefault(key, RedrivenLetters.NONE);
            if (marks.fenceOffset() >= end && hasFence(shard, topic.queueNo(0), marks, scratch)) {
                end = marks.fenceOffset() + 1;
            }
        }
        return end;
    }

    private static boolean hasFence(Shard shard, int queueNo, RedrivenLetters marks, ReadScratch scratch) {
        var isFound = new MutableBoolean();
        ReadResult _ = shard.reader()
                .read(
                        queueNo,
                        marks.fenceOffset(),
                        ONE,
                        TagFilter.ALL,
                        (buffer, index, length, offset) -> {
                            MessageRecord record = new MessageRecord().wrap(buffer, index, length);
                            boolean isMoved = offset < shard.queues().movedEnd(queueNo);
                            long position = isMoved ? FormerPosition.first(record) : record.position();
                            isFound.value = offset == marks.fenceOffset() && position == marks.fencePosition();
                            return true;
                        },
                        scratch);
        return isFound.value;
    }
}
