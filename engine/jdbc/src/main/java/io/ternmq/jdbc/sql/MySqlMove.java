package io.ternmq.jdbc.sql;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * The transaction that moves due messages to the log on MySQL and MariaDB. Its statements do not grow in number with the
 * messages or partitions. It moves all messages or none, and takes the same locks in the same order as the procedure
 * {@code tern_move}, so processes that call the procedure can run beside it.
 *
 * <p>It is sent in one request, so the client cannot decide anything between its statements. Each statement therefore
 * does nothing unless the one before it got all its locks. Rows are reached by a join on their keys, because a scan
 * would wait at the uncommitted rows of the application.
 *
 * <p>The procedure deletes the messages one by one, and an application may lack the right to replace it. It still runs
 * behind a proxy that splits reads, and with MariaDB's driver on MySQL.
 */
final class MySqlMove {

    private MySqlMove() {}

    /** Returns the transaction's untranslated statements. None returns rows, and the last but one deletes the messages. */
    static List<String> statements(long log, List<DueMessage> messages) {
        Map<Integer, Integer> counts = new TreeMap<>();
        messages.forEach(each -> counts.merge(each.part(), 1, Integer::sum));
        StringJoiner partsJson = new StringJoiner(",");
        counts.forEach((part, count) -> partsJson.add("[" + part + "," + count + "]"));
        String parts = "(SELECT j.id, j.many FROM JSON_TABLE('[" + partsJson + "]', '$[*]' COLUMNS (id int PATH '$[0]',"
                + " many int PATH '$[1]')) j) n STRAIGHT_JOIN tern_part p FORCE INDEX (PRIMARY) ON p.id = n.id";

        // 'back' is a message's distance from its partition's new end.
        Map<Integer, Integer> left = new HashMap<>(counts);
        StringJoiner rowsJson = new StringJoiner(",");
        for (DueMessage each : messages) {
            int back = left.merge(each.part(), -1, Integer::sum) + 1;
            rowsJson.add("[" + each.seq() + "," + each.part() + "," + back + ","
                    + each.key().stamp() + "]");
        }
        String rows = "(SELECT j.seq, j.part, j.back, j.stamp FROM JSON_TABLE('[" + rowsJson + "]', '$[*]' COLUMNS ("
                + "seq bigint PATH '$[0]', part int PATH '$[1]', back int PATH '$[2]', stamp bigint PATH '$[3]')) j) m"
                + " STRAIGHT_JOIN tern_waiting w FORCE INDEX (PRIMARY) ON w.seq = m.seq";

        String ifAllLocked = " WHERE @tern_parts = " + counts.size();
        return List.of(
                "SET @tern_sizes = " + MySqlDialect.sizesHold(TopicSize.distinct(messages, DueMessage::size)),
                "START TRANSACTION",
                "SELECT COUNT(*) INTO @tern_mover FROM tern_chore WHERE name = 'move' AND @tern_sizes"
                        + " FOR UPDATE SKIP LOCKED",
                "SELECT COUNT(*) INTO @tern_rows FROM " + rows + " WHERE @tern_mover = 1 AND w.half IS NULL"
                        + " AND " + MySqlDialect.stamp("w") + " = m.stamp AND w.part = m.part AND w.due <= $now + "
                        + MySqlDialect.CLOCK_SLACK_MS
                        + " FOR UPDATE SKIP LOCKED",
                "SELECT COUNT(*) INTO @tern_parts FROM " + parts + " WHERE @tern_rows = " + messages.size()
                        + " AND p.log = " + log + " FOR UPDATE",
                "UPDATE " + parts + " SET p.`next` = p.`next` + n.many" + ifAllLocked,
                "INSERT INTO " + Dialect.logTable(log) + " (part, pos, id, sent_at, stored_at, props, body)"
                        + " SELECT m.part, p.`next` - m.back, w.id, w.sent_at, (SELECT $now), w.props, w.body FROM "
                        + rows + " STRAIGHT_JOIN tern_part p FORCE INDEX (PRIMARY) ON p.id = m.part" + ifAllLocked,
                "DELETE w FROM " + rows + ifAllLocked,
                "COMMIT");
    }

    /** Returns a query to run after the statements. Its result is that of {@link Dialect#move}. */
    static String outcome(List<DueMessage> messages) {
        long parts = messages.stream().map(DueMessage::part).distinct().count();
        return "SELECT IF(@tern_parts = " + parts + ", " + messages.size() + ", -1)";
    }
}
