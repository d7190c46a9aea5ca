package io.ternmq.coordinator;

import io.ternmq.coordinator.GroupRequest.AdmitCommit;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.RenewIncremental;
import io.ternmq.coordinator.IncrementalMember.Ownership;
import io.ternmq.coordinator.IncrementalMember.Wish;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.member.GroupState.Phase;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group with the protocol of KIP-848. Each change of members, subscriptions or topics begins an epoch with a new target
 * assignment. A member first gives up the partitions that are not in its target. It then enters the group's epoch, and
 * gets each partition of its target once no other member owns it. {@link ClassicAdapter} serves classic members.
 *
 * <p>A change only makes the assignment outdated. The caller computes the {@link #dueAssignment}, on any thread and once
 * for all changes so far, and passes the result to {@link #assign}. Until it calls {@link #resumeWaiters},
 * joins and heartbeats wait for a response.
 */
final class IncrementalGroup implements GroupMachine {
    static final int SESSION_TIMEOUT_MS = 45_000;

    /** As in Kafka. It must outlast a slow response, because librdkafka also uses it as the timeout of a heartbeat. */
    private static final int HEARTBEAT_MS = 5_000;

    // The member epochs with a special meaning.
    private static final int JOIN = 0;
    private static final int LEAVE = -1;

    /** A static member restarts. Its target waits for it until its session ends. */
    private static final int AWAY = -2;

    private static final long UNKNOWN_VERSION = -1;

    private final AssignableTopics topics;
    private final Map<String, Session> sessions = new TreeMap<>();
    private final Roster<Session> roster = new Roster<>(sessions, session -> session.member.identity());
    private int epoch;
    private String assignor;
    private long topicsVersion = UNKNOWN_VERSION;
    private boolean withholds;

    // The version of the assignment that the changes so far call for, and of the one that the members have.
    private long dueVersion;
    private long assignedVersion;

    /** The version that the last member to come or go calls for. */
    private long membersVersion;

    /** By member id. */
    private final Map<String, Waiter> waiters = new LinkedHashMap<>();

    /**
     * A request that waits for an assignment of at least this version.
     *
     * @param owned the partitions that the member has reported; null if they have not changed
     */
    private record Waiter(
            Session session,
            long version,
            @Nullable Map<String, Set<Integer>> owned,
            Runnable onReconciled,
            Consumer<GroupException> onFailure) {}

    static final class Session {
        IncrementalMember member;
        long seenMs;
        long revokingSinceMs;
        long matchedVersion = UNKNOWN_VERSION;

        /** Set once a classic member has been told to join again. */
        long joinDeadlineMs = NO_DEADLINE;

        /** The member waits for its first response. It is not stored yet, so it is gone if its assignment does not fit. */
        boolean isNew;

        /** The size of the member's subscription. Each join sums it up for the whole group. */
        long subscriptionChars;

        Session(IncrementalMember member, long nowMs) {
            this.member = member;
            this.subscriptionChars = member.wish().chars();
            this.seenMs = nowMs;
            this.revokingSinceMs = nowMs;
        }

        void setWish(Wish wish) {
            member = member.with(wish);
            subscriptionChars = wish.chars();
        }

        String id() {
            return member.identity().id();
        }

        long deadlineMs() {
            ClassicMember classic = member.classic();
            int timeoutMs = classic == null ? SESSION_TIMEOUT_MS : classic.sessionTimeoutMs();
            return Math.min(
                    Math.min(seenMs + timeoutMs, joinDeadlineMs),
                    member.ownership().revoking().isEmpty()
                            ? NO_DEADLINE
                            : revokingSinceMs + member.wish().rebalanceTimeoutMs());
        }
    }

    /** Resumes a stored group. All timeouts begin again. */
    IncrementalGroup(GroupState state, List<IncrementalMember> members, AssignableTopics topics, long nowMs) {
        this.topics = topics;
        this.epoch = state.epoch();
        this.assignor = state.protocol();
        members.forEach(member -> sessions.put(member.identity().id(), new Session(member, nowMs)));
    }

    @Override
    public GroupState state() {
        List<IncrementalMember> members = members();
        boolean isStable = membersVersion <= assignedVersion && members.stream().allMatch(this::isSettled);
        Phase phase = members.isEmpty() ? Phase.EMPTY : isStable ? Phase.STABLE : Phase.RECONCILING;
        return new GroupState(GroupState.Type.INCREMENTAL, phase, epoch, GroupState.CONSUMER, assignor, "");
    }

    private boolean isSettled(IncrementalMember member) {
        return member.ownership().epoch() == epoch
                && member.ownership().revoking().isEmpty()
                && member.ownership().assigned().size() == member.target().size();
    }

    @Override
    public List<IncrementalMember> members() {
        return sessions.values().stream()
                .filter(session -> !session.isNew)
                .map(session -> session.member)
                .toList();
    }

    /** Returns the members, including those that wait for their first assignment. */
    List<IncrementalMember> candidates() {
        return sessions.values().stream().map(session -> session.member).toList();
    }

    @Override
    public int size() {
        return sessions.size();
    }

    /**
     * Returns the member's id. The reply may come later.
     *
     * @param matches what the request's regular expression matches; empty if it has none
     */
    String heartbeat(
            RenewIncremental request,
            List<String> matches,
            MemberOrigin origin,
            Consumer<GroupReply<RenewedMember>> reply,
            long nowMs) {
        check(request);
        if (request.epoch() < JOIN) {
            reply.accept(GroupReply.of(leave(findIncremental(request.member()), request.epoch(), nowMs)));
            return request.member().id();
        }
        boolean isJoin = request.epoch() == JOIN;
        Session known = isJoin ? predecessor(request.member()) : findCurrent(request);
        Wish before = known == null ? Wish.NONE : known.member.wish();
        Wish wish = updated(isJoin ? Wish.NONE : before, request, matches);
        Session session =
                isJoin || known == null ? new Session(joining(request.member(), known, origin, nowMs), nowMs) : known;
        if (!wish.equals(before)) {
            requireRoom(wish.chars() - before.chars());
            session.setWish(wish);
        }
        session.seenMs = nowMs;
        put(known, session, before);
        Set<AssignedPartition> told = session.member.ownership().assigned();
        Runnable respond = () -> {
            Ownership now = session.member.ownership();
            // A member that reports its partitions may have missed a response.
            boolean isKnown =
                    !isJoin && request.owned() == null && now.assigned().equals(told);
            reply.accept(GroupReply.of(
                    new RenewedMember(session.id(), now.epoch(), HEARTBEAT_MS, isKnown ? null : now.assigned())));
        };
        reconcileWhenAssigned(session, request.owned(), respond, failure -> reply.accept(failure.toReply()), nowMs);
        return session.id();
    }

    /** Puts a session in the place of its predecessor, which may be the same one, and notes what that outdates. */
    private void put(@Nullable Session known, Session session, Wish before) {
        session.isNew = known == null || known.isNew;
        if (known != null) {
            sessions.remove(known.id());
        }
        sessions.put(session.id(), session);
        if (known == null) {
            membersChanged();
        } else if (!before.equals(session.member.wish())) {
            outdateAssignment();
        }
        followTopics();
    }

    private void reconcileWhenAssigned(
            Session session,
            @Nullable Map<String, Set<Integer>> owned,
            Runnable onReconciled,
            Consumer<GroupException> onFailure,
            long nowMs) {
        dropWaiter(session.id());
        if (!isAssignmentDue()) {
            session.isNew = false;
            reconcile(session, owned, () -> freeTarget(session), nowMs);
            onReconciled.run();
            return;
        }
        waiters.put(session.id(), new Waiter(session, dueVersion, owned, onReconciled, onFailure));
    }

    private void dropWaiter(String memberId) {
        Waiter earlier = waiters.remove(memberId);
        if (earlier != null) {
            earlier.onFailure.accept(new GroupException(
                    GroupError.COORDINATOR_NOT_AVAILABLE, "a later request of the member has replaced this one"));
        }
    }

    private static void check(RenewIncremental request) {
        GroupLimits.requireId("member id", request.member().id());
        GroupLimits.requireId("instance id", request.member().instanceId());
        GroupLimits.requireId("rack", request.rack());
        if (request.assignor() != null) {
            var _ = Assignor.named(request.assignor());
        }
        boolean isComplete = request.rebalanceTimeoutMs() >= 0 && (request.topics() != null || request.regex() != null);
        if (request.epoch() == JOIN && !isComplete) {
            throw new GroupException(
                    GroupError.INVALID_REQUEST, "a joining member needs a rebalance timeout and a subscription");
        }
        if (request.epoch() < (request.member().instanceId() == null ? LEAVE : AWAY)) {
            throw new GroupException(
                    GroupError.INVALID_REQUEST,
                    "member epoch: " + request.epoch() + " (expected: -1 or more, or -2 with an instance id)");
        }
    }

    /** Returns the member whose place a joining one takes: the same one, or the one that had its instance id. */
    private @Nullable Session predecessor(MemberRef who) {
        Session sameId = sessions.get(who.id());
        Session sameInstance = roster.byInstance(who.instanceId());
        if (sameId != null && !Objects.equals(sameId.member.identity().instanceId(), who.instanceId())) {
            throw GroupException.fencedInstance(String.valueOf(who.instanceId()));
        }
        if (sameId == null
                && sameInstance != null
                && sameInstance.member.classic() == null // a classic static member never announces its restart
                && sameInstance.member.ownership().epoch() != AWAY) {
            throw new GroupException(
                    GroupError.UNRELEASED_INSTANCE_ID,
                    "the member with the instance id '" + who.instanceId() + "' has not left");
        }
        if (sameId == null && sameInstance == null) {
            GroupLimits.requireAtMost("members", sessions.size() + 1L, GroupLimits.MEMBERS_MAX);
        }
        return sameId == null ? sameInstance : sameId;
    }

    /** A member that joins owns nothing, even if it joins again. */
    private static IncrementalMember joining(MemberRef who, @Nullable Session known, MemberOrigin origin, long nowMs) {
        return new IncrementalMember(
                origin.identity(who.id().isEmpty() ? origin.uniqueId() : who.id(), who.instanceId(), nowMs),
                known == null ? Wish.NONE : known.member.wish(),
                Ownership.NONE,
                known == null ? Set.of() : known.member.target(),
                null);
    }

    private static Wish updated(Wish wish, RenewIncremental request, List<String> matches) {
        return new Wish(
                request.rebalanceTimeoutMs() < 0 ? wish.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
                Objects.requireNonNullElse(request.rack(), wish.rack()),
                Objects.requireNonNullElse(request.assignor(), wish.assignor()),
                Objects.requireNonNullElse(request.topics(), wish.topics()),
                Objects.requireNonNullElse(request.regex(), wish.regex()),
                request.regex() == null ? wish.matches() : matches);
    }

    private void requireRoom(long moreChars) {
        long chars = sessions.values().stream()
                .mapToLong(session -> session.subscriptionChars)
                .sum();
        GroupLimits.requireAtMost("bytes of all subscriptions", chars + moreChars, GroupLimits.METADATA_BYTES_MAX);
    }

    /** Returns the member's regular expression, if topics have changed since this was last asked; otherwise null. */
    @Nullable
    String takeOutdatedRegex(String memberId) {
        Session session = sessions.get(memberId);
        if (session == null || session.member.wish().regex().isEmpty() || session.matchedVersion == topics.version()) {
            return null;
        }
        session.matchedVersion = topics.version();
        return session.member.wish().regex();
    }

    /** Makes the member's next heartbeat match its regular expression again. */
    void forgetMatching(String memberId) {
        Session session = sessions.get(memberId);
        if (session != null) {
            session.matchedVersion = UNKNOWN_VERSION;
        }
    }

    /** Does nothing if the member has left, or has another regular expression by now. */
    void setMatches(String memberId, String regex, List<String> matches) {
        Session session = sessions.get(memberId);
        Wish before = session == null ? Wish.NONE : session.member.wish();
        if (session != null && before.regex().equals(regex) && !before.matches().equals(matches)) {
            Wish wish = before.withMatches(matches);
            requireRoom(wish.chars() - before.chars());
            session.setWish(wish);
            outdateAssignment();
        }
    }

    @Override
    public void setWithholding(boolean newWithholds, long nowMs) {
        if (newWithholds != withholds) {
            withholds = newWithholds;
            outdateAssignment();
        }
    }

    private void outdateAssignment() {
        topicsVersion = topics.version();
        dueVersion++;
    }

    private void membersChanged() {
        outdateAssignment();
        membersVersion = dueVersion;
    }

    boolean isAssignmentDue() {
        return assignedVersion < dueVersion;
    }

    /** Returns the task whose result this group needs, or null if its assignment is current. */
    @Nullable
    AssignmentTask dueAssignment() {
        return isAssignmentDue() ? new AssignmentTask(dueVersion, candidates(), topics) : null;
    }

    /**
     * Sets the targets, for {@link #resumeWaiters} to hand out. Begins a new epoch if the members or their targets have
     * changed. Does nothing if a later result was quicker.
     */
    void assign(AssignmentTask.Result result) {
        if (result.version() <= assignedVersion) {
            return;
        }
        boolean hasChanged = membersVersion > assignedVersion;
        for (Session session : sessions.values()) {
            IncrementalMember member = session.member;
            Set<AssignedPartition> target =
                    withholds ? Set.of() : result.targets().getOrDefault(AssignmentTask.placeOf(member), Set.of());
            if (!member.target().equals(target)) {
                session.member = member.withTarget(target);
                hasChanged = true;
            }
        }
        assignedVersion = result.version();
        assignor = result.assignor().label();
        epoch += hasChanged ? 1 : 0;
    }

    /** Returns whether any request has the assignment that it waits for, and no response yet. */
    boolean hasReadyWaiters() {
        return readyWaiters().findAny().isPresent();
    }

    private Stream<Waiter> readyWaiters() {
        return waiters.values().stream().filter(waiter -> waiter.version <= assignedVersion);
    }

    /** Responds to at most so many of the requests that have the assignment which they wait for. */
    void resumeWaiters(int countMax, long nowMs) {
        List<Waiter> ready = readyWaiters().limit(countMax).toList();
        // Collected once for all waiters. No two of them have a partition in both their targets.
        Set<AssignedPartition> owned = sessions.values().stream()
                .flatMap(session -> session.member.ownership().all())
                .collect(Collectors.toSet());
        for (Waiter waiter : ready) {
            Session session = waiter.session;
            waiters.remove(session.id());
            if (sessions.get(session.id()) == session) {
                session.isNew = false;
                reconcile(session, waiter.owned, () -> freeTarget(session, owned), nowMs);
                waiter.onReconciled.run();
            } else {
                waiter.onFailure.accept(GroupException.unknownMember(session.id()));
            }
        }
    }

    /** @param owned the partitions that the member reports, by topic id; null if they have not changed */
    private void reconcile(
            Session session,
            @Nullable Map<String, Set<Integer>> owned,
            Supplier<Set<AssignedPartition>> freeTarget,
            long nowMs) {
        IncrementalMember member = session.member;
        Ownership own = member.ownership();
        boolean isRevoking = !own.revoking().isEmpty()
                && (owned == null
                        || own.revoking().stream()
                                .anyMatch(each -> owned.getOrDefault(each.topicId(), Set.of())
                                        .contains(each.number())));
        if (isRevoking || isSettled(member)) {
            return;
        }
        Set<AssignedPartition> kept = new HashSet<>(own.assigned());
        if (kept.retainAll(member.target())) {
            Set<AssignedPartition> surplus = new HashSet<>(own.assigned());
            surplus.removeAll(kept);
            session.member = member.with(new Ownership(own.epoch(), own.previousEpoch(), kept, surplus));
            session.revokingSinceMs = nowMs;
            return;
        }
        kept.addAll(freeTarget.get());
        session.member = member.with(
                new Ownership(epoch, own.epoch() == epoch ? own.previousEpoch() : own.epoch(), kept, Set.of()));
    }

    /** Returns the partitions of the member's target that no other member owns. */
    private Set<AssignedPartition> freeTarget(Session session) {
        Set<AssignedPartition> free = new HashSet<>(session.member.target());
        sessions.values().stream()
                .filter(other -> other != session)
                .flatMap(other -> other.member.ownership().all())
                .forEach(free::remove);
        return free;
    }

    /** Like {@link #freeTarget(Session)}, given what all members own, this one included. */
    private static Set<AssignedPartition> freeTarget(Session session, Set<AssignedPartition> owned) {
        Set<AssignedPartition> revoking = session.member.ownership().revoking();
        return session.member.target().stream()
                .filter(partition -> !owned.contains(partition) || revoking.contains(partition))
                .collect(Collectors.toSet());
    }

    Roster<Session> roster() {
        return roster;
    }

    /** Puts a classic member that has joined in the place of its predecessor, and reconciles it now or later. */
    void admit(
            @Nullable Session known,
            Session session,
            Runnable onReconciled,
            Consumer<GroupException> onFailure,
            long nowMs) {
        Wish before = known == null ? Wish.NONE : known.member.wish();
        requireRoom(session.member.wish().chars() - before.chars());
        put(known, session, before);
        reconcileWhenAssigned(session, null, onReconciled, onFailure, nowMs);
    }

    void followTopics() {
        if (topicsVersion != topics.version()) {
            outdateAssignment();
        }
    }

    /** Returns whether the member has an epoch to enter, or partitions to give up or to take. */
    boolean canAdvance(Session session) {
        Ownership own = session.member.ownership();
        return !isSettled(session.member)
                && (own.epoch() != epoch
                        || !own.revoking().isEmpty()
                        || !own.assigned().containsAll(freeTarget(session)));
    }

    private Session findIncremental(MemberRef who) {
        Session session = roster.find(who);
        if (session.member.classic() != null) {
            throw GroupException.unknownMember(who.id());
        }
        return session;
    }

    private RenewedMember leave(Session session, int leaveEpoch, long nowMs) {
        dropWaiter(session.id());
        if (leaveEpoch == AWAY) {
            session.member = session.member.with(new Ownership(AWAY, AWAY, Set.of(), Set.of()));
            session.seenMs = nowMs;
        } else {
            sessions.remove(session.id());
            membersChanged();
        }
        return new RenewedMember(session.id(), leaveEpoch, 0, null);
    }

    @Override
    public List<GroupError> leave(List<MemberRef> leaving, long nowMs) {
        int before = sessions.size();
        List<GroupError> errors = new ArrayList<>();
        for (MemberRef who : leaving) {
            errors.add(roster.remove(who, session -> sessions.remove(session.id())));
        }
        if (sessions.size() < before) {
            membersChanged();
        }
        return errors;
    }

    /** A commit may cross the response that raises the member's epoch. It counts if the member owns its partitions. */
    @Override
    public void checkCommit(AdmitCommit commit, long nowMs) {
        IncrementalMember member = roster.find(commit.member()).member;
        Ownership own = member.ownership();
        boolean isCurrent = commit.epoch() == own.epoch()
                || (commit.epoch() == own.previousEpoch() && owns(member, commit.partitions()));
        if (commit.epoch() <= JOIN || !isCurrent) {
            if (member.classic() != null) {
                throw GroupException.illegalGeneration(own.epoch(), commit.epoch());
            }
            throw new GroupException(
                    GroupError.STALE_MEMBER_EPOCH,
                    "member epoch " + commit.epoch() + " is stale; commit again with epoch " + own.epoch());
        }
    }

    private static boolean owns(IncrementalMember member, Map<String, List<Integer>> partitions) {
        Map<String, List<Integer>> own = member.partitions();
        return partitions.entrySet().stream()
                .allMatch(topic ->
                        new HashSet<>(own.getOrDefault(topic.getKey(), List.of())).containsAll(topic.getValue()));
    }

    @Override
    public long deadlineMs() {
        return sessions.values().stream().mapToLong(Session::deadlineMs).min().orElse(NO_DEADLINE);
    }

    @Override
    public void expire(long nowMs) {
        if (sessions.values().removeIf(session -> session.deadlineMs() <= nowMs)) {
            membersChanged();
        }
    }

    @Override
    public void abort(GroupException cause) {
        waiters.values().forEach(waiter -> waiter.onFailure.accept(cause));
        waiters.clear();
    }

    /** Accepts the previous epoch from a member that has missed a response, if it owns nothing that it should not. */
    private Session findCurrent(RenewIncremental request) {
        Session session = findIncremental(request.member());
        Ownership own = session.member.ownership();
        if (request.epoch() != own.epoch()
                && !(request.epoch() == own.previousEpoch() && reportsOnly(request.owned(), own))) {
            throw new GroupException(
                    GroupError.FENCED_MEMBER_EPOCH,
                    "member epoch " + request.epoch() + " is fenced by epoch " + own.epoch()
                            + "; join the group again");
        }
        return session;
    }

    private static boolean reportsOnly(@Nullable Map<String, Set<Integer>> owned, Ownership own) {
        return owned != null
                && own.all()
                                .filter(each -> owned.getOrDefault(each.topicId(), Set.of())
                                        .contains(each.number()))
                                .count()
                        == owned.values().stream().mapToLong(Set::size).sum();
    }
}
