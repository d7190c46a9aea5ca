package io.ternmq.coordinator;

import io.ternmq.coordinator.ClassicMember.Share;
import io.ternmq.coordinator.GroupRequest.JoinClassic;
import io.ternmq.coordinator.GroupRequest.MemberRef;
import io.ternmq.coordinator.GroupRequest.SyncClassic;
import io.ternmq.coordinator.IncrementalGroup.Session;
import io.ternmq.coordinator.IncrementalMember.Ownership;
import io.ternmq.coordinator.IncrementalMember.Wish;
import io.ternmq.protocol.member.GroupState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the classic members of an incremental group, during a rolling change of protocol (KIP-848). Such a member is
 * never the leader, and its generation is its member epoch. A heartbeat tells it to join again, a join reports what it
 * still owns and reconciles it, and a sync returns its partitions. A join may wait for the assignment.
 */
record ClassicAdapter(IncrementalGroup group) implements ClassicRequests {

    @Override
    public void join(
            JoinClassic request, MemberOrigin origin, Consumer<GroupReply<JoinedGeneration>> reply, long nowMs) {
        MemberRef who = request.member();
        Session current = who.id().isEmpty() ? null : find(who);
        Session known = current == null ? group.roster().byInstance(who.instanceId()) : current;
        ClassicGroup.check(request, GroupState.CONSUMER, classicMembersExcept(known));
        if (known == null) {
            GroupLimits.requireAtMost("members", group.size() + 1L, GroupLimits.MEMBERS_MAX);
        }
        MemberIdentity identity = current == null
                ? origin.identity(ClassicGroup.newId(who, origin), who.instanceId(), nowMs)
                : current.member.identity();
        ClassicMember classic = ClassicMember.of(identity, request, Share.NONE);
        GroupConversion.requirePlainConsumer(request.protocolType(), classic);
        Ownership ownership = stillOwned(current == null ? Ownership.NONE : current.member.ownership(), classic);
        var session = new Session(
                new IncrementalMember(
                        identity,
                        Wish.of(classic),
                        ownership,
                        known == null ? Set.of() : known.member.target(),
                        classic),
                nowMs);
        if (current != null) {
            session.revokingSinceMs = current.revokingSinceMs;
        }
        Runnable respond = () -> reply.accept(GroupReply.of(new JoinedGeneration(
                identity.id(),
                session.member.ownership().epoch(),
                GroupState.CONSUMER,
                protocol(session),
                "",
                false,
                List.of())));
        group.admit(known, session, respond, failure -> reply.accept(failure.toReply()), nowMs);
    }

    private List<ClassicMember> classicMembersExcept(@Nullable Session known) {
        return group.candidates().stream()
                .filter(member -> known == null || !member.identity().id().equals(known.id()))
                .flatMap(member -> Stream.ofNullable(member.classic()))
                .toList();
    }

    private static Ownership stillOwned(Ownership own, ClassicMember joined) {
        Map<String, Set<Integer>> reported = new HashMap<>();
        ConsumerFormat.owned(joined).forEach((topic, numbers) -> reported.put(topic, new HashSet<>(numbers)));
        Predicate<AssignedPartition> isReported =
                each -> reported.getOrDefault(each.topic(), Set.of()).contains(each.number());
        return new Ownership(
                own.epoch(),
                own.previousEpoch(),
                own.assigned().stream().filter(isReported).collect(Collectors.toSet()),
                own.revoking().stream().filter(isReported).collect(Collectors.toSet()));
    }

    @Override
    public void sync(SyncClassic request, Consumer<GroupReply<SyncedGroup>> reply, long nowMs) {
        Session session = findCurrent(request.member(), request.generation(), nowMs);
        // A member that joined before the conversion expects the protocol that was elected then.
        String protocol = Objects.requireNonNullElse(request.protocol(), protocol(session));
        reply.accept(GroupReply.of(new SyncedGroup(
                GroupState.CONSUMER,
                protocol,
                ConsumerFormat.assignment(session.member.ownership().assigned()))));
    }

    @Override
    public void heartbeat(MemberRef who, int memberGeneration, long nowMs) {
        Session session = findCurrent(who, memberGeneration, nowMs);
        group.followTopics();
        if (group.canAdvance(session)) {
            session.joinDeadlineMs = Math.min(
                    session.joinDeadlineMs, nowMs + session.member.wish().rebalanceTimeoutMs());
            throw GroupException.rebalancing();
        }
    }

    private static String protocol(Session session) {
        return Objects.requireNonNull(session.member.classic())
                .protocols()
                .get(0)
                .name();
    }

    private Session find(MemberRef who) {
        Session session = group.roster().find(who);
        if (session.member.classic() == null) {
            throw GroupException.unknownMember(who.id());
        }
        return session;
    }

    private Session findCurrent(MemberRef who, int generation, long nowMs) {
        Session session = find(who);
        if (generation != session.member.ownership().epoch()) {
            throw GroupException.illegalGeneration(session.member.ownership().epoch(), generation);
        }
        session.seenMs = nowMs;
        return session;
    }
}
