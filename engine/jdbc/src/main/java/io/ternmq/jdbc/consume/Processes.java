package io.ternmq.jdbc.consume;

import io.ternmq.InvalidRequestException;
import io.ternmq.admin.ConsumerReport;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.engine.MemberOptions;
import io.ternmq.jdbc.sql.DatabaseClock;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.topic.GroupUseRows;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.protocol.receive.Ordering;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the live processes through their heartbeat rows. Runs on the thread that holds the connection, except for the
 * methods that only read the cached list of processes.
 */
final class Processes {

    /** How a member takes part. It is stored as a topic's first filter: {@code STATUS@JOINED_MS@ORDERED}. */
    enum Status {
        ACTIVE,
        PAUSED
    }

    private final Dialect dialect;
    private final DatabaseClock clock;
    private final String id;
    private final Duration lease;
    private volatile List<Row> alive = List.of();

    /** The member list last written to this process's row; confined to the thread that holds the connection. */
    private @Nullable String registered;

    /** By group with a member here: when its use must be stored again. Confined to that thread too. */
    private Map<String, Long> useDueMs = Map.of();

    /**
     * A group member as stored in a process row.
     *
     * @param topics its subscriptions, with each filter as {@link FilterText}
     * @param lane the canary lane; empty for a regular consumer
     * @param joinedMs by the database clock
     * @param settings stored as a further filter of the first topic, before its {@link Status}, which 0.5 skips
     */
    record Registration(
            String group,
            MemberOptions.Mode mode,
            String name,
            Map<String, String> topics,
            String lane,
            Ordering ordering,
            Status status,
            long joinedMs,
            Map<String, String> settings) {

        static Registration of(MemberOptions options, String name, long nowMs) {
            Map<String, String> filters = new HashMap<>();
            options.topics().forEach((topic, filter) -> filters.put(topic, FilterText.of(filter)));
            String lane =
                    options.mode() == MemberOptions.Mode.LEASED ? options.lane().orElse("") : "";
            return new Registration(
                    options.group(),
                    options.mode(),
                    name,
                    filters,
                    lane,
                    options.ordering(),
                    Status.ACTIVE,
                    nowMs,
                    options.settings());
        }

        Registration with(Status newStatus) {
            return new Registration(group, mode, name, topics, lane, ordering, newStatus, joinedMs, settings);
        }

        private static List<Registration> parseAll(String text) {
            return text.lines()
                    .filter(line -> !line.isBlank())
                    .map(Registration::parse)
                    .toList();
        }

        private static Registration parse(String line) {
            String[] words = line.split(" ", 4);
            Map<String, String> topics = new TreeMap<>();
            String[] details = {Status.ACTIVE.name(), "0", "false"};
            Map<String, String> settings = new TreeMap<>();
            for (String topic : words[3].split(",", -1)) {
                int equals = topic.indexOf('=');
                String first = topics.put(
                        topic.substring(0, equals),
                        URLDecoder.decode(topic.substring(equals + 1), StandardCharsets.UTF_8));
                if (first != null && first.startsWith(ConsumerReport.OWN)) {
                    first.lines().map(each -> each.split("=", 2)).forEach(pair -> settings.put(pair[0], pair[1]));
                } else if (first != null) {
                    details = first.split("@", -1);
                }
            }
            String[] group = words[0].split("@", -1);
            String lane = group.length > 1 ? URLDecoder.decode(group[1], StandardCharsets.UTF_8) : "";
            Ordering weaker = details.length > 3 ? Ordering.NONE : Ordering.KEYS;
            return new Registration(
                    group[0],
                    MemberOptions.Mode.valueOf(words[1]),
                    words[2],
                    topics,
                    lane,
                    group.length > 2 || Boolean.parseBoolean(details[2]) ? Ordering.ALL : weaker,
                    Status.valueOf(details[0]),
                    Long.parseLong(details[1]),
                    settings);
        }

        /** Encodes this registration. A canary lane is written as {@code group@lane}. */
        private String text() {
            boolean ordered = ordering == Ordering.ALL;
            String details = status + "@" + joinedMs + '@' + ordered + (ordering == Ordering.NONE ? "@unordered" : "");
            return group
                    + (lane.isEmpty() ? "" : '@' + URLEncoder.encode(lane, StandardCharsets.UTF_8))
                    + (ordered && !lane.isEmpty() ? "@ordered" : "")
                    + ' '
                    + mode
                    + ' '
                    + name
                    + ' '
                    + topics.keySet().stream()
                            .sorted()
                            .limit(1)
                            .map(topic -> settingsText(topic) + topic + '=' + details + ',')
                            .collect(Collectors.joining())
                    + new TreeMap<>(topics)
                            .entrySet().stream()
                                    .map(each -> each.getKey()
                                            + '='
                                            + URLEncoder.encode(each.getValue(), StandardCharsets.UTF_8))
                                    .collect(Collectors.joining(","));
        }

        private String settingsText(String topic) {
            String lines = new TreeMap<>(settings)
                    .entrySet().stream()
                            .map(each -> each.getKey() + '=' + each.getValue())
                            .collect(Collectors.joining("\n"));
            return lines.isEmpty() ? "" : topic + '=' + URLEncoder.encode(lines, StandardCharsets.UTF_8) + ',';
        }

        String filter(String topic) {
            return topics.getOrDefault(topic, "");
        }

        private boolean isActive(String wantedGroup, String topic) {
            return isRegular(wantedGroup, topic) && status != Status.PAUSED;
        }

        private boolean isRegular(String wantedGroup, String topic) {
            return shares(wantedGroup, topic) && lane.isEmpty();
        }

        private boolean shares(String wantedGroup, String topic) {
            return group.equals(wantedGroup) && mode == MemberOptions.Mode.LEASED && topics.containsKey(topic);
        }

        /**
         * Rejects two members whose filters differ, unless they are in different canary lanes or only one is in a lane.
         * Only regular members in different processes can leave messages to each other.
         *
         * @throws InvalidRequestException if the filters differ
         */
        void requireSameFilters(Registration other) {
            topics.forEach((topic, filter) -> {
                String theirs = other.topics.getOrDefault(topic, filter);
                if (shares(group, topic)
                        && other.shares(group, topic)
                        && lane.equals(other.lane)
                        && !theirs.equals(filter)) {
                    throw new InvalidRequestException(
                            "filter of topic '" + topic + "' in group '" + group + "': " + filter
                                    + " (expected: " + theirs
                                    + ", as its other consumers; use a group for each filter, or one consumer that takes both)");
                }
            });
        }
    }

    private record Row(String id, List<Registration> members, long untilMs) {}

    /**
     * @param id a unique id of this process; never reused
     * @param lease how long it counts as alive after a heartbeat
     */
    Processes(Dialect dialect, DatabaseClock clock, String id, Duration lease) {
        this.dialect = dialect;
        this.clock = clock;
        this.id = id;
        this.lease = lease;
    }

    String id() {
        return id;
    }

    void heartbeat(Connection connection, List<Registration> members) throws SQLException {
        storeUse(connection, members);
        String text = String.join("\n", members.stream().map(Registration::text).toList());
        if (!text.equals(registered) || !dialect.heartbeat(connection, id, lease.toMillis())) {
            register(connection, text);
            registered = text;
        }
        refresh(connection);
        List<Registration> expected = Registration.parseAll(text);
        if (alive.stream().anyMatch(row -> row.id().equals(id) && !row.members().equals(expected))) {
            // a failover has lost the last change of the members
            register(connection, text);
            refresh(connection);
        }
    }

    private void storeUse(Connection connection, List<Registration> members) throws SQLException {
        Map<String, Long> next = new HashMap<>();
        for (Registration member : members) {
            long nowMs = clock.nowMs();
            long dueMs = next.getOrDefault(member.group(), useDueMs.getOrDefault(member.group(), Long.MIN_VALUE));
            next.put(
                    member.group(),
                    nowMs < dueMs ? dueMs : new GroupUseRows(dialect).extend(connection, member.group(), nowMs));
        }
        useDueMs = next;
    }

    private void register(Connection connection, String text) throws SQLException {
        if (dialect.update(connection, "UPDATE tern_process SET members = ? WHERE id = ?", text, id) == 0) {
            String insert = "INSERT INTO tern_process (id, until, members) VALUES (?, $now + ?, ?)";
            dialect.insertIfAbsent(connection, insert, id, lease.toMillis(), text);
        }
        dialect.heartbeat(connection, id, lease.toMillis());
    }

    void refresh(Connection connection) throws SQLException {
        alive = read(connection, clock.sampler());
    }

    /** Like {@link #refresh}, but takes no clock sample, which would count as a heartbeat. */
    void refreshWithoutClock(Connection connection) throws SQLException {
        alive = read(connection, nowMs -> {});
    }

    /** @param onTime receives the database's time */
    private List<Row> read(Connection connection, LongConsumer onTime) throws SQLException {
        record Stored(String id, String members, long untilMs, long nowMs) {}
        List<Stored> all = dialect.query(
                connection,
                "SELECT id, members, until, $now FROM $present ORDER BY id",
                row -> new Stored(row.getString(1), row.getString(2), row.getLong(3), row.getLong(4)));
        if (!all.isEmpty()) {
            onTime.accept(all.get(all.size() - 1).nowMs());
        }
        return all.stream()
                .filter(each -> each.untilMs() > each.nowMs())
                .map(each -> new Row(each.id(), Registration.parseAll(each.members()), each.untilMs()))
                .toList();
    }

    /**
     * Reads the canary lanes that have a live consumer of a topic. Maps each lane to its ordering.
     */
    Map<String, Ordering> openLanes(Connection connection, String group, String topic) throws SQLException {
        // ignore the database time, because recording a clock sample would count as a heartbeat
        return lanes(read(connection, nowMs -> {}), group, topic);
    }

    /** Reads the groups that have a member. */
    Set<String> groups(Connection connection) throws SQLException {
        return read(connection, nowMs -> {}).stream()
                .flatMap(row -> row.members().stream())
                .map(Registration::group)
                .collect(Collectors.toSet());
    }

    /** Reads when the lease ends of each other live process that has a member of the group. */
    Map<String, Long> otherHeartbeats(Connection connection, @Nullable String group) throws SQLException {
        return read(connection, nowMs -> {}).stream()
                .filter(row -> !row.id().equals(id)
                        && (group == null
                                || row.members().stream()
                                        .anyMatch(each -> each.group().equals(group))))
                .collect(Collectors.toMap(Row::id, Row::untilMs));
    }

    /** Returns whether a canary lane had a live consumer at the last refresh. */
    boolean hasOpenLanes(String group, String topic) {
        return !lanes(alive, group, topic).isEmpty();
    }

    private static Map<String, Ordering> lanes(List<Row> rows, String group, String topic) {
        return rows.stream()
                .flatMap(row -> row.members().stream())
                .filter(each -> each.shares(group, topic) && !each.lane().isEmpty())
                .collect(Collectors.toMap(Registration::lane, Registration::ordering, Ordering::stronger));
    }

    /** Describes each case in which a group has more consuming processes than the topic has partitions. */
    List<HealthProblem> surplus(Connection connection) throws SQLException {
        Map<String, Map<String, Set<String>>> consuming = new TreeMap<>();
        for (Row row : read(connection, nowMs -> {})) {
            row.members().stream()
                    .filter(each -> each.mode() != MemberOptions.Mode.BROADCAST
                            && each.lane().isEmpty())
                    .forEach(each -> each.topics()
                            .keySet()
                            .forEach(topic -> consuming
                                    .computeIfAbsent(topic, any -> new TreeMap<>())
                                    .computeIfAbsent(each.group(), any -> new HashSet<>())
                                    .add(row.id())));
        }
        // retry and dead-letter topics always have one partition
        consuming
                .entrySet()
                .removeIf(topic -> JdbcNames.isOfGroup(topic.getKey())
                        || topic.getValue().values().stream().allMatch(ids -> ids.size() == 1));
        List<HealthProblem> problems = new ArrayList<>();
        String select = "SELECT partitions FROM tern_topic WHERE name = ?";
        for (Map.Entry<String, Map<String, Set<String>>> topic : consuming.entrySet()) {
            for (int partitions : dialect.query(connection, select, row -> row.getInt(1), topic.getKey())) {
                topic.getValue().forEach((group, ids) -> {
                    if (ids.size() > partitions) {
                        problems.add(ProblemKind.IDLE_PROCESSES.at(
                                group + " on " + topic.getKey(),
                                "idle consumers: " + ids.size() + " processes of group '" + group + "' consume topic '"
                                        + topic.getKey() + "' (expected: at most " + partitions
                                        + ", its number of partitions; add partitions)"));
                    }
                });
            }
        }
        return problems;
    }

    void leave(Connection connection) throws SQLException {
        dialect.update(connection, "DELETE FROM tern_process WHERE id = ?", id);
    }

    /**
     * Returns the processes that share a topic's partitions for a group, in the same order in every process. These are
     * the processes that have regular members, and paused ones only if all are. If there are none, the processes with
     * canary lane members are returned.
     *
     * <p>Of different filters, only {@linkplain FilterLanes#owning one} gets partitions.
     */
    List<String> sharing(String group, String topic) {
        String owning = filterLanes(group, topic).owning();
        return Stream.<Predicate<Registration>>of(
                        each -> each.isActive(group, topic) && owning.equals(each.filter(topic)),
                        each -> each.isRegular(group, topic),
                        each -> each.shares(group, topic))
                .map(this::having)
                .filter(ids -> !ids.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /**
     * Divides a topic among the filters that no other covers. That of the oldest member owns the partitions, so they
     * stay with the old version until a rolling deployment ends.
     */
    FilterLanes filterLanes(String group, String topic) {
        Map<String, Ordering> widest = new LinkedHashMap<>();
        alive.stream()
                .flatMap(row -> row.members().stream())
                .filter(each -> each.isActive(group, topic))
                .sorted(Comparator.comparingLong(Registration::joinedMs))
                .forEach(each -> widest.merge(each.filter(topic), each.ordering(), Ordering::stronger));
        List<String> all = List.copyOf(widest.keySet());
        widest.keySet()
                .removeIf(filter -> all.stream()
                        .anyMatch(other -> FilterText.covers(other, filter) && !FilterText.covers(filter, other)));
        if (widest.isEmpty()) {
            return FilterLanes.NONE;
        }
        String owning = widest.keySet().iterator().next();
        widest.remove(owning);
        return new FilterLanes(owning, widest);
    }

    /** Reads the different filters of a topic's regular members in the other processes. */
    List<String> otherFilters(Connection connection, String group, String topic) throws SQLException {
        return otherFilters(read(connection, nowMs -> {}), group, topic);
    }

    /** Like {@link #otherFilters(Connection, String, String)}, as of the last refresh. */
    List<String> otherFilters(String group, String topic) {
        return otherFilters(alive, group, topic);
    }

    private List<String> otherFilters(List<Row> rows, String group, String topic) {
        return rows.stream()
                .filter(row -> !row.id().equals(id))
                .flatMap(row -> row.members().stream())
                .filter(each -> each.isRegular(group, topic))
                .map(each -> each.filter(topic))
                .distinct()
                .sorted()
                .toList();
    }

    /** Returns whether a process had a member that leases the topic's messages for the group at the last refresh. */
    boolean consumes(String process, String group, String topic) {
        return having(each -> each.shares(group, topic)).contains(process);
    }

    private List<String> having(Predicate<Registration> member) {
        return alive.stream()
                .filter(row -> row.members().stream().anyMatch(member))
                .map(Row::id)
                .toList();
    }

    void requireSameFilters(Registration member) {
        others().filter(other -> !other.lane().isEmpty()).forEach(member::requireSameFilters);
    }

    Set<String> othersIn(String group) {
        return others().filter(each -> each.group().equals(group))
                .map(Registration::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Stream<Registration> others() {
        return alive.stream().filter(row -> !row.id().equals(id)).flatMap(row -> row.members().stream());
    }

    List<LiveMember> subscriptions() {
        return alive.stream()
                .flatMap(row -> row.members().stream())
                .map(each -> new LiveMember(
                        each.group(),
                        each.lane(),
                        each.name(),
                        each.topics(),
                        each.mode() != MemberOptions.Mode.LEASED,
                        each.settings()))
                .toList();
    }

    boolean isAlive(String process) {
        return alive.stream().anyMatch(row -> row.id().equals(process));
    }
}
