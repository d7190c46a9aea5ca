package io.ternmq.broker.member;

import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.Member;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.List;

/**
 * A snapshot of a consumer group.
 *
 * @param members sorted by client id
 * @param subscriptions sorted by topic
 */
public record ConsumerGroupView(
        String name, ConsumerKind kind, List<Member> members, List<TopicSubscription> subscriptions) {
    public ConsumerGroupView {
        members = List.copyOf(members);
        subscriptions = List.copyOf(subscriptions);
    }

    /**
     * Returns the sorted ids of the clients among which the group's queues are divided. Clients that connect through
     * the external address see the queues of all shards as one broker's, with different queue ids. Mixing such clients
     * with other members would leave queues unread. They are therefore included only if the group has no other members.
     */
    public static List<String> sharingIds(List<Member> members) {
        boolean allMerged =
                members.stream().allMatch(member -> member.connection().hasMergedQueues());
        return members.stream()
                .filter(member -> allMerged || !member.connection().hasMergedQueues())
                .map(Member::clientId)
                .distinct()
                .sorted()
                .toList();
    }
}
