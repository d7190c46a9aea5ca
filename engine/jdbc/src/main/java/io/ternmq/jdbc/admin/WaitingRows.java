package io.ternmq.jdbc.admin;

import io.ternmq.Partition;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.Page;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.sql.NewMessage;
import io.ternmq.jdbc.topic.JdbcPartition;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads {@code tern_waiting} along its index on the due time. Thread-safe. */
record WaitingRows(AdminContext context) {
    private static final int BODY_BYTES_MAX = 4 * 1024;
    private static final long PROPERTIES_BYTES_MAX = 16 << 20;

    /** The maximum number of pages of delayed messages that one search examines, soonest first. */
    private static final int WINDOWS_MAX = 22;

    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** The sizes of those pages, of which the last repeats. Finding a page's end costs as much as its size. */
    private static final List<Integer> WINDOWS = List.of(250, 4_000, 50_000);

    private static final String TABLES =
            " FROM tern_waiting w JOIN tern_part p ON p.id = w.part JOIN tern_topic t ON t.id = p.topic";

    /**
     * Selects the delayed messages. The condition uses the database's own clock. With a local estimate of that clock, a
     * message sent in an application's transaction could wrongly appear delayed.
     */
    private static final String DELAYED = "w.half IS NULL AND w.due > (SELECT $now)";

    /**
     * A delayed or pending transactional message.
     *
     * @param row the message. Its offset is the row's key, and its body may be truncated
     * @param half the producer group of a pending transaction; otherwise null
     * @param checks the number of transaction checks
     */
    record Waiting(
            Partition partition,
            MessageRow row,
            int bodyBytes,
            long dueMs,
            @Nullable String half,
            int checks) {
        long seq() {
            return row.pos();
        }

        String idColumn() {
            return NewMessage.idColumn(row.id());
        }

        MessageView view() {
            return LogEntry.view(row, partition, "", bodyBytes, row.body());
        }
    }

    /** @param isComplete false if there were too many delayed messages to examine them all */
    record Delayed(List<Waiting> rows, boolean isComplete) {}

    /** Returns the first rows that meet a condition, in order of due time; fewer if their properties are large. */
    List<Waiting> read(String condition, List<?> values, int countMax) {
        return first(condition, values, countMax).rows();
    }

    private Delayed first(String condition, List<?> values, int countMax) {
        // The rows are chosen first, so that the database sorts no bodies.
        List<Long> keys = context.sql()
                .list(
                        "SELECT w.seq" + TABLES + " WHERE " + condition + " ORDER BY w.due, w.seq LIMIT " + countMax,
                        row -> row.getLong(1),
                        values);
        int count = keys.size() <= 1 ? keys.size() : fitting(keys);
        List<Waiting> rows = load(keys.subList(0, count), "", BODY_BYTES_MAX).stream()
                .sorted(Comparator.comparingLong(Waiting::dueMs).thenComparingLong(Waiting::seq))
                .toList();
        return new Delayed(rows, count == keys.size());
    }

    /** Returns how many of these rows can be loaded at once. */
    private int fitting(List<Long> keys) {
        Map<Long, Long> sizes = new TreeMap<>();
        context.sql()
                .list(
                        "SELECT seq, octet_length(props) FROM tern_waiting WHERE " + AdminSql.in("seq", keys),
                        row -> Map.entry(row.getLong(1), row.getLong(2)),
                        keys)
                .forEach(size -> sizes.put(size.getKey(), size.getValue()));
        int count = 0;
        for (long bytes = 0; count < keys.size() && bytes < PROPERTIES_BYTES_MAX; count++) {
            bytes += sizes.getOrDefault(keys.get(count), 0L);
        }
        return count;
    }

    /**
     * Pages through the waiting messages in key order, with their whole bodies. Skips pending transactional messages.
     *
     * @param topic empty for all
     */
    Page<Waiting> all(String topic, Page.Request page) {
        if (!page.after().matches("\\d{0,18}")) {
            throw AdminException.invalidCursor(page.after());
        }
        List<Map.Entry<Long, Long>> sizes = context.sql()
                .list(
                        "SELECT seq, octet_length(body) + octet_length(props) FROM tern_waiting WHERE seq > ? ORDER BY seq LIMIT "
                                + page.limit(),
                        row -> Map.entry(row.getLong(1), row.getLong(2)),
                        List.of(page.after().isEmpty() ? 0 : Long.parseLong(page.after())));
        List<Long> keys = new ArrayList<>();
        for (long bytes = 0; keys.size() < sizes.size() && bytes < PAGE_BYTES_MAX; ) {
            Map.Entry<Long, Long> next = sizes.get(keys.size());
            keys.add(next.getKey());
            bytes += next.getValue();
        }
        boolean isLast = keys.size() == sizes.size() && sizes.size() < page.limit();
        return new Page<>(
                load(keys, topic, Integer.MAX_VALUE).stream()
                        .filter(waiting -> waiting.half == null)
                        .toList(),
                isLast ? null : keys.get(keys.size() - 1).toString());
    }

    private List<Waiting> load(List<Long> keys, String topic, int bodyBytesMax) {
        List<Object> values = new ArrayList<>(keys);
        if (!topic.isEmpty()) {
            values.add(topic);
        }
        return keys.isEmpty()
                ? List.of()
                : context.sql()
                        .list(
                                "SELECT t.name, p.no, w.seq, w.id, w.sent_at, w.props, "
                                        + LogRows.truncatedBody(bodyBytesMax)
                                        + ", octet_length(w.body), w.due, w.half, w.asked" + TABLES + " WHERE "
                                        + AdminSql.in("w.seq", keys) + (topic.isEmpty() ? "" : " AND t.name = ?")
                                        + " ORDER BY w.seq",
                                WaitingRows::waiting,
                                values);
    }

    /** Returns the row with its whole body; empty if it no longer waits. */
    Optional<Waiting> whole(Waiting row) {
        return load(List.of(row.seq()), "", Integer.MAX_VALUE).stream().findFirst();
    }

    private static Waiting waiting(ResultSet row) throws SQLException {
        return new Waiting(
                JdbcPartition.partition(row),
                MessageRow.readWaiting(row),
                row.getInt(8),
                row.getLong(9),
                row.getString(10),
                row.getInt(11));
    }

    /**
     * Finds the delayed messages that are due next.
     *
     * @param topic empty for all
     * @param id empty for all
     */
    Delayed delayed(String topic, String id, int countMax) {
        String condition = DELAYED + " AND w.due > ? AND w.due <= ?" + (topic.isEmpty() ? "" : " AND t.name = ?")
                + (id.isEmpty() ? "" : " AND w.id = ?");
        List<Waiting> found = new ArrayList<>();
        long fromMs = context.nowMs();
        for (int i = 0; i < WINDOWS_MAX && fromMs < Long.MAX_VALUE && found.size() < countMax; i++) {
            int window = WINDOWS.get(Math.min(i, WINDOWS.size() - 1));
            long toMs = context
                    .sql()
                    .numbers("SELECT due FROM tern_waiting WHERE due > ? ORDER BY due LIMIT 1 OFFSET " + window, fromMs)
                    .stream()
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            List<Object> values = new ArrayList<>(List.of(fromMs, toMs, topic, NewMessage.idColumn(id)));
            values.removeIf(""::equals);
            Delayed some = first(condition, values, countMax - found.size());
            found.addAll(some.rows());
            if (!some.isComplete()) {
                return new Delayed(found, false);
            }
            fromMs = toMs;
        }
        return new Delayed(found, fromMs == Long.MAX_VALUE || found.size() == countMax);
    }

    /** Counts the delayed messages by topic. This reads all their rows, but no bodies. */
    Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        context.sql()
                .list(
                        "SELECT t.name, count(*)" + TABLES + " WHERE " + DELAYED + " GROUP BY t.name",
                        row -> Map.entry(row.getString(1), row.getLong(2)),
                        List.of())
                .forEach(count -> counts.put(count.getKey(), count.getValue()));
        return counts;
    }
}
