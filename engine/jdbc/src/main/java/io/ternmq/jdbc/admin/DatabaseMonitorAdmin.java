package io.ternmq.jdbc.admin;

import io.ternmq.TernMQException;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AlertMetric;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Reading;
import io.ternmq.admin.StorageUse;
import io.ternmq.admin.TopicAdmin.Purpose;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.common.FairKeySeries;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.MetricFamilies;
import io.ternmq.admin.common.QueueSeries;
import io.ternmq.admin.problem.AttentionView;
import io.ternmq.admin.problem.GroupRules;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemList;
import io.ternmq.admin.problem.ServiceRules;
import io.ternmq.jdbc.admin.GroupProgress.TopicLag;
import io.ternmq.jdbc.consume.LiveMember;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.DiscardRows;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Health, statistics and metrics of a queue in a database. They cover all processes that use its tables. */
final class DatabaseMonitorAdmin implements MonitorAdmin {
    private static final Reading.State HEALTHY = new Reading.State(0, "");
    private static final Set<AlertMetric> LAGS =
            Set.of(AlertMetric.LAG_MESSAGES, AlertMetric.LAG_SECONDS, AlertMetric.NO_CONSUMER, AlertMetric.EXPIRING);

    private final AdminContext context;
    private final AdminAreas admin;
    private final String process = Long.toHexString(ThreadLocalRandom.current().nextLong());

    DatabaseMonitorAdmin(AdminContext context, AdminAreas admin) {
        this.context = context;
        this.admin = admin;
    }

    @Override
    public Health health() {
        try {
            return context.await(context.parts().health().get());
        } catch (TernMQException silent) {
            return HealthRules.unavailable(
                    String.valueOf(silent.getMessage()),
                    context.parts().engine().clock().millis());
        }
    }

    @Override
    public List<HealthProblem> problems() {
        Health health = health();
        if (health.status() == Status.DOWN) {
            return health.problems();
        }
        ProblemList problems = context.parts().problems();
        problems.report(
                "sample",
                Merges.concat(
                        Merges.concat(
                                GroupRules.check(lagsByGroup(), admin),
                                GroupRules.fairKeysIgnored(fairGroupsReadByOffset())),
                        ServiceRules.schedules(admin.schedules().list())));
        return HealthRules.merge(problems.current());
    }

    @Override
    public List<HealthProblem> problemsOf(List<String> groups) {
        return GroupRules.check(lagsByGroup(), admin, Set.copyOf(groups)::contains).stream()
                .map(problem -> problem.withSince(Instant.ofEpochMilli(context.nowMs())))
                .toList();
    }

    /** Maps each fair group that has consumers by offset to a topic that they read. */
    private Map<String, String> fairGroupsReadByOffset() {
        Map<String, String> topics = new TreeMap<>();
        context.progress()
                .members()
                .forEach((group, members) -> members.stream()
                        .filter(LiveMember::isByOffset)
                        .flatMap(member -> member.filters().keySet().stream())
                        .sorted()
                        .findFirst()
                        .ifPresent(topic -> topics.put(group, topic)));
        topics.keySet()
                .removeIf(name -> context.catalog()
                        .findGroup(name)
                        .filter(group -> group.attributes().containsKey(FairPolicy.HEADER))
                        .isEmpty());
        return topics;
    }

    @Override
    public List<Attention> attention() {
        return AttentionView.of(problems());
    }

    private Map<String, Reading.GroupLag> lagsByGroup() {
        Map<String, List<LiveMember>> members = context.progress().members();
        return context.progress().owed(context.progress().all()).stream()
                .filter(owed -> owed.lag() > 0)
                .collect(Collectors.toMap(
                        Owed::group,
                        owed -> new Reading.GroupLag(
                                owed.lag(),
                                owed.ageMs(),
                                owed.topic(),
                                members.getOrDefault(owed.group(), List.of()).size(),
                                owed.retentionPercent(),
                                owed.topic()),
                        Reading.GroupLag::merge));
    }

    /** The sizes of tables are the database's own statistics, which MySQL refreshes only from time to time. */
    @Override
    public StorageUse storage() {
        List<StorageUse.TopicBytes> topics = context
                .rows()
                .bytes(context.catalog().topics())
                .entrySet()
                .stream()
                .map(each ->
                        new StorageUse.TopicBytes(each.getKey(), TopicState.purpose(each.getKey()), each.getValue()))
                .toList();
        String select = context.parts().dialect().isMySql()
                ? "SELECT table_name, data_length, index_length FROM information_schema.tables"
                        + " WHERE table_schema = DATABASE() AND table_name IN ("
                : "SELECT relname, pg_table_size(oid), pg_indexes_size(oid) FROM pg_class"
                        + " WHERE pg_table_is_visible(oid) AND relname IN (";
        String tables = IntStream.range(0, Dialect.LOG_TABLES)
                .mapToObj(number -> "'tern_log_" + number + "', ")
                .collect(Collectors.joining("", "", "'tern_waiting')"));
        record Table(String name, long dataBytes, long indexBytes) {}
        List<Table> sizes = context.sql()
                .list(select + tables, row -> new Table(row.getString(1), row.getLong(2), row.getLong(3)), List.of());
        return StorageUse.of(
                topics,
                sizes.stream()
                        .filter(table -> table.name().endsWith("waiting"))
                        .mapToLong(Table::dataBytes)
                        .sum(),
                sizes.stream().mapToLong(Table::dataBytes).sum(),
                sizes.stream().mapToLong(Table::indexBytes).sum());
    }

    /** The totals are counted from the creation of each topic. */
    @Override
    public Stats stats() {
        List<TopicLag> lags = context.progress().all();
        List<TopicState> all = context.catalog().topics();
        List<TopicState> topics = only(all, Purpose.NORMAL);
        return new Stats(
                topics.stream().mapToLong(TopicState::total).sum(),
                lags.stream().mapToLong(DatabaseMonitorAdmin::given).sum(),
                (double) sum(context.rates().sent(topics, TrafficRates.MINUTE)) / TrafficRates.MINUTE.toSeconds(),
                context.rates().givenPerSecond(lags),
                topics.size(),
                context.catalog().groups().size(),
                lags.stream().mapToLong(TopicLag::messages).sum(),
                lags.stream().mapToLong(TopicLag::waitingMs).max().orElse(0) / 1_000,
                sum(deadLetters(all, TopicState::messages)),
                sum(admin.timers().counts()),
                DatabaseTransactionAdmin.count(context),
                sum(context.rows().bytes(all)));
    }

    private static List<TopicState> only(List<TopicState> topics, Purpose purpose) {
        return topics.stream().filter(topic -> topic.is(purpose)).toList();
    }

    private static long given(TopicLag lag) {
        return lag.claims().mapToLong(claim -> claim.progress().next()).sum();
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Long> deadLetters(List<TopicState> topics, Function<TopicState, Long> count) {
        return only(topics, Purpose.DEAD_LETTERS).stream()
                .collect(Collectors.toMap(topic -> DatabaseDeadLetterAdmin.group(topic.name()), count));
    }

    @Override
    public List<Point> history(HistoryMetric metric, String topic, String group, Duration span) {
        throw Rejections.unsupported("history");
    }

    @Override
    public List<MetricsSnapshot> metrics() {
        List<TopicLag> lags = context.progress().all();
        List<TopicState> all = context.catalog().topics();
        List<TopicState> topics = only(all, Purpose.NORMAL);
        MetricFamilies metrics = new MetricFamilies();
        metrics.counter("rocketmq_messages_in", "Messages sent by producers");
        topics.forEach(topic ->
                metrics.value(topic.total(), "topic", topic.name(), "message_type", "normal", "is_system", "false"));
        metrics.counter("rocketmq_messages_out", "Messages delivered to consumers");
        List<Owed> owed = context.progress().owed(lags);
        Predicate<String> isSystem = topic -> TopicState.purpose(topic) == Purpose.SYSTEM;
        for (int i = 0; i < Math.min(lags.size(), QueueSeries.PAIRS_MAX); i++) {
            metrics.value(given(lags.get(i)), QueueSeries.labels(owed.get(i), isSystem));
        }
        QueueSeries.lags(metrics, owed, isSystem);
        Map<String, Long> groupLags = owed.stream().collect(Collectors.toMap(Owed::group, Owed::lag, Long::sum));
        FairKeySeries.add(metrics, admin.groups(), admin.offsets(), group -> groupLags.getOrDefault(group, 0L));
        QueueSeries.beginExpired(metrics);
        var expired = context.sql().call(context.parts().expiry().expired()::read);
        expired.forEach(count -> QueueSeries.expired(metrics, count.group(), count.topic(), count.messages()));
        Map<DiscardReason, Long> discarded =
                context.sql().call(new DiscardRows(context.parts().dialect())::read);
        expired.forEach(count -> discarded.merge(DiscardReason.RETENTION, count.messages(), Long::sum));
        QueueSeries.discarded(metrics, discarded);
        metrics.gauge("rocketmq_consumer_connections", "Connected consumers");
        context.progress()
                .members()
                .forEach((group, members) ->
                        metrics.value(members.size(), "consumer_group", group, "protocol_type", "jdbc"));
        QueueSeries.waiting(
                metrics,
                admin.timers().counts(),
                DatabaseTransactionAdmin.count(context),
                deadLetters(all, TopicState::messages),
                deadLetters(all, TopicState::total));
        QueueSeries.catalog(metrics, topics.size(), context.catalog().groups().size());
        metrics.gauge("rocketmq_storage_size_bytes", "Estimated size of the messages")
                .value(sum(context.rows().bytes(all)), "storage_type", "database");
        Health health = health();
        metrics.gauge("ternmq_writable", "1 while messages can be written")
                .value(health.status() == Status.DOWN ? 0 : 1);
        return List.of(new MetricsSnapshot(
                JdbcTopics.BROKER,
                process,
                Merges.concat(metrics.list(), HealthRules.metrics(health.problems())),
                List.of()));
    }

    /** The database's disk usage is not available. A database that is down is reported under the corruption metric. */
    @Override
    public Reading reading(Set<AlertMetric> metrics) {
        Health health = health();
        if (health.status() == Status.DOWN) {
            var down = new Reading.State(Long.MAX_VALUE, String.join("; ", health.reasons()));
            return new Reading(JdbcTopics.BROKER, null, Map.of(), Map.of(), HEALTHY, down);
        }
        List<TopicState> letters = context.catalog().deadLetterTopics();
        return new Reading(
                JdbcTopics.BROKER,
                Collections.disjoint(metrics, LAGS) ? Map.of() : lagsByGroup(),
                deadLetters(letters, TopicState::total),
                metrics.contains(AlertMetric.RATE_DROP) ? sent() : Map.of(),
                HEALTHY,
                HEALTHY,
                metrics.contains(AlertMetric.DEAD_LETTERS) ? recentDeadLetters(letters) : null);
    }

    private Map<String, Long> recentDeadLetters(List<TopicState> topics) {
        Map<Integer, Long> firsts = context.rows()
                .offsetsAt(
                        topics.stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList(),
                        context.nowMs() - Reading.DEAD_LETTER_WINDOW_MS);
        return deadLetters(
                topics,
                topic -> topic.partitions().stream()
                        .mapToLong(range -> range.end() - firsts.getOrDefault(range.id(), range.end()))
                        .sum());
    }

    private Map<String, Reading.Sent> sent() {
        List<TopicState> topics = only(context.catalog().topics(), Purpose.NORMAL);
        Map<String, Long> minute = context.rates().sent(topics, TrafficRates.MINUTE);
        Map<String, Long> hour = context.rates().sent(topics, TrafficRates.HOUR);
        Map<String, Reading.Sent> sent = new HashMap<>();
        context.rates()
                .sent(topics, Duration.ofDays(1))
                .forEach((topic, day) -> sent.put(
                        topic, new Reading.Sent(minute.getOrDefault(topic, 0L), hour.getOrDefault(topic, 0L), day)));
        return sent;
    }
}
