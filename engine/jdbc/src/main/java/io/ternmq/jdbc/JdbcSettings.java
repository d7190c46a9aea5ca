package io.ternmq.jdbc;

import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.admin.text.DurationText;
import io.ternmq.admin.text.SizeText;
import io.ternmq.jdbc.retention.RetentionRows;
import io.ternmq.jdbc.schema.SchemaNames;
import io.ternmq.jdbc.sql.Dialect;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The settings of a database queue, from {@link io.ternmq.TernMQBuilder#set}.
 *
 * @param prefix {@code prefix}: the table name prefix; {@code tern_} by default
 * @param createsSchema {@code schema}: {@code auto} (the default) creates missing tables, {@code check} only reports
 *     them
 * @param partitions {@code partitions}: for auto-created topics, 1 to 1,024; 8 by default
 * @param retention {@code retention.time}: the minimum retention, such as {@code 168h}, unless another one is stored
 * @param explicitRetention what to store: {@code retention.time} and {@code retention.overdue-size}, if they are given
 * @param truncate {@code retention.method}: whether old messages are removed by TRUNCATE; empty for the database's
 *     default
 * @param poll {@code poll}: the maximum interval between polls for new messages, such as {@code 200ms}
 * @param heartbeat {@code beat}: the heartbeat interval, 1 s to 5 s
 * @param temporaryGroups what to store: the settings of {@link TemporaryGroups} that are given
 * @param role decides this process's part in retention
 * @param moves whether this process moves due messages to the log; false only for an outbox, which relays them instead
 */
record JdbcSettings(
        String prefix,
        boolean createsSchema,
        int partitions,
        Duration retention,
        Map<String, Long> explicitRetention,
        Optional<Boolean> truncate,
        Duration poll,
        Duration heartbeat,
        Map<String, String> temporaryGroups,
        Role role,
        boolean moves) {

    enum Role {
        APPLICATION,
        /** Does not assume that the applications use the default retention time. */
        SERVER,
        /** Takes no part in retention. */
        TOOL
    }

    private static final Set<String> NAMES = new TreeSet<>(Set.of(
            "prefix",
            "schema",
            "partitions",
            "retention.time",
            "retention.overdue-size",
            "retention.method",
            "poll",
            "beat",
            TemporaryGroups.NAMES,
            TemporaryGroups.TIMEOUT));
    private static final int PARTITIONS_MAX = 1_024;
    private static final long OVERDUE_BYTES_MIN = 1_024;

    /** @throws IllegalArgumentException if a setting is unknown or invalid */
    static JdbcSettings of(Map<String, String> settings) {
        for (String name : settings.keySet()) {
            if (!NAMES.contains(name)) {
                throw new IllegalArgumentException("setting: '" + name + "' (expected: one of " + NAMES + ")");
            }
        }
        Duration retention = time(settings, RetentionRows.TIME, "168h", Duration.ofMinutes(1), Duration.ofDays(3_653));
        Map<String, Long> explicit = new HashMap<>();
        if (settings.containsKey(RetentionRows.TIME)) {
            explicit.put(RetentionRows.TIME, retention.toMillis());
        }
        String overdueSize = settings.get(RetentionRows.OVERDUE_SIZE);
        if (overdueSize != null) {
            explicit.put(RetentionRows.OVERDUE_SIZE, overdueBytes(overdueSize));
        }
        Map<String, String> temporaryGroups = new HashMap<>(settings);
        temporaryGroups.keySet().retainAll(Set.of(TemporaryGroups.NAMES, TemporaryGroups.TIMEOUT));
        var _ = TemporaryGroups.of(temporaryGroups);
        return new JdbcSettings(
                SchemaNames.checkedPrefix(settings.getOrDefault("prefix", "tern_")),
                oneOf("schema", settings.getOrDefault("schema", "auto"), "auto", "check")
                        .equals("auto"),
                partitions(settings.getOrDefault("partitions", "8")),
                retention,
                Map.copyOf(explicit),
                Optional.ofNullable(settings.get("retention.method"))
                        .map(method -> oneOf("retention.method", method, "delete", "truncate")
                                .equals("truncate")),
                time(settings, "poll", "200ms", Duration.ofMillis(5), Duration.ofMinutes(1)),
                time(settings, "beat", "5s", Duration.ofSeconds(1), Duration.ofSeconds(5)),
                Map.copyOf(temporaryGroups),
                Role.APPLICATION,
                true);
    }

    JdbcSettings as(Role newRole) {
        return new JdbcSettings(
                prefix,
                createsSchema,
                partitions,
                retention,
                explicitRetention,
                truncate,
                poll,
                heartbeat,
                temporaryGroups,
                newRole,
                moves);
    }

    JdbcSettings withoutMoving() {
        return new JdbcSettings(
                prefix,
                createsSchema,
                partitions,
                retention,
                explicitRetention,
                truncate,
                poll,
                heartbeat,
                temporaryGroups,
                role,
                false);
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

    private static long overdueBytes(String value) {
        return SizeText.parse(value)
                .filter(bytes -> bytes >= OVERDUE_BYTES_MIN)
                .orElseThrow(() -> new IllegalArgumentException(RetentionRows.OVERDUE_SIZE + ": '" + value
                        + "' (expected: a size of 1KiB or more, such as 50GiB" + SizeText.cause(value) + ")"));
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
        return DurationText.parse(value, max)
                .filter(time -> time.compareTo(min) >= 0 && time.compareTo(max) <= 0)
                .orElseThrow(() -> new IllegalArgumentException(
                        name + ": '" + value + "' (expected: " + min.toMillis() + "ms to " + max.toSeconds()
                                + "s, such as 7d, 5s or 200ms" + DurationText.cause(value, max) + ")"));
    }
}
