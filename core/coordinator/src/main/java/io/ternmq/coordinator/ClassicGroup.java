package io.ternmq.coordinator;

import io.ternmq.coordinator.ClassicMember.Protocol;
import io.ternmq.coordinator.ClassicMember.Share;
import io.ternmq.coordinator.GroupRequest.AdmitCommit;
import io.ternmq.coordinator.GroupRequest.JoinClassic;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.SyncClassic;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.member.GroupState.Phase;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A group with the classic protocol. A change of members or subscriptions leads to {@code PREPARING_REBALANCE}. Once
 * all members have joined again, or were removed for being late, a new generation begins in
 * {@code COMPLETING_REBALANCE}. The leader's assignment then makes it {@code STABLE}.
 */
final class ClassicGroup implements GroupMachine, ClassicRequests {
    private static final int ID_PREFIX_CHARS_MAX = 200;

    private final Map<String, Session> sessions = new LinkedHashMap<>();
    private final Roster<Session> roster = new Roster<>(sessions, session -> session.member.identity());

    /** The deadlines of the ids that were handed out and not used yet. */
    private final Map<String, Long> offeredIds = new HashMap<>();

    private Phase phase;
    private int generation;
    private String protocolType;
    private String protocol;
    private String leader;
    private long phaseDeadlineMs = NO_DEADLINE;
    private long initialDelayMs;
    private boolean withholds;

    /** Whether the members have got no partitions, instead of those that their leader has assigned. */
    private boolean isWithheld;

    /** Until when the first rebalance of an empty group waits for further members. */
    private long initialDeadlineMs = NO_DEADLINE;

    private static final class Session {
        ClassicMember member;
        long seenMs;

        @Nullable
        Consumer<GroupReply<JoinedGeneration>> join;

        @Nullable
        Consumer<GroupReply<SyncedGroup>> sync;

        Session(ClassicMember member, long nowMs) {
            this.member = member;
            this.seenMs = nowMs;
        }

        String id() {
            return member.identity().id();
        }

        /** A member sends no heartbeats while it waits. */
        long deadlineMs() {
            return join != null || sync != null ? NO_DEADLINE : seenMs + member.sessionTimeoutMs();
        }

        void completeJoin(GroupReply<JoinedGeneration> reply) {
            if (join != null) {
                join.accept(reply);
                join = null;
            }
        }

        void completeSync(GroupReply<SyncedGroup> reply) {
            if (sync != null) {
                sync.accept(reply);
                sync = null;
            }
        }

        void fail(GroupException cause) {
            completeJoin(cause.toReply());
            completeSync(cause.toReply());
        }
    }

    /** Resumes a stored group. All timeouts begin again. */
    ClassicGroup(GroupState state, List<ClassicMember> members, long nowMs) {
        this.generation = state.epoch();
        this.protocolType = state.protocolType();
        this.protocol = state.protocol();
        this.leader = state.leader();
        this.phase = state.phase();
        members.forEach(member -> sessions.put(member.identity().id(), new Session(member, nowMs)));
        isWithheld = !members.isEmpty()
                && members.stream().allMatch(member -> member.share().isWithheld());
        // A restore removes the members, whatever the phase.
        enter(members.isEmpty() ? Phase.EMPTY : state.phase(), nowMs);
    }

    /** Sets how long the first rebalance waits after each new member, within the first member's rebalance timeout. */
    void setInitialDelay(long delayMs) {
        initialDelayMs = delayMs;
    }

    @Override
    public void setWithholding(boolean newWithholds, long nowMs) {
        withholds = newWithholds;
        if (phase == Phase.STABLE && isWithheld != mustWithhold()) {
            rebalance(nowMs);
        }
    }

    /** Members such as those of Kafka Streams depend on their own assignor. They keep their partitions. */
    private boolean mustWithhold() {
        return withholds
                && sessions.values().stream()
                        .allMatch(session -> GroupConversion.isPlainConsumer(protocolType, session.member));
    }

    @Override
    public GroupState state() {
        return new GroupState(GroupState.Type.CLASSIC, phase, generation, protocolType, protocol, leader);
    }

    @Override
    public List<ClassicMember> members() {
        return sessions.values().stream().map(session -> session.member).toList();
    }

    @Override
    public int size() {
        return sessions.size() + offeredIds.size();
    }

    /** Responds once the next generation begins, or at once if the member's join needs no rebalance. */
    @Override
    public void join(
            JoinClassic request, MemberOrigin origin, Consumer<GroupReply<JoinedGeneration>> reply, long nowMs) {
        MemberRef who = request.member();
        boolean isNew = who.id().isEmpty() || (who.instanceId() == null && offeredIds.containsKey(who.id()));
        Session known = isNew ? roster.byInstance(who.instanceId()) : roster.find(who);
        List<ClassicMember> others = sessions.values().stream()
                .filter(session -> session != known)
                .map(session -> session.member)
                .toList();
        check(request, protocolType, others);
        String id = who.id().isEmpty() ? newId(who, origin) : who.id();
        if (known == null && who.id().isEmpty()) {
            GroupLimits.requireAtMost("members", size() + 1L, GroupLimits.MEMBERS_MAX);
            if (who.instanceId() == null && request.confirmsId()) {
                offeredIds.put(id, nowMs + request.sessionTimeoutMs());
                reply.accept(new GroupReply<>(GroupError.MEMBER_ID_REQUIRED, "", JoinedGeneration.without(id)));
                return;
            }
        }
        offeredIds.remove(id);
        var member = ClassicMember.of(
                known == null || isNew ? origin.identity(id, who.instanceId(), nowMs) : known.member.identity(),
                request,
                known == null ? Share.NONE : known.member.share());
        var session = new Session(member, nowMs);
        session.join = reply;
        boolean isSameType = protocolType.equals(request.protocolType());
        protocolType = request.protocolType();
        String formerLeader = leader;
        replace(known, session);
        if (known == null && initialDelayMs > 0 && (phase == Phase.EMPTY || initialDeadlineMs != NO_DEADLINE)) {
            initialDeadlineMs = nowMs + initialDelayMs;
        }
        if (known == null || !isSameType || needsRebalance(known.member, member)) {
            rebalance(nowMs);
        } else if (isNew && !request.maySkipAssignment()) {
            // A restarted leader that cannot be told to skip the assignment must take itself for a follower.
            session.completeJoin(joined(session, formerLeader, false));
        } else {
            session.completeJoin(joined(session, leader, isNew && id.equals(leader)));
        }
    }

    /** Throws unless the request is valid, and fits the other members, which have this protocol type. */
    static void check(JoinClassic request, String protocolType, List<ClassicMember> others) {
        int timeoutMs = request.sessionTimeoutMs();
        if (timeoutMs < GroupLimits.SESSION_TIMEOUT_MS_MIN || timeoutMs > GroupLimits.SESSION_TIMEOUT_MS_MAX) {
            throw new GroupException(
                    GroupError.INVALID_SESSION_TIMEOUT,
                    "session timeout: " + timeoutMs + " ms (expected: " + GroupLimits.SESSION_TIMEOUT_MS_MIN + ".."
                            + GroupLimits.SESSION_TIMEOUT_MS_MAX + ")");
        }
        GroupLimits.requireId("instance id", request.member().instanceId());
        GroupLimits.requireId("protocol type", request.protocolType());
        GroupLimits.requireAtMost("protocols", request.protocols().size(), GroupLimits.PROTOCOLS_MAX);
        request.protocols().forEach(offered -> GroupLimits.requireId("protocol", offered.name()));
        boolean isCompatible = !request.protocolType().isEmpty()
                && (others.isEmpty() || request.protocolType().equals(protocolType))
                && request.protocols().stream()
                        .anyMatch(offered -> others.stream().allMatch(other -> other.supports(offered.name())));
        if (!isCompatible) {
            throw new GroupException(
                    GroupError.INCONSISTENT_GROUP_PROTOCOL,
                    "protocols: "
                            + request.protocols().stream().map(Protocol::name).toList() + " of type '"
                            + request.protocolType() + "' (expected: one that all members support)");
        }
        long bytes = Stream.concat(
                        request.protocols().stream(), others.stream().flatMap(other -> other.protocols().stream()))
                .mapToLong(each -> each.metadata().length)
                .sum();
        GroupLimits.requireAtMost("bytes of all subscriptions", bytes, GroupLimits.METADATA_BYTES_MAX);
    }

    static String newId(MemberRef who, MemberOrigin origin) {
        var id = new StringBuilder();
        Objects.requireNonNullElse(who.instanceId(), origin.clientId())
                .codePoints()
                .limit(ID_PREFIX_CHARS_MAX)
                .forEach(id::appendCodePoint);
        return id.append('-').append(origin.uniqueId()).toString();
    }

    private void replace(@Nullable Session known, Session session) {
        if (known != null && known.id().equals(session.id())) {
            known.fail(GroupException.rebalancing());
        } else if (known != null) {
            known.fail(GroupException.fencedInstance(
                    String.valueOf(known.member.identity().instanceId())));
            sessions.remove(known.id());
            leader = leader.equals(known.id()) ? session.id() : leader;
        }
        sessions.put(session.id(), session);
    }

    private boolean needsRebalance(ClassicMember before, ClassicMember now) {
        String id = now.identity().id();
        if (!before.identity().id().equals(id)) {
            // A static member has restarted. An assignment in progress would name its old id.
            return phase != Phase.STABLE
                    || !before.topics().equals(now.topics())
                    || !electProtocol().equals(protocol);
        }
        // The leader joins again when it sees that partitions have changed.
        return phase == Phase.PREPARING_REBALANCE
                || !before.hasProtocols(now.protocols())
                || (phase == Phase.STABLE && id.equals(leader));
    }

    private void rebalance(long nowMs) {
        if (phase != Phase.PREPARING_REBALANCE) {
            for (Session session : sessions.values()) {
                session.seenMs = session.sync == null ? session.seenMs : nowMs;
                session.completeSync(GroupException.rebalancing().toReply());
            }
            enter(Phase.PREPARING_REBALANCE, nowMs);
        }
        boolean isDelayed = initialDeadlineMs != NO_DEADLINE && !sessions.isEmpty();
        if (!isDelayed && sessions.values().stream().allMatch(session -> session.join != null)) {
            beginGeneration(nowMs);
        }
    }

    private void beginGeneration(long nowMs) {
        generation++;
        initialDeadlineMs = NO_DEADLINE;
        List<Session> joining = sessions.values().stream()
                .filter(session -> session.join != null)
                .toList();
        if (joining.stream().noneMatch(session -> session.id().equals(leader))) {
            leader = joining.isEmpty() ? "" : joining.get(0).id();
        }
        protocol = electProtocol();
        enter(sessions.isEmpty() ? Phase.EMPTY : Phase.COMPLETING_REBALANCE, nowMs);
        for (Session session : joining) {
            session.seenMs = nowMs;
            session.completeJoin(joined(session, leader, false));
        }
    }

    private void enter(Phase next, long nowMs) {
        phase = next;
        phaseDeadlineMs = next == Phase.EMPTY || next == Phase.STABLE
                ? NO_DEADLINE
                : nowMs
                        + members().stream()
                                .mapToInt(ClassicMember::rebalanceTimeoutMs)
                                .max()
                                .orElse(0);
    }

    /** Each member votes for the first of its protocols that all support. */
    private String electProtocol() {
        List<ClassicMember> members = members();
        Set<String> candidates = members.stream()
                .limit(1)
                .flatMap(first -> first.protocols().stream().map(Protocol::name))
                .filter(name -> members.stream().allMatch(member -> member.supports(name)))
                .collect(Collectors.toSet());
        Map<String, Long> votes = members.stream()
                .flatMap(member -> member.protocols().stream()
                        .map(Protocol::name)
                        .filter(candidates::contains)
                        .limit(1))
                .collect(Collectors.groupingBy(name -> name, TreeMap::new, Collectors.counting()));
        return votes.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }

    private GroupReply<JoinedGeneration> joined(Session session, String leaderId, boolean skipsAssignment) {
        List<JoinedGeneration.Subscriber> all = session.id().equals(leaderId)
                ? members().stream()
                        .map(member -> new JoinedGeneration.Subscriber(
                                member.identity().id(), member.identity().instanceId(), member.metadata(protocol)))
                        .toList()
                : List.of();
        return GroupReply.of(
                new JoinedGeneration(session.id(), generation, protocolType, protocol, leaderId, skipsAssignment, all));
    }

    /** Responds once the leader has sent the generation's assignment. */
    @Override
    public void sync(SyncClassic request, Consumer<GroupReply<SyncedGroup>> reply, long nowMs) {
        Session session = findCurrent(request.member(), request.generation(), nowMs);
        if (phase == Phase.PREPARING_REBALANCE) {
            throw GroupException.rebalancing();
        }
        if ((request.protocolType() != null && !request.protocolType().equals(protocolType))
                || (request.protocol() != null && !request.protocol().equals(protocol))) {
            throw new GroupException(
                    GroupError.INCONSISTENT_GROUP_PROTOCOL,
                    "protocol: " + request.protocol() + " (expected: " + protocol + " of type " + protocolType + ")");
        }
        long bytes = request.shares().values().stream()
                .mapToLong(share -> share.assignment().length)
                .sum();
        GroupLimits.requireAtMost("bytes of all assignments", bytes, GroupLimits.METADATA_BYTES_MAX);
        session.completeSync(GroupException.rebalancing().toReply());
        session.sync = reply;
        if (phase == Phase.STABLE) {
            completeSync(session, nowMs);
        } else if (session.id().equals(leader)) {
            enter(Phase.STABLE, nowMs);
            for (Session each : sessions.values()) {
                each.member = each.member.with(request.shares().getOrDefault(each.id(), Share.NONE));
            }
            isWithheld = mustWithhold();
            for (Session each : sessions.values()) {
                each.member = isWithheld ? each.member.with(Share.withheld(each.member)) : each.member;
                completeSync(each, nowMs);
            }
        }
    }

    private void completeSync(Session session, long nowMs) {
        if (session.sync != null) {
            session.seenMs = nowMs;
            session.completeSync(GroupReply.of(new SyncedGroup(
                    protocolType, protocol, session.member.share().assignment())));
        }
    }

    @Override
    public void heartbeat(MemberRef who, int memberGeneration, long nowMs) {
        var _ = findCurrent(who, memberGeneration, nowMs);
        if (phase == Phase.PREPARING_REBALANCE) {
            throw GroupException.rebalancing();
        }
    }

    @Override
    public List<GroupError> leave(List<MemberRef> leaving, long nowMs) {
        int before = sessions.size();
        List<GroupError> errors = new ArrayList<>();
        for (MemberRef who : leaving) {
            errors.add(offeredIds.remove(who.id()) == null ? roster.remove(who, this::remove) : GroupError.NONE);
        }
        if (sessions.size() < before) {
            rebalance(nowMs);
        }
        return errors;
    }

    @Override
    public void checkCommit(AdmitCommit commit, long nowMs) {
        var _ = findCurrent(commit.member(), commit.epoch(), nowMs);
        if (phase == Phase.COMPLETING_REBALANCE) {
            throw GroupException.rebalancing();
        }
    }

    @Override
    public long deadlineMs() {
        return LongStream.concat(
                        sessions.values().stream().mapToLong(Session::deadlineMs),
                        offeredIds.values().stream().mapToLong(Long::longValue))
                .reduce(Math.min(phaseDeadlineMs, initialDeadlineMs), Math::min);
    }

    @Override
    public void expire(long nowMs) {
        offeredIds.values().removeIf(deadlineMs -> deadlineMs <= nowMs);
        boolean isOverdue = Math.min(phaseDeadlineMs, initialDeadlineMs) <= nowMs;
        boolean wasJoining = phase == Phase.PREPARING_REBALANCE;
        List<Session> expired = sessions.values().stream()
                .filter(session -> session.deadlineMs() <= nowMs || (isOverdue && isLate(session)))
                .toList();
        expired.forEach(this::remove);
        if (isOverdue && wasJoining && sessions.values().stream().anyMatch(session -> session.join != null)) {
            beginGeneration(nowMs);
        } else if (isOverdue || !expired.isEmpty()) {
            rebalance(nowMs);
            if (phaseDeadlineMs <= nowMs) {
                enter(phase, nowMs);
            }
        }
    }

    /** A static member may miss a rebalance; only its session timeout removes it. */
    private boolean isLate(Session session) {
        return phase == Phase.PREPARING_REBALANCE
                ? session.join == null && session.member.identity().instanceId() == null
                : session.sync == null;
    }

    private void remove(Session session) {
        sessions.remove(session.id());
        session.fail(GroupException.unknownMember(session.id()));
    }

    @Override
    public void abort(GroupException cause) {
        sessions.values().forEach(session -> session.fail(cause));
    }

    /** Finds a member of the current generation, and renews its session. */
    private Session findCurrent(MemberRef who, int memberGeneration, long nowMs) {
        Session session = roster.find(who);
        if (memberGeneration != generation) {
            throw GroupException.illegalGeneration(generation, memberGeneration);
        }
        session.seenMs = nowMs;
        return session;
    }
}
