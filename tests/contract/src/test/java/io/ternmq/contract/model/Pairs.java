package io.ternmq.contract.model;

import static io.ternmq.contract.model.Row.BY_OFFSET;
import static io.ternmq.contract.model.Row.COMPACTED;
import static io.ternmq.contract.model.Row.COPY;
import static io.ternmq.contract.model.Row.DATABASE_FAILOVER;
import static io.ternmq.contract.model.Row.DEAD_LETTER_CHAIN;
import static io.ternmq.contract.model.Row.EXPIRING_LOGIN;
import static io.ternmq.contract.model.Row.FAIR;
import static io.ternmq.contract.model.Row.FILE;
import static io.ternmq.contract.model.Row.HTTP;
import static io.ternmq.contract.model.Row.JOINED;
import static io.ternmq.contract.model.Row.KAFKA;
import static io.ternmq.contract.model.Row.LANES;
import static io.ternmq.contract.model.Row.LATE_REQUEST;
import static io.ternmq.contract.model.Row.LOG_CALLS;
import static io.ternmq.contract.model.Row.LOST_RESPONSE;
import static io.ternmq.contract.model.Row.MARIADB;
import static io.ternmq.contract.model.Row.MEMORY;
import static io.ternmq.contract.model.Row.MIXED_VERSIONS;
import static io.ternmq.contract.model.Row.MQTT;
import static io.ternmq.contract.model.Row.MQTT_SESSION;
import static io.ternmq.contract.model.Row.NEW_LOGIN;
import static io.ternmq.contract.model.Row.ORDERED;
import static io.ternmq.contract.model.Row.OUTBOX;
import static io.ternmq.contract.model.Row.POSTGRESQL;
import static io.ternmq.contract.model.Row.RATE_LIMIT;
import static io.ternmq.contract.model.Row.RATE_QUOTA;
import static io.ternmq.contract.model.Row.RESTART;
import static io.ternmq.contract.model.Row.RESTORE;
import static io.ternmq.contract.model.Row.SECOND_TEAM;
import static io.ternmq.contract.model.Row.SERVER;
import static io.ternmq.contract.model.Row.SHARDED;
import static io.ternmq.contract.model.Row.SHORT_RETENTION;
import static io.ternmq.contract.model.Row.STORED_QUOTA;

import io.ternmq.contract.model.Row.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** Knows which rows can meet, and draws runs in which those meet that have not met yet. Not thread-safe. */
final class Pairs {

    /** Rows suppress each other, so a run with few of them finds more than a run with all. */
    private static final int ROWS_MIN = 5;

    private static final int ROWS_MAX = 14;

    private record Need(String reason, Set<Row> engines, Set<Row> rows) {}

    private record Conflict(String reason, Row row, Set<Row> others) {}

    private static final List<Need> NEEDS = List.of(
            new Need(
                    "only a server has other protocols, users and connections that a request can outlive",
                    Set.of(SERVER, SHARDED, OUTBOX),
                    Set.of(HTTP, KAFKA, MQTT, MQTT_SESSION, STORED_QUOTA, RATE_QUOTA, EXPIRING_LOGIN, LATE_REQUEST)),
            new Need(
                    "only a server's segments are shared by several teams",
                    Set.of(SERVER, SHARDED, OUTBOX),
                    Set.of(SHORT_RETENTION, Row.STOPPED_GROUP, Row.LOW_DISK)),
            new Need(
                    "an embedded queue has no connections, and no allocation of partitions",
                    Set.of(SERVER, SHARDED, OUTBOX, POSTGRESQL, MARIADB),
                    Set.of(LOST_RESPONSE, BY_OFFSET)),
            new Need(
                    "it needs a database",
                    Set.of(OUTBOX, POSTGRESQL, MARIADB),
                    Set.of(JOINED, DATABASE_FAILOVER, MIXED_VERSIONS)),
            new Need("it needs another shard", Set.of(SHARDED), Set.of(Row.SHARD_OUTAGE)),
            new Need("only an outbox keeps messages for a login", Set.of(OUTBOX), Set.of(NEW_LOGIN)),
            new Need("a database has no compaction", Set.of(MEMORY, FILE, SERVER, SHARDED, OUTBOX), Set.of(COMPACTED)),
            new Need(
                    "a queue in memory ends with its instance",
                    Set.of(FILE, SERVER, SHARDED, OUTBOX, POSTGRESQL, MARIADB),
                    Set.of(RESTART, COPY)),
            new Need(
                    "a database has its own backups, and a queue in memory cannot be opened from one",
                    Set.of(FILE, SERVER, SHARDED, OUTBOX),
                    Set.of(RESTORE)),
            new Need("only a server has a standby", Set.of(SERVER, SHARDED, OUTBOX), Set.of(Row.SITE_SWITCH)));

    private static final List<Conflict> CONFLICTS = List.of(
            new Conflict(
                    "a group that reads by offset has no fair keys or lanes, and its order ends at a rebalance",
                    BY_OFFSET,
                    Set.of(ORDERED, FAIR, LANES)),
            new Conflict(
                    "a restore would begin a second history in the standby's store", RESTORE, Set.of(Row.SITE_SWITCH)),
            new Conflict("an MQTT message has no key", MQTT, Set.of(COMPACTED)),
            new Conflict(
                    "an exact model cannot know when the server deletes a segment",
                    SHORT_RETENTION,
                    Set.of(LOG_CALLS, DEAD_LETTER_CHAIN)));

    private static final Map<Row, Row> IMPLIED = Map.of(
            RATE_LIMIT,
            FAIR,
            SHORT_RETENTION,
            SECOND_TEAM,
            NEW_LOGIN,
            JOINED,
            Row.STOPPED_GROUP,
            SHORT_RETENTION,
            Row.LOW_DISK,
            SHORT_RETENTION,
            Row.SHARD_OUTAGE,
            Row.ACCOUNT);

    private final Set<List<Row>> unmet = new HashSet<>();

    Pairs() {
        unmet.addAll(possible());
    }

    static List<List<Row>> possible() {
        return of(EnumSet.allOf(Row.class))
                .filter(pair -> obstacle(pair).isEmpty())
                .toList();
    }

    /** Returns each pair with its rows in the table's order. */
    static Stream<List<Row>> of(Set<Row> rows) {
        return rows.stream()
                .flatMap(first -> rows.stream()
                        .filter(second -> first.compareTo(second) < 0)
                        .map(second -> List.of(first, second)));
    }

    /** Returns why some rows cannot be in one run, or nothing if they can. */
    static Optional<String> obstacle(Iterable<Row> chosen) {
        Set<Row> rows = withImplied(chosen);
        Set<Row> engines = engines(rows);
        if (engines.size() > 1) {
            return Optional.of("a run has one engine");
        }
        if (engines.isEmpty()) {
            engines = engines(EnumSet.allOf(Row.class));
        }
        for (Need need : NEEDS) {
            if (!Collections.disjoint(need.rows, rows)) {
                engines.retainAll(need.engines);
                if (engines.isEmpty()) {
                    return Optional.of(need.reason);
                }
            }
        }
        return CONFLICTS.stream()
                .filter(conflict -> rows.contains(conflict.row) && !Collections.disjoint(conflict.others, rows))
                .map(Conflict::reason)
                .findFirst();
    }

    static Set<Row> withImplied(Iterable<Row> chosen) {
        Set<Row> rows = EnumSet.noneOf(Row.class);
        for (Row row : chosen) {
            Stream.iterate(row, Objects::nonNull, IMPLIED::get).forEach(rows::add);
        }
        return rows;
    }

    private static Set<Row> engines(Set<Row> rows) {
        Set<Row> engines = EnumSet.copyOf(rows);
        engines.removeIf(row -> row.kind != Kind.ENGINE);
        return engines;
    }

    /** Returns the rows of a run, whose pairs then count as drawn. After the last pair, it starts over. */
    Set<Row> draw(Random random) {
        if (unmet.isEmpty()) {
            unmet.addAll(possible());
        }
        List<List<Row>> open =
                of(EnumSet.allOf(Row.class)).filter(unmet::contains).toList();
        Set<Row> rows = withImplied(open.get(random.nextInt(open.size())));
        for (Kind needed : List.of(Kind.ENGINE, Kind.SEND)) {
            if (rows.stream().noneMatch(row -> row.kind == needed)) {
                addBest(rows, Stream.of(Row.values()).filter(row -> row.kind == needed), random);
            }
        }
        for (int missing = random.nextInt(ROWS_MIN, ROWS_MAX + 1) - rows.size(); missing > 0; missing--) {
            addBest(rows, Stream.of(Row.values()), random);
        }
        of(rows).forEach(unmet::remove);
        return rows;
    }

    private void addBest(Set<Row> rows, Stream<Row> candidates, Random random) {
        List<Set<Row>> choices = new ArrayList<>(candidates
                .filter(row -> !rows.contains(row))
                .map(row ->
                        withImplied(Stream.concat(rows.stream(), Stream.of(row)).toList()))
                .filter(more -> obstacle(more).isEmpty())
                .toList());
        Collections.shuffle(choices, random);
        choices.stream()
                .max(Comparator.comparingLong(
                        more -> of(more).filter(unmet::contains).count()))
                .ifPresent(rows::addAll);
    }

    /** Makes the pairs of a row count as not drawn, because the row had no effect in its run. */
    void repeat(Row idle, Set<Row> rows) {
        of(rows).filter(pair -> pair.contains(idle)).forEach(unmet::add);
    }
}
