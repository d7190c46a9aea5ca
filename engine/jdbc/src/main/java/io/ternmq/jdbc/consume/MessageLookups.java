package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.read.FetchRange;
import io.ternmq.jdbc.read.LogValidator;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.window.ParkedKeys;
import java.sql.Connection;
import java.sql.SQLException;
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
    private final LogValidator validator;
    private final Set<PartitionCursor> running = new HashSet<>();

    MessageLookups(GroupTopic topic, GroupTopic.Context context) {
        this.topic = topic;
        this.context = context;
        this.validator = new LogValidator(context.log(), context.topics());
    }

    /** Starts a lookup, unless the partition has one running. */
    void start(OwnedPartition partition, List<UnackedMessage> missing) {
        PartitionCursor cursor = partition.cursor;
        if (missing.isEmpty() || running.contains(cursor)) {
            return;
        }
        List<Long> positions = missing.stream().map(message -> message.pos).toList();
        run(partition, (connection, part) -> {
            Map<Long, MessageRow> rows = read(connection, part, positions);
            long readMs = context.time().nowMs(); // a lease that ends later may have been renewed since
            var lateAcks = context.lateAcks().find(connection, topic.group().id(), part.id(), positions);
            return () -> positions.forEach(pos -> lookedUp(cursor, pos, rows.get(pos), lateAcks.get(pos), readMs));
        });
    }

    /** Reads consecutive offsets with one statement. The result lacks deleted messages. */
    private Map<Long, MessageRow> read(Connection connection, JdbcPartition part, List<Long> positions)
            throws SQLException {
        Map<Long, MessageRow> rows = new HashMap<>();
        for (int i = 0; i < positions.size(); i++) {
            long from = positions.get(i);
            if (from >= part.begin() && !rows.containsKey(from)) {
                int count = 1;
                while (i + count < positions.size() && positions.get(i + count) == from + count) {
                    count++;
                }
                context.log()
                        .read(connection, new FetchRange(part, from, count))
                        .forEach(row -> rows.put(row.pos(), row));
            }
        }
        return rows;
    }

    /** Reads the next messages of a parked key that needs them, unless the partition has a lookup running. */
    void refill(OwnedPartition partition) {
        PartitionCursor cursor = partition.cursor;
        long from = running.contains(cursor)
                ? ParkedKeys.NONE
                : cursor.refillOffset(
                        !cursor.hasParked() || partition.hasMemory(),
                        context.time().nowMs());
        if (from == ParkedKeys.NONE) {
            return;
        }
        run(partition, (connection, part) -> {
            List<MessageRow> rows =
                    context.log().read(connection, new FetchRange(part, from, OwnedPartition.READ_COUNT));
            return () -> {
                cursor.refill(from, rows, partition.hasMemory(), context.time().nowMs());
                topic.lanes().onChange(cursor.takeRoutingRequest());
            };
        });
    }

    /** Applies the stored outcomes of the messages that other processes hold, unless a lookup is running. */
    void findLateAcks(OwnedPartition partition) {
        PartitionCursor cursor = partition.cursor;
        List<Long> positions = cursor.foreignInFlight(context.time().nowMs());
        if (positions.isEmpty() || running.contains(cursor)) {
            return;
        }
        run(partition, (connection, part) -> {
            int group = topic.group().id();
            var lateAcks = context.lateAcks().find(connection, group, part.id(), positions);
            Map<Long, Integer> released = new HashMap<>();
            for (var each : lateAcks.entrySet()) {
                if (each.getValue().untilMs() == 0
                        && context.lateAcks().takeRelease(connection, group, part.id(), each.getKey())) {
                    released.put(each.getKey(), each.getValue().attempt());
                }
            }
            return () -> {
                lateAcks.forEach(cursor::apply);
                released.forEach(cursor::applyRelease);
            };
        });
    }

    private interface Lookup {
        /** Returns the action that applies what was read, under the lock. */
        Runnable read(Connection connection, JdbcPartition part) throws SQLException;
    }

    private void run(OwnedPartition partition, Lookup lookup) {
        running.add(partition.cursor);
        FetchRange confirmation = partition.confirmation();
        CompletableFuture<Boolean> _ = context.reading()
                .<Runnable>submit("looking up messages of '" + topic.topic() + "'", connection -> {
                    Runnable action = lookup.read(connection, confirmation.part());
                    // Last, so that it also detects a failover between the lookup's statements.
                    Long divergedAt = validator
                            .divergences(connection, List.of(confirmation))
                            .get(confirmation.part().id());
                    return divergedAt == null ? action : () -> partition.onDiverged(divergedAt);
                })
                .handleAsync(
                        (action, failure) -> {
                            synchronized (topic) {
                                running.remove(partition.cursor);
                                if (action != null) {
                                    action.run();
                                }
                            }
                            if (action != null) {
                                topic.serve();
                            } else {
                                LOG.warn("Failed to look up messages of '{}', retrying", topic.topic(), failure);
                                context.time().later(ConsumeTime.RETRY_DELAY, topic::serve);
                            }
                            return true;
                        },
                        topic::runUnlocked);
    }

    private void lookedUp(
            PartitionCursor cursor,
            long pos,
            @Nullable MessageRow row,
            LateAcks.@Nullable LateAck lateAck,
            long readMs) {
        UnackedMessage message = cursor.unacked(pos);
        if (message == null) {
            return;
        }
        if (message.isForeign && lateAck != null && lateAck.untilMs() == LateAcks.ACKED) {
            cursor.ack(pos, lateAck);
            return;
        }
        if (row == null) {
            cursor.ack(pos); // deleted by retention
            return;
        }
        cursor.load(message, row);
        topic.lanes().onChange(cursor.takeRoutingRequest());
        if (message.isForeign && message.dueMs <= readMs) {
            if (lateAck != null && lateAck.untilMs() > readMs) {
                cursor.postpone(message, lateAck);
            } else {
                message.isForeign = false;
            }
        }
    }
}
