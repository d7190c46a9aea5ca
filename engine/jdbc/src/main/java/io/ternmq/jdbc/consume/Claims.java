package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.engine.MemberTerms;
import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.read.LogReader;
import io.ternmq.jdbc.sql.ClaimNote;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.Part;
import io.ternmq.jdbc.topic.Topics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns partitions to this process for its groups. Every process computes the same shares, claims free partitions up
 * to its share, and revokes any above it. Non-private methods are thread-safe; private ones run on the session thread.
 */
public final class Claims {

    private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

    /** A process below its share retries after this delay, by when another process will have released partitions. */
    private static final Duration HUNGRY = Duration.ofSeconds(1);

    /** How long handlers may keep working on the messages of a revoked partition. */
    private static final long GIVING_MS_MAX = 5_000;

    private static final Duration GIVING_LOOK = Duration.ofMillis(50);
    private static final int NOTES_MAX = 256;
    /** Bounds the shutdown time while the database is unreachable. */
    private static final long LEAVING_SECONDS_MAX = 5;

    private final Session session;
    private final Dialect dialect;
    private final Topics topics;
    private final LogReader log;
    private final Processes processes;
    private final ClaimRows rows;
    private final GroupTopic.Parts parts;
    private final Duration beatEvery;
    private final Map<String, GroupTopic> consumed = new ConcurrentHashMap<>();
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final Map<String, Long> givingSinceMs = new HashMap<>();
    private final NotePace pace = new NotePace();
    private final AtomicBoolean isNoting = new AtomicBoolean();
    private volatile boolean closed;

    private record Member(Processes.Joined joined, Runnable events) {}

    /**
     * @param session has a dedicated connection
     * @param made creates the context shared by consumers, given a callback that requests a checkpoint
     */
    Claims(
            Session session,
            Dialect dialect,
            Topics topics,
            LogReader log,
            Processes processes,
            Duration beatEvery,
            Function<Runnable, GroupTopic.Parts> made) {
        this.session = session;
        this.dialect = dialect;
        this.topics = topics;
        this.log = log;
        this.processes = processes;
        this.rows = new ClaimRows(dialect);
        this.beatEvery = beatEvery;
        this.parts = made.apply(this::noteSoon);
    }

    /** Starts the periodic heartbeat and checkpoint. */
    void start() {
        parts.time().later(beatEvery, this::beatAgain);
        parts.time().later(pace.pause(), this::noteAgain);
    }

    private void beatAgain() {
        if (!closed) {
            CompletableFuture<Boolean> unused = beat().exceptionally(failure -> {
                LOG.warn("Failed to write the heartbeat to the database, retrying: {}", failure.toString());
                return false;
            });
            parts.time().later(beatEvery, this::beatAgain);
        }
    }

    private void noteAgain() {
        if (!closed) {
            noteSoon();
            parts.time().later(pace.pause(), this::noteAgain);
        }
    }

    private static String key(String group, String topic) {
        return group + ' ' + topic;
    }

    /**
     * Adds a member to a group.
     *
     * @param of the member's filter for each topic
     * @return its state by topic, once partitions are claimed
     * @throws io.ternmq.InvalidRequestException if another local member has a different filter; for a member in
     *     another process, the future fails with this exception
     */
    CompletableFuture<Map<String, GroupTopic>> join(
            Group group, MemberTerms.Mode mode, String name, Map<String, Filter> of, Runnable events) {
        Map<String, String> filters = new HashMap<>();
        of.forEach((topic, filter) -> filters.put(topic, FilterText.of(filter)));
        Processes.Joined member = new Processes.Joined(group.name(), mode, name, filters);
        return session.ask("listing the members of group '" + group.name() + "'", connection -> {
                    processes.look(connection);
                    return requireSameFilters(member);
                })
                .thenCompose(same -> join(group, member, of, events));
    }

    private boolean requireSameFilters(Processes.Joined member) {
        if (member.mode() == MemberTerms.Mode.LEASED) {
            processes.requireSameFilters(member);
        }
        return true;
    }

    private CompletableFuture<Map<String, GroupTopic>> join(
            Group group, Processes.Joined member, Map<String, Filter> of, Runnable events) {
        Map<String, GroupTopic> mine = new HashMap<>();
        synchronized (consumed) {
            if (member.mode() == MemberTerms.Mode.LEASED) {
                of.forEach((topic, filter) -> {
                    GroupTopic known = consumed.get(key(group.name(), topic));
                    GroupTopic each = known == null ? new GroupTopic(group, topic, filter, parts) : known;
                    each.requireSameFilter(filter);
                    mine.put(topic, each);
                });
            }
            members.put(member.name(), new Member(member, events));
            mine.forEach((topic, each) -> {
                consumed.put(key(group.name(), topic), each);
                each.joined();
            });
        }
        return beat().thenApply(beaten -> {
            try {
                requireSameFilters(member); // two members that join concurrently see each other here, and both are rejected
            } catch (InvalidRequestException refused) {
                leave(member.name(), mine);
                throw refused;
            }
            tellOthers(member.name());
            return mine;
        });
    }

    /** Removes a member. Its in-flight messages stay invisible until their leases expire. */
    void leave(String name, Map<String, GroupTopic> of) {
        members.remove(name);
        List<GroupTopic> over = new ArrayList<>();
        synchronized (consumed) {
            for (GroupTopic each : of.values()) {
                if (each.left()) {
                    consumed.remove(key(each.group().name(), each.topic()));
                    over.add(each);
                }
            }
        }
        CompletableFuture<Boolean> unused = session.ask("leaving a group", connection -> {
                    for (GroupTopic each : over) {
                        releaseAll(connection, each);
                    }
                    processes.beat(connection, joined());
                    return true;
                })
                .exceptionally(failure -> {
                    LOG.warn("Failed to release partitions; other processes take them over after the heartbeat timeout", failure);
                    return false;
                });
        tellOthers(name);
    }

    private void releaseAll(Connection connection, GroupTopic over) throws SQLException {
        for (int part : over.epochs().keySet()) {
            release(connection, over, part);
        }
        over.givenAway().keySet().forEach(over::lost);
        over.close();
    }

    /** Returns the sorted member names of a group. */
    List<String> membersOf(String group) {
        Set<String> names = processes.othersIn(group);
        members.values().stream()
                .map(Member::joined)
                .filter(each -> each.group().equals(group))
                .forEach(each -> names.add(each.name()));
        return List.copyOf(names);
    }

    /** Like {@link #membersOf}, but refreshes the list of processes first. */
    CompletableFuture<List<String>> members(String group) {
        return session.ask("listing the members of '" + group + "'", connection -> {
            processes.look(connection);
            return membersOf(group);
        });
    }

    private void tellOthers(String name) {
        members.forEach((other, member) -> {
            if (!other.equals(name)) {
                member.events().run();
            }
        });
    }

    private List<Processes.Joined> joined() {
        return members.values().stream().map(Member::joined).toList();
    }

    // ---- partition ownership

    CompletableFuture<Boolean> beat() {
        return session.ask("writing the heartbeat", this::beat);
    }

    private boolean beat(Connection connection) throws SQLException {
        Map<String, Set<String>> before = others();
        processes.beat(connection, joined());
        topics.refresh(connection);
        boolean isHungry = false;
        for (GroupTopic each : consumed.values()) {
            isHungry |= balance(connection, each);
            each.serve(); // delivery is paused while heartbeats fail
        }
        if (isHungry && !closed) {
            parts.time().later(HUNGRY, () -> {
                CompletableFuture<Boolean> unused = beat();
            });
        }
        if (!before.equals(others())) {
            members.values().forEach(member -> member.events().run());
        }
        return true;
    }

    private Map<String, Set<String>> others() {
        Map<String, Set<String>> others = new HashMap<>();
        joined().forEach(each -> others.put(each.group(), new TreeSet<>(processes.othersIn(each.group()))));
        return others;
    }

    /** Returns whether this process is still below its share. */
    private boolean balance(Connection connection, GroupTopic mine) throws SQLException {
        List<Part> all = mine.all();
        Map<Integer, ClaimRows.Claim> claims = rows.of(connection, mine.group().id());
        mine.epochs().forEach((part, epoch) -> {
            ClaimRows.Claim claim = claims.get(part);
            if (claim == null || claim.epoch() != epoch) {
                mine.lost(part); // reset, deleted, or taken over while this process was paused
            }
        });
        List<String> sharing = processes.sharing(mine.group().name(), mine.topic());
        int index = Math.max(0, sharing.indexOf(processes.id()));
        int count = Math.max(1, sharing.size());
        int share = all.size() / count + (index < all.size() % count ? 1 : 0);
        List<Integer> owned = List.copyOf(mine.epochs().keySet());
        for (int i = share; i < owned.size(); i++) {
            giveAway(mine, owned.get(i));
        }
        int left = share - owned.size();
        for (int i = 0; i < all.size() && left > 0; i++) {
            Part part = all.get((index * all.size() / count + i) % all.size());
            ClaimRows.Claim claim = claims.get(part.id());
            boolean isFree = claim == null
                    || claim.owner().isEmpty()
                    || claim.owner().get().equals(processes.id())
                    || !processes.ids().contains(claim.owner().get());
            if (isFree && !mine.owns(part.id()) && claim(connection, mine, part)) {
                left--;
            }
        }
        return left > 0;
    }

    private boolean claim(Connection connection, GroupTopic mine, Part part) throws SQLException {
        ClaimRows.Claimed claimed = rows.claim(connection, mine.group().id(), part.id(), part.begin(), processes.id());
        if (claimed == null) {
            return false;
        }
        OffsetRange range = log.range(connection, part);
        if (claimed.note().done() > range.end()) {
            LOG.warn(
                    "Group '{}' was at {} of {}, which ends at {}: the database has lost commits, as in a failover",
                    mine.group().name(),
                    claimed.note().done(),
                    part.partition(),
                    range.end());
        }
        Progress progress = new Progress(claimed.note(), range.begin(), range.end(), claimed.notedMs());
        mine.claimed(part, progress);
        note(connection, mine);
        return true;
    }

    private void giveAway(GroupTopic mine, int part) {
        mine.giveAway(part);
        givingSinceMs.put(
                key(mine.group().name(), mine.topic()) + ' ' + part,
                parts.time().nowMs());
        parts.time().later(GIVING_LOOK, () -> lookAtGiven(mine));
    }

    private void lookAtGiven(GroupTopic mine) {
        CompletableFuture<Boolean> unused = session.ask("revoking partitions", connection -> {
                    long nowMs = parts.time().nowMs();
                    boolean isLeft = false;
                    for (Map.Entry<Integer, Boolean> given : mine.givenAway().entrySet()) {
                        String key = key(mine.group().name(), mine.topic()) + ' ' + given.getKey();
                        long sinceMs = givingSinceMs.getOrDefault(key, 0L);
                        if (given.getValue() && nowMs - sinceMs < GIVING_MS_MAX) {
                            isLeft = true;
                        } else {
                            givingSinceMs.remove(key);
                            release(connection, mine, given.getKey());
                        }
                    }
                    return isLeft;
                })
                .handle((isLeft, failure) -> {
                    if (failure != null || isLeft) {
                        parts.time().later(GIVING_LOOK, () -> lookAtGiven(mine));
                    }
                    return true;
                });
    }

    /** In-flight messages are checkpointed with their leases, so that the next owner does not redeliver them early. */
    private void release(Connection connection, GroupTopic mine, int part) throws SQLException {
        ClaimNote last = mine.lastNote(part);
        if (last != null) {
            mine.lost(part); // from here on, its messages are acknowledged through the database
            if (dialect.note(connection, List.of(last))[0]) {
                rows.release(connection, last.group(), part, last.epoch());
            }
        }
    }

    // ---- group progress

    private void noteSoon() {
        if (!isNoting.getAndSet(true)) {
            CompletableFuture<Boolean> unused = noted().exceptionally(failure -> {
                isNoting.set(false);
                LOG.warn("Failed to checkpoint consumer progress, retrying: {}", failure.toString());
                return false;
            });
        }
    }

    /** Completes once the current progress is stored in the database. */
    CompletableFuture<Boolean> noted() {
        return session.ask("checkpointing consumer progress", connection -> {
            isNoting.set(false);
            pace.begin(parts.time().nowMs());
            for (GroupTopic each : consumed.values()) {
                note(connection, each);
            }
            pace.end(parts.time().nowMs());
            return true;
        });
    }

    private void note(Connection connection, GroupTopic mine) throws SQLException {
        List<Progress.Noting> changed = mine.toNote(pace.aheadMs());
        for (int from = 0; from < changed.size(); from += NOTES_MAX) {
            List<Progress.Noting> some = changed.subList(from, Math.min(changed.size(), from + NOTES_MAX));
            boolean[] isOurs;
            try {
                isOurs = dialect.note(
                        connection, some.stream().map(Progress.Noting::note).toList());
            } catch (SQLException | RuntimeException e) {
                mine.notNoted(changed);
                throw e;
            }
            for (int i = 0; i < isOurs.length; i++) {
                mine.noted(some.get(i), isOurs[i]);
            }
        }
        if (!changed.isEmpty()) {
            mine.serve();
        }
    }

    /** Returns a group's committed offset; empty if it has never consumed the partition. */
    CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return committed(group).thenApply(done -> {
            Long offset = done.get(partition);
            return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
        });
    }

    /** Returns a group's committed offsets by partition. */
    CompletableFuture<Map<Partition, Long>> committed(String group) {
        return noted().thenCompose(noted -> topics.findGroup(group))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Map.of())
                        : session.ask(
                                "reading the committed offsets of '" + group + "'",
                                connection -> rows.done(connection, found.get().id())));
    }

    CompletableFuture<Map<Partition, GroupPosition>> positions(String group) {
        return noted().thenCompose(noted -> topics.findGroup(group))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Map.of())
                        : session.ask(
                                "reading the progress of '" + group + "'",
                                connection ->
                                        rows.positions(connection, found.get().id())));
    }

    /** Sets the offsets that a group consumes next, creating the group if needed. */
    CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, false);
    }

    /** Like {@link #commit}, but also clears deduplication from those offsets on. */
    CompletableFuture<Void> reset(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, true);
    }

    private CompletableFuture<Void> set(String group, Map<Partition, Long> offsets, boolean isAgain) {
        return topics.madeGroup(group)
                .thenCompose(found -> session.ask("committing the offsets of '" + group + "'", connection -> {
                    for (Map.Entry<Partition, Long> each : offsets.entrySet()) {
                        int part = topics.part(each.getKey()).id();
                        rows.set(connection, found.id(), part, each.getValue());
                        if (isAgain) {
                            rows.forgetEffects(connection, found.id(), part, each.getValue());
                        }
                    }
                    boolean isConsumedHere = consumed.values().stream()
                            .anyMatch(each -> each.group().id() == found.id());
                    return !isConsumedHere || beat(connection);
                }))
                .thenAccept(done -> {});
    }

    /** Releases all partitions. */
    void close() {
        closed = true;
        CompletableFuture<Boolean> leaving = session.ask("leaving", connection -> {
            for (GroupTopic each : consumed.values()) {
                releaseAll(connection, each);
            }
            processes.leave(connection);
            return true;
        });
        try {
            boolean unused =
                    leaving.orTimeout(LEAVING_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            LOG.warn("Failed to release partitions; other processes take them over after the heartbeat timeout: {}", e.toString());
        }
        consumed.values().forEach(GroupTopic::close);
    }
}
