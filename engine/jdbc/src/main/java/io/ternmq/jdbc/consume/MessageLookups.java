package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the unacknowledged messages that are not in memory. Guarded by the lock of the {@link GroupTopic}. */
final class MessageLookups {

    private static final Logger LOG = LoggerFactory.getLogger(MessageLookups.class);

    private final GroupTopic topic;
    private final GroupTopic.Context context;
    private final Set<PartitionCursor> running = new HashSet<>();

    MessageLookups(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
    }

    /** Starts a lookup, unless the partition has one running. */
    void start(PartitionCursor cursor, JdbcPartition part, List<UnackedMessage> missing) {
        if (missing.isEmpty() || !running.add(cursor)) {
            return;
        }
        List<Long> positions = missing.stream().map(message -> message.pos).toList();

        Map<Long, @Nullable MessageRow> rows = new HashMap<>();
        CompletableFuture<Boolean> unused = context.reading()
                .submit("looking up messages of '" + topic.topic() + "'", connection -> {
                    for (long pos : positions) {
                        rows.put(pos, context.log().one(connection, part, pos));
                    }
                    return context.lateAcks().find(connection, topic.group().id(), part.id(), positions);
                })
                .handle((lateAcks, failure) -> {
                    synchronized (topic) {
                        running.remove(cursor);
                        if (lateAcks != null) {
                            positions.forEach(pos -> lookedUp(cursor, pos, rows.get(pos), lateAcks.get(pos)));
                        }
                    }
                    if (lateAcks != null) {
                        topic.serve();
                    } else {
                        LOG.warn("Failed to look up messages of '{}', retrying", topic.topic(), failure);
                        context.time().later(ConsumeTime.RETRY_DELAY, topic::serve);
                    }
                    return true;
                });
    }

    private void lookedUp(
            PartitionCursor cursor, long pos, @Nullable MessageRow row, LateAcks.@Nullable LateAck lateAck) {
        UnackedMessage message = cursor.unacked(pos);
        if (message == null) {
            return;
        }
        if (row == null || (message.isForeign && lateAck != null && lateAck.untilMs() == LateAcks.ACKED)) {
            cursor.ack(pos); // deleted by retention, or acknowledged by another process
            return;
        }
        cursor.load(message, row);
        topic.lanes().onChange(cursor.takeRoutingRequest());
        if (message.isForeign && message.dueMs <= context.time().nowMs()) {
            if (lateAck != null && lateAck.untilMs() > context.time().nowMs()) {
                cursor.release(message, lateAck.untilMs(), lateAck.attempt());
            } else {
                message.isForeign = false;
            }
        }
    }
}
