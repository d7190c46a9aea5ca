package io.ternmq.jdbc.consume;

import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.FailureRows;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the errors of ordered consumers in the background. It writes one partition's at a time, and then pauses, so
 * that a wave of failures adds little load to the database. Thread-safe.
 */
final class FailureRecorder {
    private static final Logger LOG = LoggerFactory.getLogger(FailureRecorder.class);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final Session session;
    private final FailureRows rows;
    private final ConsumeTime time;
    private final Map<GroupPartition, Map<Long, String>> unwritten = new LinkedHashMap<>();
    private boolean isWriting;

    private record GroupPartition(int group, int part) {}

    FailureRecorder(Session session, FailureRows rows, ConsumeTime time) {
        this.session = session;
        this.rows = rows;
        this.time = time;
    }

    synchronized void record(int group, int part, long offset, String error) {
        FailureRows.remember(
                unwritten.computeIfAbsent(new GroupPartition(group, part), absent -> new LinkedHashMap<>()),
                offset,
                error);
        if (!isWriting) {
            isWriting = true;
            time.later(PAUSE, this::writeNext);
        }
    }

    private synchronized void writeNext() {
        isWriting = !unwritten.isEmpty();
        if (!isWriting) {
            return;
        }
        var next = unwritten.entrySet().iterator().next();
        GroupPartition key = next.getKey();
        Map<Long, String> errors = next.getValue();
        unwritten.remove(key);
        var _ = session.run(
                        "storing a consumer's errors", connection -> rows.add(connection, key.group, key.part, errors))
                .whenComplete((stored, failure) -> {
                    if (failure != null && !session.isClosed()) {
                        LOG.warn("A blocked key will show no error until its next attempt: {}", failure.toString());
                    }
                    time.later(PAUSE, this::writeNext);
                });
    }
}
