package io.ternmq.jdbc;

import io.ternmq.admin.text.DurationText;
import io.ternmq.jdbc.schema.SchemaNames;
import io.ternmq.jdbc.sql.Dialect;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.LoggerFactory;

/**
 * The settings of a database queue, from {@link io.ternmq.TernMQBuilder#set}.
 *
 * @param prefix {@code prefix}: the table name prefix; {@code tern_} by default
 * @param createsSchema {@code schema}: {@code auto} (the default) creates missing tables, {@code check} only reports
 *     them
 * @param partitions {@code partitions}: for auto-created topics, 1 to 1,024; 8 by default
 * @param retention {@code retention.time}: the minimum retention, such as {@code 168h}
 * @param truncate {@code retention.method}: whether old messages are removed by TRUNCATE; empty for the database's
 *     default
 * @param poll {@code poll}: the maximum interval between polls for new messages, such as {@code 200ms}
 * @param heartbeat {@code beat}: the heartbeat interval, 1 s to 5 s
 * @param deletes whether this process takes part in retention; false only for tools
 * @param moves whether this process moves due messages to the log; false only for an outbox, which relays them instead
 */
record JdbcSettings(
        String prefix,
        boolean createsSchema,
        int partitions,
        Duration retention,
        Optional<Boolean> truncate,
        Duration poll,
        Duration heartbeat,
        boolean deletes,
        boolean moves) {

    private static final Set<String> NAMES = new TreeSet<>(
            Set.of("prefix", "schema", "partitions", "retention.time", "retention.method", "poll", "beat"));
    private static final int PARTITIONS_MAX = 1_024;

    /** @throws IllegalArgumentException if a setting is unknown or invalid */
    static JdbcSettings of(Map<String, String> settings) {
        for (String name : settings.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException("setting: '" + name + "' (expected: one of " + NAMES + ")");
            }
        }
        return new JdbcSettings(
                SchemaNames.checkedPrefix(settings.getOrDefault("prefix", "tern_")),
                oneOf("schema", settings.getOrDefault("schema", "auto"), "auto", "check")
                        .equals("auto"),
                partitions(settings.getOrDefault("partitions", "8")),
                time(settings, "retention.time", "168h", Duration.ofMinutes(1), Duration.ofDays(3_653)),
                Optional.ofNullable(settings.get("retention.method"))
                        .map(method -> oneOf("retention.method", method, "delete", "truncate")
                                .equals("truncate")),
                time(settings, "poll", "200ms", Duration.ofMillis(5), Duration.ofMinutes(1)),
                time(settings, "beat", "5s", Duration.ofSeconds(1), Duration.ofSeconds(5)),
                true,
                true);
    }

    /**
     * Returns these settings with retention disabled. Used by tools, which do not know the applications' retention
     * time.
     */
    JdbcSettings withoutRetention() {
        return new JdbcSettings(prefix, createsSchema, partitions, retention, truncate, poll, heartbeat, false, moves);
    }

    JdbcSettings withoutMoving() {
        return new JdbcSettings(
                prefix, createsSchema, partitions, retention, truncate, poll, heartbeat, deletes, false);
    }

    /**
     * Returns whether to empty log tables by TRUNCATE. This is the default only on PostgreSQL: on MySQL and MariaDB, a
     * TRUNCATE makes a running {@code mysqldump --single-transaction} fail.
     */
    boolean truncates(Dialect dialect) {
        return truncate.orElse(!dialect.isMySql());
    }

    private static String oneOf(String name, String value, String first, String second) {
        if (!value.equals(first) && !value.equals(second)) {
            throw new IllegalArgumentException(name + ": '" + value + "' (expected: " + first + " or " + second + ")");
        }
        return value;
    }

    private static int partitions(String value) {
        int number = value.matches("\\+?\\d{1,9}") ? Integer.parseInt(value) : 0;
        if (number < 1 || number > PARTITIONS_MAX) {
            throw new IllegalArgumentException("partitions: '" + value + "' (expected: 1 to " + PARTITIONS_MAX + ")");
        }
        return number;
    }

    private static Duration time(
            Map<String, String> settings, String name, String otherwise, Duration min, Duration max) {
        String value = settings.getOrDefault(name, otherwise);
        DurationText.parseStored(otherwise)
                .flatMap(usual -> DurationText.implausible(name, value, usual.toMillis()))
                .ifPresent(LoggerFactory.getLogger(JdbcSettings.class)::warn);
        return DurationText.parse(value, max)
                .filter(time -> time.compareTo(min) >= 0 && time.compareTo(max) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        name + ": '" + value + "' (expected: " + min.toMillis() + "ms to " + max.toSeconds()
                                + "s, such as 7d, 5s or 200ms" + DurationText.cause(value, max) + ")"));
    }
}
