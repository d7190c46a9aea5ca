package io.ternmq.coordinator;

import io.ternmq.shard.record.RecordInput;
import io.ternmq.shard.record.RecordOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A member of a group whose partitions the coordinator assigns.
 *
 * @param target the partitions that it should own in the group's epoch
 * @param classic its last join, without a share, if it uses the classic protocol; never before feature level V0_2
 */
public record IncrementalMember(
        MemberIdentity identity,
        Wish wish,
        Ownership ownership,
        Set<AssignedPartition> target,
        @Nullable ClassicMember classic)
        implements MemberState {

    /**
     * What a member asks for. Each text is empty if it has not named one.
     *
     * @param topics the topics that it names
     * @param matches the topics that the regular expression matches, and that the member may see
     */
    public record Wish(
            int rebalanceTimeoutMs,
            String rack,
            String assignor,
            List<String> topics,
            String regex,
            List<String> matches) {
        static final Wish NONE = new Wish(0, "", "", List.of(), "", List.of());

        static Wish of(ClassicMember member) {
            return new Wish(member.rebalanceTimeoutMs(), "", "", member.topics(), "", List.of());
        }

        Set<String> allTopics() {
            return Stream.concat(topics.stream(), matches.stream()).collect(Collectors.toSet());
        }

        Wish withMatches(List<String> newMatches) {
            return new Wish(rebalanceTimeoutMs, rack, assignor, topics, regex, newMatches);
        }

        long chars() {
            return Stream.concat(topics.stream(), matches.stream())
                    .mapToLong(topic -> topic.length() + 1L)
                    .sum();
        }
    }

    /**
     * What a member owns. No other member gets these partitions.
     *
     * @param previousEpoch the epoch that it has if it missed the last response
     * @param revoking the partitions that it was told to give up, until it confirms that
     */
    public record Ownership(
            int epoch, int previousEpoch, Set<AssignedPartition> assigned, Set<AssignedPartition> revoking) {
        static final Ownership NONE = new Ownership(0, 0, Set.of(), Set.of());

        Stream<AssignedPartition> all() {
            return Stream.concat(assigned.stream(), revoking.stream());
        }
    }

    IncrementalMember with(Wish newWish) {
        return new IncrementalMember(identity, newWish, ownership, target, classic);
    }

    IncrementalMember with(Ownership newOwnership) {
        return new IncrementalMember(identity, wish, newOwnership, target, classic);
    }

    IncrementalMember withTarget(Set<AssignedPartition> newTarget) {
        return new IncrementalMember(identity, wish, ownership, newTarget, classic);
    }

    @Override
    public Map<String, List<Integer>> partitions() {
        Map<String, List<Integer>> all = new TreeMap<>();
        wish.allTopics().forEach(topic -> all.put(topic, new ArrayList<>()));
        ownership
                .all()
                .sorted(AssignedPartition.ORDER)
                .forEach(each -> all.computeIfAbsent(each.topic(), topic -> new ArrayList<>())
                        .add(each.number()));
        return all;
    }

    @Override
    public void encode(RecordOutput out) {
        out.intValue(wish.rebalanceTimeoutMs).string(wish.rack).string(wish.assignor);
        MemberRows.writeNames(wish.topics, out);
        MemberRows.writeNames(wish.matches, out.string(wish.regex));
        out.intValue(ownership.epoch).intValue(ownership.previousEpoch);
        Stream.of(ownership.assigned, ownership.revoking, target).forEach(set -> AssignedPartition.encode(set, out));
        if (classic != null) {
            classic.encode(out);
        }
    }

    static IncrementalMember decode(MemberIdentity identity, RecordInput in) {
        return new IncrementalMember(
                identity,
                new Wish(
                        in.intValue(),
                        in.string(),
                        in.string(),
                        MemberRows.readNames(in),
                        in.string(),
                        MemberRows.readNames(in)),
                new Ownership(in.intValue(), in.intValue(), AssignedPartition.decode(in), AssignedPartition.decode(in)),
                AssignedPartition.decode(in),
                in.isAtEnd() ? null : ClassicMember.decode(identity, Map.of(), in));
    }
}
