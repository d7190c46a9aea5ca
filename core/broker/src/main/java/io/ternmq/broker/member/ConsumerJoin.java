package io.ternmq.broker.member;

import io.ternmq.protocol.member.ConsumerKind;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * The part of a heartbeat that concerns one consumer group.
 *
 * @param subscriptions all subscriptions; empty if {@code abridged}
 * @param abridged whether the client omitted its unchanged subscriptions
 * @param fingerprint a hash of the client's subscriptions; 0 if the client does not support it
 * @param notifyMembers whether to notify the members of group changes
 */
public record ConsumerJoin(
        String group,
        ConsumerKind kind,
        Collection<TopicSubscription> subscriptions,
        boolean abridged,
        int fingerprint,
        boolean notifyMembers) {
    public ConsumerJoin {
        subscriptions = List.copyOf(subscriptions);
    }

    ConsumerJoin only(Predicate<String> topics) {
        List<TopicSubscription> kept =
                subscriptions.stream().filter(each -> topics.test(each.topic())).toList();
        return new ConsumerJoin(group, kind, kept, abridged, fingerprint, notifyMembers);
    }
}
