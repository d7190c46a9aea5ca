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
 * Which partitions this process has for its groups. Each process computes the same shares, takes what is free up to its own, and gives away what is
 * above it. Any thread may call the public and package-private methods; what is private runs on the session's thread.
 */
public final class Claims {

    private static final Logger LOG = LoggerFactory.getLogger(Claims.class);

    /** Who has less than its share looks again after so long: another process will give something away. */
    private static final Duration HUNGRY = Duration.ofSeconds(1);

    /** So long handlers may still work on what a partition had that is given away. */
    private static final long GIVING_MS_MAX = 5_000;

    private static final Duration GIVING_LOOK = Duration.ofMillis(50);
    private static final int NOTES_MAX = 256;
    /** An application that ends while its database is away does not wait longer. */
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
     * Owns nothing yet.
     *
     * @param session   has a connection of its own
     * @param dialect   of the database
     * @param topics    know partitions
     * @param log       knows where they end
     * @param processes know who is there
     * @param beatEvery how often this process says that it is there
     * @param made      makes what consumers share, given how to ask for notes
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

    /** Begins to beat and to note. */
    void start() {
        parts.time().later(beatEvery, this::beatAgain);
        parts.time().later(pace.pause(), this::noteAgain);
    }

    private void beatAgain() {
        if (!closed) {
            CompletableFuture<Boolean> unused = beat().exceptionally(failure -> {
                LOG.warn("The database did not hear that this process is there: {}", failure.toString());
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

    /** Names what a group has of a topic here. */
    private static String key(String group, String topic) {
        return group + ' ' + topic;
    }

    /**
     * Has a member consume.
     *
     * @param of what it wants of which topics
     * @return what it has, by topic, once its partitions are claimed
     * @throws io.ternmq.InvalidRequestException when another member has another filter; where that is in another process, the future fails with it
     */
    CompletableFuture<Map<String, GroupTopic>> join(
            Group group, MemberTerms.Mode mode, String name, Map<String, Filter> of, Runnable events) {
        Map<String, String> filters = new HashMap<>();
        of.forEach((topic, filter) -> filters.put(topic, FilterText.of(filter)));
        Processes.Joined member = new Processes.Joined(group.name(), mode, name, filters);
        return session.ask("looking who is in group '" + group.name() + "'", connection -> {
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
                requireSameFilters(member); // two that join at once see one another here, and both are refused
            } catch (InvalidRequestException refused) {
                leave(member.name(), mine);
                throw refused;
            }
            tellOthers(member.name());
            return mine;
        });
    }

    /** Has a member consume no longer. What it held stays held until its time is over. */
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
                    LOG.warn("Partitions could not be given back; others get them after a while", failure);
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

    /** @return who is in a group, in order */
    List<String> membersOf(String group) {
        Set<String> names = processes.othersIn(group);
        members.values().stream()
                .map(Member::joined)
                .filter(each -> each.group().equals(group))
                .forEach(each -> names.add(each.name()));
        return List.copyOf(names);
    }

    /** As {@link #membersOf}, after a look at who is there. */
    CompletableFuture<List<String>> members(String group) {
        return session.ask("looking who is in '" + group + "'", connection -> {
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

    // ---- who owns what
    // ------------------------------------------------------------------------------------------------------

    CompletableFuture<Boolean> beat() {
        return session.ask("saying that this process is there", this::beat);
    }

    private boolean beat(Connection connection) throws SQLException {
        Map<String, Set<String>> before = others();
        processes.beat(connection, joined());
        topics.refresh(connection);
        boolean isHungry = false;
        for (GroupTopic each : consumed.values()) {
            isHungry |= balance(connection, each);
            each.serve(); // it hands nothing out while the database is silent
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

    /** @return whether something should be ours that is another one's still */
    private boolean balance(Connection connection, GroupTopic mine) throws SQLException {
        List<Part> all = mine.all();
        Map<Integer, ClaimRows.Claim> claims = rows.of(connection, mine.group().id());
        mine.epochs().forEach((part, epoch) -> {
            ClaimRows.Claim claim = claims.get(part);
            if (claim == null || claim.epoch() != epoch) {
                mine.lost(part); // reset, deleted, or taken while this process stood still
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
        CompletableFuture<Boolean> unused = session.ask("giving partitions away", connection -> {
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

    /** What is in hand is noted as held until its time is over, so that the next owner leaves it alone. */
    private void release(Connection connection, GroupTopic mine, int part) throws SQLException {
        ClaimNote last = mine.lastNote(part);
        if (last != null) {
            mine.lost(part); // from here on its messages are answered by way of the database
            if (dialect.note(connection, List.of(last))[0]) {
                rows.release(connection, last.group(), part, last.epoch());
            }
        }
    }

    // ---- how groups stand
    // ---------------------------------------------------------------------------------------------------

    private void noteSoon() {
        if (!isNoting.getAndSet(true)) {
            CompletableFuture<Boolean> unused = noted().exceptionally(failure -> {
                isNoting.set(false);
                LOG.warn("What is done could not be noted; trying again: {}", failure.toString());
                return false;
            });
        }
    }

    /** @return completes when the database knows what is done */
    CompletableFuture<Boolean> noted() {
        return session.ask("noting what is done", connection -> {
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

    /**
     * How far a group has come.
     *
     * @param group     which group
     * @param partition in which partition
     * @return the first position that is not done; empty when it never consumed it
     */
    CompletableFuture<OptionalLong> committed(String group, Partition partition) {
        return committed(group).thenApply(done -> {
            Long offset = done.get(partition);
            return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
        });
    }

    /** @return how far a group has come, by partition */
    CompletableFuture<Map<Partition, Long>> committed(String group) {
        return noted().thenCompose(noted -> topics.findGroup(group))
                .thenCompose(found -> found.isEmpty()
                        ? CompletableFuture.completedFuture(Map.of())
                        : session.ask(
                                "looking how far '" + group + "' is",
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

    /**
     * Puts a group somewhere.
     *
     * @param group   which group; is made when it is missing
     * @param offsets what it consumes next
     * @return completes when it is so
     */
    CompletableFuture<Void> commit(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, false);
    }

    /** As {@link #commit}, and has messages from there on have their effect again. */
    CompletableFuture<Void> reset(String group, Map<Partition, Long> offsets) {
        return set(group, offsets, true);
    }

    private CompletableFuture<Void> set(String group, Map<Partition, Long> offsets, boolean isAgain) {
        return topics.madeGroup(group)
                .thenCompose(found -> session.ask("keeping how far '" + group + "' is", connection -> {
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

    /** Gives all partitions back. */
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
            LOG.warn("Partitions could not be given back; others get them after a while: {}", e.toString());
        }
        consumed.values().forEach(GroupTopic::close);
    }
}
