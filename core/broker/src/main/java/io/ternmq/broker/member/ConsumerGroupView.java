package io.ternmq.broker.member;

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
}
