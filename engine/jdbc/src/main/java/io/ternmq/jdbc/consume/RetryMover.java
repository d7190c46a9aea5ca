package io.ternmq.jdbc.consume;

import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.message.RowOrigin;
import io.ternmq.jdbc.send.RouteMark;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.protocol.message.PropertyNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the retries that crowd a fair group's window out of it. Each becomes a delayed message of its partition that only
 * this group receives, as a retried dead letter does. Guarded by the lock of the {@link GroupTopic}.
 */
record RetryMover(GroupTopic topic, GroupTopic.Context context) {

    private static final Logger LOG = LoggerFactory.getLogger(RetryMover.class);

    /** Bounds a transaction, for which the session's reads wait. */
    private static final int COUNT_MAX = 32;

    /** The outcome of a message that retention has deleted. */
    private static final LateAcks.LateAck DELETED = new LateAcks.LateAck(LateAcks.ACKED, 0);

    private record Retry(long pos, int attempts, long dueMs) {}

    /** Starts a move if the window needs one, unless the partition has one running. */
    void start(OwnedPartition partition, long nowMs) {
        // A copy in a dead-letter topic would count as another dead letter.
        List<UnackedMessage> messages = partition.isMovingRetries || JdbcNames.isOfGroup(topic.topic())
                ? List.of()
                : partition.cursor.takeCrowdingRetries(partition.nextRetryOffset, COUNT_MAX, nowMs);
        if (messages.isEmpty()) {
            return;
        }
        partition.isMovingRetries = true;
        partition.nextRetryOffset = messages.get(messages.size() - 1).pos + 1;
        List<Retry> retries = messages.stream()
                .map(each -> new Retry(each.pos, each.attempts, each.dueMs))
                .toList();
        JdbcPartition part = partition.part();
        int group = topic.group().id();
        var _ = context.reading()
                .submitChange(
                        "moving retries of '" + topic.topic() + "'",
                        connection -> SqlTransaction.run(connection, open -> move(open, group, part, retries)))
                .whenCompleteAsync(
                        (moved, failure) -> {
                            if (failure == null) {
                                onEnded(partition, messages, moved);
                            } else {
                                LOG.warn("Failed to move retries of '{}', retrying", topic.topic(), failure);
                                context.time()
                                        .later(ConsumeTime.RETRY_DELAY, () -> onEnded(partition, messages, Map.of()));
                            }
                        },
                        topic::runUnlocked);
    }

    /** Returns the outcome of each message. */
    private Map<Long, LateAcks.LateAck> move(Connection connection, int group, JdbcPartition part, List<Retry> retries)
            throws SQLException {
        Map<Long, LateAcks.LateAck> outcomes = new LinkedHashMap<>();
        for (Retry retry : retries) {
            // The session repeats a transaction whose response was lost.
            LateAcks.LateAck outcome = context.lateAcks()
                    .find(connection, group, part.id(), List.of(retry.pos))
                    .get(retry.pos);
            if (outcome == null || outcome.untilMs() != LateAcks.ACKED) {
                MessageRow row = context.log().one(connection, part, retry.pos);
                outcome = row == null ? DELETED : LateAcks.DEAD_LETTERED;
                if (row != null) {
                    NewMessage copy = copyOf(row.message(part, retry.attempts, group));
                    context.waiting().insertDelayed(connection, part.id(), retry.dueMs, copy, RouteMark.NONE);
                    context.lateAcks().put(connection, group, part.id(), retry.pos, outcome);
                }
            }
            outcomes.put(retry.pos, outcome);
        }
        return outcomes;
    }

    private NewMessage copyOf(StoredMessage message) {
        return MessageRows.copyOf(
                message,
                Map.of(
                        PropertyNames.RETRY_GROUP, topic.group().name(),
                        PropertyNames.RECONSUME_TIME, Integer.toString(message.attempt()),
                        PropertyNames.ORIGIN_MESSAGE_ID, RowOrigin.of(message).first()));
    }

    private void onEnded(OwnedPartition partition, List<UnackedMessage> messages, Map<Long, LateAcks.LateAck> moved) {
        synchronized (topic) {
            partition.isMovingRetries = false;
            messages.forEach(partition.cursor::keep);
            moved.forEach(partition.cursor::ack);
        }
        topic.serve();
    }
}
