package io.ternmq.coordinator;

import io.ternmq.coordinator.ClassicMember.Protocol;
import io.ternmq.coordinator.ClassicMember.Share;
import io.ternmq.coordinator.IncrementalMember.Ownership;
import io.ternmq.coordinator.IncrementalMember.Wish;
import io.ternmq.protocol.member.GroupState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Converts a group between the two protocols. Its members keep their ids, generations and partitions. */
final class GroupConversion {
    private static final String STREAMS_ASSIGNOR = "stream";

    private GroupConversion() {}

    /** Leaves the classic group unchanged. */
    static IncrementalGroup toIncremental(ClassicGroup group, AssignableTopics topics, long nowMs) {
        GroupState state = group.state();
        Map<String, List<AssignedPartition>> known = new HashMap<>();
        Function<String, List<AssignedPartition>> byTopic = topic -> known.computeIfAbsent(topic, topics::partitions);
        List<IncrementalMember> members = new ArrayList<>();
        for (ClassicMember member : group.members()) {
            requirePlainConsumer(state.protocolType(), member);
            Set<AssignedPartition> assigned = existing(member.share().partitions(), byTopic);
            // A cooperative member confirms a revocation only by its next join.
            Set<AssignedPartition> revoking = existing(ConsumerFormat.owned(member), byTopic);
            revoking.removeAll(assigned);
            members.add(new IncrementalMember(
                    member.identity(),
                    Wish.of(member),
                    new Ownership(state.epoch(), state.epoch(), assigned, revoking),
                    assigned,
                    member.with(Share.NONE)));
        }
        return new IncrementalGroup(state, members, topics, nowMs);
    }

    /** Returns whether the coordinator can replace the member's assignment. */
    static boolean isPlainConsumer(String protocolType, ClassicMember member) {
        try {
            if (needsOwnAssignor(protocolType, member)) {
                return false;
            }
            var _ = ConsumerFormat.owned(member);
            return true;
        } catch (GroupException unknownFormat) {
            return false;
        }
    }

    private static boolean needsOwnAssignor(String protocolType, ClassicMember member) {
        return !protocolType.equals(GroupState.CONSUMER)
                || member.supports(STREAMS_ASSIGNOR)
                || ConsumerFormat.hasUserData(member.share().assignment());
    }

    /** Throws if the member depends on its own assignor, which the coordinator's would replace. */
    static void requirePlainConsumer(String protocolType, ClassicMember member) {
        if (needsOwnAssignor(protocolType, member)) {
            throw new GroupException(
                    GroupError.INCONSISTENT_GROUP_PROTOCOL,
                    "protocols: "
                            + member.protocols().stream().map(Protocol::name).toList() + " of type '" + protocolType
                            + "' (expected: a consumer's assignor without user data, to mix group protocols)");
        }
    }

    private static Set<AssignedPartition> existing(
            Map<String, List<Integer>> partitions, Function<String, List<AssignedPartition>> byTopic) {
        Set<AssignedPartition> found = new HashSet<>();
        partitions.forEach((topic, numbers) -> {
            List<AssignedPartition> all = byTopic.apply(topic);
            numbers.stream()
                    .filter(number -> number >= 0 && number < all.size())
                    .map(all::get)
                    .forEach(found::add);
        });
        return found;
    }

    /**
     * Converts an incremental group that has only classic members, and returns any other group as it is. The group must
     * be stable first, because a classic group has one generation, and would fence the members of earlier epochs.
     */
    static GroupMachine toClassicIfDue(GroupMachine machine, long nowMs) {
        if (!(machine instanceof IncrementalGroup group)
                || group.isAssignmentDue()
                || group.hasReadyWaiters()
                || group.members().stream().anyMatch(member -> member.classic() == null)
                || group.state().phase() != GroupState.Phase.STABLE) {
            return machine;
        }
        List<ClassicMember> members = group.members().stream()
                .map(member -> Objects.requireNonNull(member.classic())
                        .with(new Share(
                                ConsumerFormat.assignment(member.ownership().assigned()), member.partitions())))
                .toList();
        var state = new GroupState(
                GroupState.Type.CLASSIC,
                GroupState.Phase.PREPARING_REBALANCE,
                group.state().epoch(),
                GroupState.CONSUMER,
                "",
                "");
        return new ClassicGroup(state, members, nowMs);
    }
}
