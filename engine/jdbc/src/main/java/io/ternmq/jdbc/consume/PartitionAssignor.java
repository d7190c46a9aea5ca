package io.ternmq.jdbc.consume;

import io.ternmq.Filter;
import io.ternmq.InvalidRequestException;
import io.ternmq.engine.MemberOptions;
import io.ternmq.engine.OffsetRange;
import io.ternmq.jdbc.read.LogValidator;
import io.ternmq.jdbc.read.ReadHistory;
import io.ternmq.jdbc.sql.ClaimCheckpoint;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.Session;
import io.ternmq.jdbc.topic.Group;
import io.ternmq.jdbc.topic.JdbcPartition;
import io.ternmq.jdbc.topic.JdbcTopics;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns partitions to this process for each group that it consumes in. Every process computes the same shares, that
 * is, how many partitions each process should own. A process claims free partitions until it has its share, and gives
 * up partitions beyond its share. Methods that take a connection run on the session thread; the others are thread-safe.
 */
final class PartitionAssignor {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionAssignor.class);

    /**
     * A process that owns fewer partitions than its share tries again after this delay. By then, another process
     * should have released some. While filters differ, every process looks as often, because the messages of a partition
     * without an owner are skipped if their filter's last member stops meanwhile.
     */
    private static final Duration REBALANCE_RETRY = Duration.ofSeconds(1);

    /** How long handlers may keep working on the messages of a revoked partition. */
    private static final long REVOKE_TIMEOUT_MS = 5_000;

    private static final Duration REVOKE_POLL = Duration.ofMillis(50);
    private static final int CHECKPOINT_BATCH_MAX = 256;
    /** Bounds the shutdown time while the database is unreachable. */
    private static final long LEAVING_SECONDS_MAX = 5;

    private final Session session;
    private final Dialect dialect;
    private final JdbcTopics topics;
    private final Processes processes;
    private final ClaimRows rows;
    private final LogValidator validator;
    private final GroupTopic.Context context;
    private final Duration heartbeatInterval;
    private final Map<String, GroupTopic> consumed = new ConcurrentHashMap<>();
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    /** These stay in the heartbeat until their partitions are released. Others would take those for stray claims. */
    private final Map<String, Member> leaving = new ConcurrentHashMap<>();

    private final Map<String, Long> revokedAtMs = new HashMap<>();
    private final Map<StrayClaim, Long> straySinceMs = new HashMap<>();
    /** The groups that wait for {@link #REBALANCE_RETRY}. */
    private final Set<String> unsettled = ConcurrentHashMap.newKeySet();

    private final CheckpointPace pace = new CheckpointPace();
    private final AtomicBoolean isCheckpointPending = new AtomicBoolean();
    /** The other processes' members of which the local ones were last told, by group. Session thread only. */
    private Map<String, Set<String>> notified = Map.of();

    private volatile CompletableFuture<Boolean> lastHeartbeat = CompletableFuture.completedFuture(true);
    private volatile boolean closed;

    /** A claim of a live process that does not consume the partition. */
    private record StrayClaim(int group, int part, long epoch) {}

    private record Member(Processes.Registration joined, Runnable events) {}

    /** @param contextFactory creates the context shared by consumers, given a callback that requests a checkpoint */
    PartitionAssignor(
            Dialect dialect, Duration heartbeatInterval, Function<Runnable, GroupTopic.Context> contextFactory) {
        this.context = contextFactory.apply(this::requestCheckpoint);
        this.session = context.checkpointing();
        this.dialect = dialect;
        this.topics = context.topics();
        this.processes = context.processes();
        this.rows = new ClaimRows(dialect);
        this.validator = new LogValidator(context.log(), topics);
        this.heartbeatInterval = heartbeatInterval;
    }

    void start() {
        topics.onEmptied(this::claimAgain);
        context.time().later(heartbeatInterval, this::heartbeatLoop);
        context.time().later(pace.pause(), this::checkpointLoop);
    }

    /** The claims are gone, and new messages get the old offsets. Called on any session's thread. */
    private void claimAgain() {
        consumed.values().forEach(each -> each.replaceGroup(each.group()));
        if (!closed) {
            var _ = heartbeat();
        }
    }

    private void heartbeatLoop() {
        if (!closed) {
            if (lastHeartbeat.isDone()) { // on a slow database, they would pile up ahead of all other work
                lastHeartbeat = heartbeat().exceptionally(failure -> {
                    LOG.warn("Failed to write the heartbeat to the database, retrying: {}", failure.toString());
                    return false;
                });
            }
            context.time().later(heartbeatInterval, this::heartbeatLoop);
        }
    }

    private void checkpointLoop() {
        if (!closed) {
            requestCheckpoint();
            context.time().later(pace.pause(), this::checkpointLoop);
        }
    }

    private static String key(String group, String topic) {
        return group + ' ' + topic;
    }

    /**
     * Adds a member to a group.
     *
     * @return the group's state for each of the member's topics, once partitions have been claimed
     * @throws io.ternmq.InvalidRequestException if another local member has a different filter; if the conflicting
     *     member is in another process, the future fails with this exception instead
     */
    CompletableFuture<Map<String, GroupTopic>> join(Group group, Processes.Registration member, Runnable events) {
        return session.submit("listing the members of group '" + group.name() + "'", connection -> {
                    if (!context.time().holdsLease()) {
                        heartbeat(connection); // a refresh alone would resume groups that may have lost partitions
                    }
                    processes.refresh(connection);
                    processes.requireSameFilters(member);
                    return true;
                })
                .thenCompose(same -> register(group, member, events));
    }

    private CompletableFuture<Map<String, GroupTopic>> register(
            Group group, Processes.Registration member, Runnable events) {
        Map<String, GroupTopic> groupTopic = new HashMap<>();
        synchronized (consumed) {
            joined().forEach(member::requireSameFilters);
            if (member.mode() == MemberOptions.Mode.LEASED) {
                member.topics().keySet().forEach(topic -> {
                    GroupTopic known = consumed.get(key(group.name(), topic));
                    groupTopic.put(topic, known == null ? new GroupTopic(group, topic, context) : known);
                });
            }
            members.put(member.name(), new Member(member, events));
            groupTopic.forEach((topic, each) -> {
                consumed.put(key(group.name(), topic), each);
                each.joined(member.filter(topic));
            });
        }
        return session.submit("joining a group", connection -> rebalance(connection, Set.of(group.name())))
                .thenApply(ignored -> {
                    try {
                        // two members with different filters that join concurrently see each other here, and both are
                        // rejected
                        processes.requireSameFilters(member);
                    } catch (InvalidRequestException rejected) {
                        leave(member.name(), groupTopic);
                        throw rejected;
                    }
                    notifyOthers(member);
                    return groupTopic;
                });
    }

    /** Removes a member. The member's in-flight messages stay invisible until their leases expire. */
    void leave(String name, Map<String, GroupTopic> of) {
        Member left = members.get(name);
        if (left != null) {
            leaving.put(name, left);
            members.remove(name);
        }
        List<GroupTopic> abandoned = new ArrayList<>();
        synchronized (consumed) {
            for (GroupTopic each : of.values()) {
                if (each.left()) {
                    consumed.remove(key(each.group().name(), each.topic()));
                    abandoned.add(each);
                }
            }
        }
        CompletableFuture<Boolean> _ = session.submit("leaving a group", connection -> {
                    for (GroupTopic each : abandoned) {
                        releaseAll(connection, each);
                    }
                    leaving.remove(name);
                    writeHeartbeat(connection);
                    return true;
                })
                .exceptionally(failure -> {
                    leaving.remove(name);
                    LOG.warn(
                            "Failed to release partitions; other processes take them over after the heartbeat timeout",
                            failure);
                    return false;
                });
        if (left != null) {
            notifyOthers(left.joined());
        }
    }

    /** The next heartbeats move the partitions. */
    void setPaused(String name, boolean isPaused) {
        members.computeIfPresent(
                name,
                (key, member) -> new Member(
                        member.joined().with(isPaused ? Processes.Status.PAUSED : Processes.Status.ACTIVE),
                        member.events()));
    }

    private void releaseAll(Connection connection, GroupTopic abandoned) throws SQLException {
        List<Integer> parts = new ArrayList<>(abandoned.epochs().keySet());
        parts.addAll(abandoned.revoked().keySet());
        release(connection, abandoned, parts);
        abandoned.close();
        abandoned.permits().leave(connection);
    }

    /** Returns the group's state for a topic, or null if no local member leases messages of that topic. */
    @Nullable
    GroupTopic consumed(String group, String topic) {
        return consumed.get(key(group, topic));
    }

    /** Returns, by group, why messages wait for the permits of fair keys. */
    Map<String, String> permitStalls() {
        Map<String, String> causes = new HashMap<>();
        consumed.values()
                .forEach(each -> each.permits()
                        .stall()
                        .ifPresent(cause -> causes.put(each.group().name(), cause)));
        return causes;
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

    /** Returns the filters of a group's members, by member and topic. */
    Map<String, Map<String, Filter>> subscriptionsOf(String group) {
        Map<String, Map<String, Filter>> byMember = new HashMap<>();
        Stream.concat(processes.others(), joined().stream())
                .filter(each -> each.group().equals(group))
                .forEach(each -> each.topics()
                        .forEach((topic, text) -> byMember.computeIfAbsent(each.name(), any -> new HashMap<>())
                                .put(topic, FilterText.parse(text))));
        return byMember;
    }

    CompletableFuture<Void> refreshMembers() {
        return session.submit("listing the members of all groups", connection -> {
                    processes.refreshWithoutClock(connection);
                    notifyIfChanged();
                    return true;
                })
                .thenAccept(refreshed -> {});
    }

    private void notifyOthers(Processes.Registration changed) {
        members.forEach((other, member) -> {
            if (!other.equals(changed.name()) && member.joined().group().equals(changed.group())) {
                member.events().run();
            }
        });
    }

    private List<Processes.Registration> joined() {
        return members.values().stream().map(Member::joined).toList();
    }

    // ---- partition ownership

    CompletableFuture<Boolean> heartbeat() {
        return session.submit("writing the heartbeat", this::heartbeat);
    }

    private boolean heartbeat(Connection connection) throws SQLException {
        return heartbeat(connection, group -> true, open -> {
            topics.refresh(open);
            return true;
        });
    }

    /** A heartbeat for only some groups, whose cost does not depend on how many others this process consumes in. */
    private boolean rebalance(Connection connection, Set<String> groups) throws SQLException {
        if (!context.time().holdsLease()) {
            return heartbeat(connection); // any group may have lost partitions
        }
        List<String> subscribed = joined().stream()
                .filter(each -> groups.contains(each.group()))
                .flatMap(each -> each.topics().keySet().stream())
                .distinct()
                .toList();
        return heartbeat(connection, groups::contains, open -> {
            for (String topic : subscribed) {
                topics.refresh(open, topic);
            }
            return true;
        });
    }

    private void rebalanceUnsettled() {
        Set<String> groups = Set.copyOf(unsettled);
        unsettled.removeAll(groups);
        if (!groups.isEmpty()) {
            CompletableFuture<Boolean> _ =
                    session.submit("claiming partitions", connection -> rebalance(connection, groups));
        }
    }

    private boolean heartbeat(
            Connection connection, Predicate<String> isWantedGroup, Session.Work<Boolean> refreshTopics)
            throws SQLException {
        topics.restoreIfEmptied(connection); // before any claim, which a later restoration would drop
        writeHeartbeat(connection);
        var _ = refreshTopics.run(connection);
        for (Processes.Registration each : joined()) {
            if (each.mode() != MemberOptions.Mode.LEASED && isWantedGroup.test(each.group())) {
                topics.refreshGroup(connection, each.group());
            }
        }
        for (GroupTopic each : consumed.values()) {
            String group = each.group().name();
            if (isWantedGroup.test(group)) {
                followCatalog(connection, each);
                each.setOtherFilters(processes.otherFilters(group, each.topic()));
                FilterLanes lanes = processes.filterLanes(group, each.topic());
                if ((balance(connection, each) || !lanes.others().isEmpty()) && !closed && unsettled.add(group)) {
                    context.time().later(REBALANCE_RETRY, this::rebalanceUnsettled);
                }
                each.lanes().onHeartbeat(processes.hasOpenLanes(group, each.topic()), lanes);
                each.reportLeases();
                each.applyLateAcks();
                each.serve(); // resume delivery, which is paused while heartbeats fail
            }
        }
        notifyIfChanged();
        return true;
    }

    private void writeHeartbeat(Connection connection) throws SQLException {
        Map<String, Member> all = new TreeMap<>(members);
        all.putAll(leaving);
        processes.heartbeat(
                connection, all.values().stream().map(Member::joined).toList());
    }

    /** Moving many partitions can take longer than the lease, and the regular heartbeat waits behind it. */
    private void keepAlive(Connection connection) throws SQLException {
        if (context.time().holdsLease() && context.time().clock().sampleAgeMs() > heartbeatInterval.toMillis()) {
            writeHeartbeat(connection);
        }
    }

    private void notifyIfChanged() {
        Map<String, Set<String>> now = others();
        if (!now.equals(notified)) {
            notified = now;
            members.values().forEach(member -> member.events().run());
        }
    }

    /** Follows a topic or group that was created again, for example because a failover lost its first creation. */
    private void followCatalog(Connection connection, GroupTopic groupTopic) throws SQLException {
        if (topics.cached(groupTopic.topic()) == null) {
            topics.refresh(connection, groupTopic.topic());
        }
        String name = groupTopic.group().name();
        topics.refreshGroup(connection, name);
        int id = topics.cachedGroupId(name);
        if (id != groupTopic.group().id() && (id != 0 || groupTopic.wantsRows())) {
            LOG.warn("Group '{}' was deleted, or lost in a failover; continuing with a new group of that name", name);
            groupTopic.replaceGroup(topics.loadOrCreateGroup(connection, name));
        }
    }

    private Map<String, Set<String>> others() {
        Map<String, Set<String>> others = new HashMap<>();
        joined().forEach(each -> others.put(each.group(), processes.othersIn(each.group())));
        others.values().removeIf(Set::isEmpty);
        return others;
    }

    /**
     * Claims or releases partitions until this process owns its fair share. Returns whether the process still owns too
     * few.
     */
    private boolean balance(Connection connection, GroupTopic groupTopic) throws SQLException {
        List<JdbcPartition> all = groupTopic.all();
        Map<Integer, ClaimRows.Claim> claims =
                rows.of(connection, groupTopic.group().id());
        groupTopic.epochs().forEach((part, epoch) -> {
            ClaimRows.Claim claim = claims.get(part);
            if (claim == null
                    || claim.epoch() != epoch
                    || !claim.owner().equals(Optional.of(processes.id()))
                    || all.stream().noneMatch(each -> each.id() == part)) {
                // the group was reset or deleted, or another process took over the partition while this process was
                // paused
                groupTopic.lost(part);
            }
        });
        // An idle cursor writes no checkpoint, and so would not notice that its dead letters are lost.
        dropDiverged(
                connection,
                groupTopic,
                claims.entrySet().stream()
                        .filter(claim -> groupTopic.deadLettered(claim.getKey()).stream()
                                .anyMatch(pos -> pos >= claim.getValue().done()))
                        .map(Map.Entry::getKey)
                        .toList());
        List<String> sharing = processes.sharing(groupTopic.group().name(), groupTopic.topic());
        int index = Math.max(0, sharing.indexOf(processes.id()));
        int count = Math.max(1, sharing.size());
        boolean isLeftOut = !sharing.isEmpty() && !sharing.contains(processes.id());
        int share = isLeftOut ? 0 : all.size() / count + (index < all.size() % count ? 1 : 0);
        List<Integer> owned = List.copyOf(groupTopic.epochs().keySet());
        for (int i = share; i < owned.size(); i++) {
            revoke(groupTopic, owned.get(i));
        }
        int left = share - owned.size();
        for (int i = 0; i < all.size() && left > 0; i++) {
            JdbcPartition jdbcPartition = all.get((index * all.size() / count + i) % all.size());
            ClaimRows.Claim claim = claims.get(jdbcPartition.id());
            boolean isFree = claim == null
                    || claim.owner().isEmpty()
                    || claim.owner().get().equals(processes.id())
                    || !processes.isAlive(claim.owner().get());
            if (isFree && !groupTopic.owns(jdbcPartition.id()) && claim(connection, groupTopic, jdbcPartition)) {
                left--;
            }
        }
        releaseStrayClaims(connection, groupTopic, all, claims);
        return left > 0;
    }

    /** Repeats releases that a failover has lost. No other process could claim those partitions while the owner lives. */
    private void releaseStrayClaims(
            Connection connection, GroupTopic groupTopic, List<JdbcPartition> all, Map<Integer, ClaimRows.Claim> claims)
            throws SQLException {
        Group group = groupTopic.group();
        long nowMs = context.time().nowMs();
        long graceMs = heartbeatInterval.toMillis();
        straySinceMs
                .values()
                .removeIf(sinceMs -> nowMs - sinceMs > context.time().lease().toMillis());
        for (JdbcPartition part : all) {
            ClaimRows.Claim claim = claims.get(part.id());
            if (claim == null || claim.owner().isEmpty() || groupTopic.owns(part.id())) {
                continue;
            }
            String owner = claim.owner().get();
            boolean isStray = owner.equals(processes.id())
                    || (processes.isAlive(owner) && !processes.consumes(owner, group.name(), groupTopic.topic()));
            // A process that is just joining or leaving looks the same for a moment.
            if (isStray
                    && nowMs
                                    - straySinceMs.computeIfAbsent(
                                            new StrayClaim(group.id(), part.id(), claim.epoch()), any -> nowMs)
                            >= graceMs) {
                LOG.warn(
                        "Releasing {} of group '{}', which process {} has claimed but does not consume",
                        part.partition(),
                        group.name(),
                        owner);
                rows.release(connection, group.id(), part.id(), claim.epoch());
            }
        }
    }

    private boolean claim(Connection connection, GroupTopic groupTopic, JdbcPartition part) throws SQLException {
        ClaimRows.Claimed claimed =
                rows.claim(connection, groupTopic.group().id(), part.id(), part.begin(), processes.id());
        if (claimed == null) {
            return false;
        }
        OffsetRange range = context.log().range(connection, part);
        if (claimed.checkpoint().committed() > range.end()) {
            LOG.warn(
                    "Group '{}' had committed offset {} of {}, which now ends at {}: the database has lost "
                            + "commits, as in a failover",
                    groupTopic.group().name(),
                    claimed.checkpoint().committed(),
                    part.partition(),
                    range.end());
        }
        PartitionCursor cursor =
                new PartitionCursor(claimed.checkpoint(), range.begin(), range.end(), claimed.checkpointMs());
        cursor.inheritOffers(context.offers().of(connection, groupTopic.group().id(), List.of(part.id())));
        groupTopic.claimed(part, cursor, validator.startingAt(connection, part, cursor.next(), ReadHistory.NONE));
        checkpoint(connection, groupTopic);
        keepAlive(connection);
        return true;
    }

    private void revoke(GroupTopic groupTopic, int part) {
        groupTopic.revoke(part);
        revokedAtMs.put(
                key(groupTopic.group().name(), groupTopic.topic()) + ' ' + part,
                context.time().nowMs());
        context.time().later(REVOKE_POLL, () -> releaseRevoked(groupTopic));
    }

    private void releaseRevoked(GroupTopic groupTopic) {
        CompletableFuture<Boolean> _ = session.submit("revoking partitions", connection -> {
                    long nowMs = context.time().nowMs();
                    boolean isLeft = false;
                    for (Map.Entry<Integer, Boolean> revoked :
                            groupTopic.revoked().entrySet()) {
                        String key = key(groupTopic.group().name(), groupTopic.topic()) + ' ' + revoked.getKey();
                        long sinceMs = revokedAtMs.getOrDefault(key, 0L);
                        if (revoked.getValue() && nowMs - sinceMs < REVOKE_TIMEOUT_MS) {
                            isLeft = true;
                        } else {
                            revokedAtMs.remove(key);
                            release(connection, groupTopic, List.of(revoked.getKey()));
                        }
                    }
                    return isLeft;
                })
                .handle((isLeft, failure) -> {
                    if (failure != null || isLeft) {
                        context.time().later(REVOKE_POLL, () -> releaseRevoked(groupTopic));
                    }
                    return true;
                });
    }

    /** In-flight messages are checkpointed with their leases, so that the next owner does not redeliver them early. */
    private void release(Connection connection, GroupTopic groupTopic, List<Integer> parts) throws SQLException {
        dropDiverged(connection, groupTopic, parts);
        for (int part : parts) {
            ClaimCheckpoint last = groupTopic.giveUp(part);
            if (last != null) {
                rows.release(connection, last);
            }
            keepAlive(connection);
        }
    }

    // ---- group progress

    private void requestCheckpoint() {
        if (!isCheckpointPending.getAndSet(true)) {
            CompletableFuture<Boolean> _ = checkpointAll().exceptionally(failure -> {
                isCheckpointPending.set(false);
                LOG.warn("Failed to checkpoint consumer progress, retrying: {}", failure.toString());
                return false;
            });
        }
    }

    /** Completes once the current progress is stored in the database. */
    CompletableFuture<Boolean> checkpointAll() {
        return session.submit("checkpointing consumer progress", connection -> {
            isCheckpointPending.set(false);
            pace.begin(context.time().nowMs());
            for (GroupTopic each : consumed.values()) {
                checkpoint(connection, each);
            }
            pace.end(context.time().nowMs());
            return true;
        });
    }

    private void checkpoint(Connection connection, GroupTopic groupTopic) throws SQLException {
        // A filter may skip a message only if the other members' filters were read after it was fetched.
        boolean isFiltered = groupTopic.isFiltered();
        List<PartitionCursor.PendingCheckpoint> pending =
                groupTopic.pendingCheckpoints(isFiltered ? 0 : pace.aheadMs());
        try {
            if (isFiltered && !pending.isEmpty()) {
                followFilters(connection, groupTopic);
            }
            dropDiverged(
                    connection,
                    groupTopic,
                    pending.stream().map(each -> each.cursor().part()).toList());
        } catch (SQLException | RuntimeException e) {
            groupTopic.onCheckpointFailed(pending);
            throw e;
        }
        List<PartitionCursor.PendingCheckpoint> changed =
                pending.stream().filter(each -> groupTopic.owns(each.cursor())).toList();
        for (int from = 0; from < changed.size(); from += CHECKPOINT_BATCH_MAX) {
            List<PartitionCursor.PendingCheckpoint> some =
                    changed.subList(from, Math.min(changed.size(), from + CHECKPOINT_BATCH_MAX));
            boolean[] isOurs;
            try {
                isOurs = dialect.checkpoint(
                        connection,
                        some.stream()
                                .map(PartitionCursor.PendingCheckpoint::checkpoint)
                                .toList());
            } catch (SQLException | RuntimeException e) {
                groupTopic.onCheckpointFailed(changed);
                throw e;
            }
            for (int i = 0; i < isOurs.length; i++) {
                groupTopic.onCheckpointed(some.get(i), isOurs[i]);
            }
        }
        if (!changed.isEmpty()) {
            groupTopic.serve();
        }
    }

    /** A new filter's messages do not wait for the next heartbeat. */
    private void followFilters(Connection connection, GroupTopic groupTopic) throws SQLException {
        String group = groupTopic.group().name();
        if (groupTopic.setOtherFilters(processes.otherFilters(connection, group, groupTopic.topic())) && !closed) {
            unsettled.add(group);
            context.time().later(Duration.ZERO, this::rebalanceUnsettled);
        }
    }

    /**
     * Validates the cursors of these partitions before their progress is stored, and gives up every cursor that has
     * read messages which the database has lost. Its checkpoint would acknowledge the messages that now have those
     * offsets. A cursor whose dead letters are lost is given up too: it would acknowledge their originals.
     */
    private void dropDiverged(Connection connection, GroupTopic groupTopic, List<Integer> parts) throws SQLException {
        Map<Integer, Long> found = new HashMap<>(validator.divergences(connection, groupTopic.confirmations(parts)));
        for (int part : parts) {
            List<Long> offsets = groupTopic.deadLettered(part);
            if (!offsets.isEmpty()) {
                context.lateAcks()
                        .firstLost(connection, groupTopic.group().id(), part, groupTopic.epoch(part), offsets)
                        .ifPresent(offset -> found.merge(part, offset, Math::min));
            }
        }
        List<GroupTopic.Diverged> diverged = groupTopic.diverged(found);
        for (GroupTopic.Diverged each : diverged) {
            rows.rewind(connection, groupTopic.group().id(), each.part().id(), each.epoch(), each.offset());
            LOG.warn(
                    "The database has lost messages of {} that group '{}' had read or dead-lettered, as in a failover; resuming at or before offset {}",
                    each.part().partition(),
                    groupTopic.group().name(),
                    each.offset());
            groupTopic.lost(each.part().id());
        }
        if (!diverged.isEmpty() && !closed) {
            var _ = heartbeat();
        }
    }

    /** Makes the local members of a group resume at offsets that were just set. Session thread only. */
    void onOffsetsSet(Connection connection, Group group) throws SQLException {
        if (consumed.values().stream().anyMatch(each -> each.group().id() == group.id())) {
            rebalance(connection, Set.of(group.name()));
        }
    }

    void close() {
        closed = true;
        CompletableFuture<Boolean> left = session.submit("leaving", connection -> {
            for (GroupTopic each : consumed.values()) {
                releaseAll(connection, each);
            }
            processes.leave(connection);
            return true;
        });
        try {
            left.orTimeout(LEAVING_SECONDS_MAX, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            LOG.warn(
                    "Failed to release partitions; other processes take them over after the heartbeat timeout: {}",
                    e.toString());
        }
        consumed.values().forEach(GroupTopic::close);
    }
}
