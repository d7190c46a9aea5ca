package io.ternmq.jdbc.read;

import io.ternmq.jdbc.read.ReadHistory.Sample;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopic;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Finds out whether the database has lost messages that this process has read. It compares the messages themselves,
 * because a pool or proxy can hide the reconnect, and new sends can refill the lost offsets. Immutable; runs on the
 * thread that holds the connection.
 */
public record LogValidator(LogTableReader log, JdbcTopics topics) {

    /** How far a reader goes back in time if every sample is lost. */
    private static final long REPLAY_MS = 60_000;

    private static final int RANGES_MAX = 32;

    /** Returns, by partition id, the offset from which each range with a diverged history must be read again. */
    public Map<Integer, Long> divergences(Connection connection, List<FetchRange> ranges) throws SQLException {
        Map<Integer, Long> found = new HashMap<>();
        for (int from = 0; from < ranges.size(); from += RANGES_MAX) {
            List<FetchRange> some = ranges.subList(from, Math.min(ranges.size(), from + RANGES_MAX));
            BitSet unconfirmed = log.fetch(connection, some, Long.MAX_VALUE).unconfirmed();
            for (int index : unconfirmed.stream().toArray()) {
                FetchRange range = some.get(index);
                divergence(connection, range)
                        .ifPresent(offset -> found.put(range.part().id(), offset));
            }
        }
        return found;
    }

    /** Returns an offset at or before the first lost message; empty if the range's history is intact. */
    OptionalLong divergence(Connection connection, FetchRange range) throws SQLException {
        int no = range.part().partition().id();
        List<JdbcPartition> parts = topics.refresh(
                        connection, range.part().partition().topic())
                .map(JdbcTopic::parts)
                .orElse(List.of());
        List<Sample> samples = range.history().samples();
        if (no >= parts.size() || samples.isEmpty()) {
            return OptionalLong.empty();
        }
        JdbcPartition part = parts.get(no);
        if (part.id() != range.history().part()) {
            return OptionalLong.of(part.begin());
        }
        long end = log.range(connection, part).end();
        for (int i = samples.size() - 1; i >= 0; i--) {
            Sample sample = samples.get(i);
            Optional<Sample> stored = log.sample(connection, part, sample.pos());
            // retention deletes rows without moving the end back
            if (stored.isPresent() ? stored.get().equals(sample) : sample.pos() < end) {
                return i == samples.size() - 1 ? OptionalLong.empty() : OptionalLong.of(sample.pos() + 1);
            }
        }
        Sample oldest = samples.get(0);
        // The messages that have replaced the lost ones have the times of the new primary's clock.
        long nowMs = log.dialect().number(connection, "SELECT $now").orElseThrow();
        long sinceMs = Math.min(oldest.storedMs(), nowMs) - REPLAY_MS;
        return OptionalLong.of(Math.min(oldest.pos(), log.positionAt(connection, part, sinceMs)));
    }

    /** Adds the message before an offset to a history, for a reader that starts or seeks there. */
    public ReadHistory startingAt(Connection connection, JdbcPartition part, long offset, ReadHistory history)
            throws SQLException {
        if (offset <= part.begin() || history.reaches(offset - 1)) {
            return history;
        }
        return log.sample(connection, part, offset - 1)
                .map(sample -> history.after(part, sample))
                .orElse(history);
    }
}
