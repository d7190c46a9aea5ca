package io.ternmq.jdbc.admin;

import io.ternmq.admin.Owed;
import io.ternmq.jdbc.consume.GroupPosition;
import io.ternmq.jdbc.consume.LiveMember;
import io.ternmq.jdbc.consume.StoredProgress;
import io.ternmq.jdbc.consume.SubscriptionRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.protocol.attribute.TopicRetention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the groups' progress from their last checkpoints, which are about a second old. Thread-safe. */
record GroupProgress(AdminSql sql, AdminParts parts, CatalogReader catalog, LogRows rows) {

    /**
     * A group's row for a partition.
     *
     * @param owner the process that consumes the partition; null if none is alive
     */
    record Claim(
            String group, String topic, int part, @Nullable String owner, long epoch, StoredProgress progress) {}

    /**
     * A group's lag on a partition.
     *
     * @param claim null if the group has never consumed the partition
     * @param waitingMs the age of the oldest unacknowledged message
     */
    record PartitionLag(LogRange range, @Nullable Claim claim, long waitingMs) {
        GroupPosition position() {
            return claim == null ? GroupPosition.START : claim.progress.position();
        }

        /** Returns the offset of the oldest unacknowledged message, or the end offset if there is none. */
        long oldest() {
            return Math.min(position().oldest(range.begin()), range.end());
        }

        long messages() {
            return position().lag(range.begin(), range.end());
        }

        long undelivered() {
            GroupPosition position = position();
            List<Long> readAhead = pending().stream()
                    .filter(each -> each.attempts() == 0 && each.untilMs() == 0)
                    .map(StoredProgress.Pending::offset)
                    .toList();
            return new GroupPosition(position.next(), readAhead, position.parked(), position.header())
                    .lag(range.begin(), range.end());
        }

        List<StoredProgress.Pending> pending() {
            return claim == null ? List.of() : claim.progress.pending();
        }
    }

    /** A group's lag on a topic. The group has consumed one of its partitions, or has retries in it. */
    record TopicLag(String group, TopicState state, List<PartitionLag> partitions) {
        String topic() {
            return state.name();
        }

        long messages() {
            return partitions.stream().mapToLong(PartitionLag::messages).sum();
        }

        long waitingMs() {
            return partitions.stream().mapToLong(PartitionLag::waitingMs).max().orElse(0);
        }

        private Owed owed(long topicBytes) {
            long unread =
                    partitions.stream().mapToLong(PartitionLag::undelivered).sum();
            long behind = partitions.stream()
                    .mapToLong(partition -> partition.range().end() - partition.oldest())
                    .max()
                    .orElse(0);
            double messageBytes = (double) topicBytes / Math.max(1, state.messages());
            TopicRetention retention = TopicRetention.of(state.attributes());
            return new Owed(
                    group,
                    topic(),
                    unread,
                    messages() - unread,
                    0,
                    0,
                    (long) (messageBytes * messages()),
                    waitingMs(),
                    retention.isDeclared() ? retention.usedPercent(waitingMs(), messageBytes * behind) : 0);
        }

        Stream<Claim> claims() {
            return partitions.stream().flatMap(lag -> Stream.ofNullable(lag.claim));
        }
    }

    /** Returns the lag of all groups. */
    List<TopicLag> all() {
        return read("1 = 1", List.of());
    }

    List<TopicLag> ofGroups(List<String> groups) {
        settleSubscriptions();
        return read(AdminSql.in("g.name", groups), groups);
    }

    List<TopicLag> ofTopics(List<String> topics) {
        settleSubscriptions();
        return read(AdminSql.in("t.name", topics), topics);
    }

    /** A plan must count the groups that were waiting for their topic to be created. */
    private void settleSubscriptions() {
        boolean _ = sql.call(connection -> {
            new SubscriptionRows(parts.dialect()).settle(connection);
            return true;
        });
    }

    /** Leaves out dead letters and the retries that are not due, because counting those reads all their rows. */
    List<Owed> owed(List<TopicLag> lags) {
        Map<String, TopicState> lagging = new HashMap<>();
        lags.stream().filter(lag -> lag.messages() > 0).forEach(lag -> lagging.put(lag.topic(), lag.state));
        Map<String, Long> bytes = rows.bytes(List.copyOf(lagging.values()));
        return lags.stream()
                .map(lag -> lag.owed(bytes.getOrDefault(lag.topic(), 0L)))
                .toList();
    }

    /** Returns the members in all processes, by group. */
    Map<String, List<LiveMember>> members() {
        return sql.await(parts.consumers().subscriptions()).stream().collect(Collectors.groupingBy(LiveMember::group));
    }

    private List<TopicLag> read(String condition, List<String> values) {
        sql.await(parts.consumers().checkpoint());
        List<Claim> claims = catalog.rows(
                "SELECT g.name, t.name, c.part, o.id, c.epoch, c.done, c.open FROM $progress c"
                        + " JOIN tern_grp g ON g.id = c.grp JOIN tern_part p ON p.id = c.part"
                        + " JOIN tern_topic t ON t.id = p.topic LEFT JOIN $present o ON o.id = c.owner AND o.until > $now"
                        + " WHERE " + condition + " ORDER BY g.name, t.name",
                row -> new Claim(
                        row.getString(1),
                        row.getString(2),
                        row.getInt(3),
                        row.getString(4),
                        row.getLong(5),
                        StoredProgress.of(row.getLong(6), row.getString(7))),
                values);
        Map<List<String>, Map<Integer, Claim>> pairs = new LinkedHashMap<>();
        claims.forEach(claim -> pairs.computeIfAbsent(List.of(claim.group, claim.topic), any -> new HashMap<>())
                .put(claim.part, claim));
        // A group is owed its retries before it has claimed their partition.
        catalog.rows(
                        "SELECT g.name, t.name FROM tern_grp g JOIN tern_topic t ON t.name = CONCAT('"
                                + JdbcNames.RETRY_PREFIX + "', g.name) WHERE " + condition,
                        row -> List.of(row.getString(1), row.getString(2)),
                        values)
                .forEach(pair -> pairs.putIfAbsent(pair, Map.of()));
        Map<String, TopicState> topics =
                catalog.topics(pairs.keySet().stream().map(List::getLast).collect(Collectors.toSet())).stream()
                        .collect(Collectors.toMap(TopicState::name, topic -> topic));
        List<TopicLag> lags = new ArrayList<>();
        pairs.forEach((pair, byPart) -> {
            TopicState topic = topics.get(pair.get(1));
            if (topic != null && (!byPart.isEmpty() || topic.messages() > 0)) {
                lags.add(new TopicLag(
                        pair.get(0),
                        topic,
                        topic.partitions().stream()
                                .map(range -> new PartitionLag(range, byPart.get(range.id()), 0))
                                .toList()));
            }
        });
        return withAges(lags);
    }

    private List<TopicLag> withAges(List<TopicLag> lags) {
        Function<PartitionLag, LogRows.Location> oldest = lag -> new LogRows.Location(lag.range, lag.oldest());
        Map<LogRows.Location, Long> times = rows.storedMs(lags.stream()
                .flatMap(lag -> lag.partitions.stream())
                .filter(lag -> lag.messages() > 0)
                .map(oldest)
                .toList());
        long nowMs = parts.clock().nowMs();
        return lags.stream()
                .map(topic -> new TopicLag(
                        topic.group,
                        topic.state,
                        topic.partitions.stream()
                                .map(lag -> new PartitionLag(
                                        lag.range,
                                        lag.claim,
                                        Math.max(0, nowMs - times.getOrDefault(oldest.apply(lag), nowMs))))
                                .toList()))
                .toList();
    }
}
