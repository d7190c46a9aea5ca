package io.ternmq.grpc.client;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SubscriptionEntry;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.convert.FilterExpressions;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.protocol.member.TopicSubscription;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The parts of a client's settings that are retained after the settings exchange.
 *
 * @param topics the topics it declares for sending; empty for a consumer
 * @param group its consumer group; empty for a producer
 */
record ClientRole(ClientType type, Set<String> topics, Optional<String> group, List<TopicSubscription> subscriptions) {
    private static final long TOPIC_BYTES = 64;
    private static final int MEMBERSHIP_BYTES = 1_024;

    /**
     * @param nowMs the subscription version; newer ones replace older ones
     * @throws CallRejectedException if a name is invalid or the client type is not supported
     */
    static ClientRole of(Settings settings, long nowMs) {
        ClientRole role = settings.hasPublishing() ? producer(settings) : consumer(settings, nowMs);
        if (role.type == ClientType.LITE_PUSH_CONSUMER || role.type == ClientType.LITE_SIMPLE_CONSUMER) {
            throw new CallRejectedException(Code.UNSUPPORTED, "lite consumers are not supported");
        }
        return role;
    }

    /** Returns the total length of the topic names, group name and filters, as a rough measure of memory use. */
    long chars() {
        long chars = group.map(String::length).orElse(0);
        chars += topics.stream().mapToLong(String::length).sum();
        for (TopicSubscription topicSubscription : subscriptions) {
            chars += topicSubscription.topic().length()
                    + topicSubscription.expression().length();
        }
        return chars;
    }

    /** Returns the estimated heap size of the client's topic names, group name and subscriptions, in bytes. */
    long heapBytes() {
        long bytes =
                topics.stream().mapToLong(topic -> TOPIC_BYTES + topic.length()).sum();
        return bytes
                + subscriptions.stream().mapToLong(TopicSubscription::heldBytes).sum();
    }

    /** Returns an upper bound of {@link #heapBytes} plus the memory of its group memberships. */
    long heapBytesWithMemberships() {
        return 2 * heapBytes() + (long) MEMBERSHIP_BYTES * (topics.size() + 1);
    }

    private static ClientRole producer(Settings settings) {
        List<Resource> topics = settings.getPublishing().getTopicsList();
        return new ClientRole(
                settings.getClientType(),
                topics.stream().map(NameRules::topic).collect(Collectors.toUnmodifiableSet()),
                Optional.empty(),
                List.of());
    }

    private static ClientRole consumer(Settings settings, long nowMs) {
        String group = NameRules.group(settings.getSubscription().getGroup());
        List<SubscriptionEntry> entries = settings.getSubscription().getSubscriptionsList();
        return new ClientRole(
                settings.getClientType(),
                Set.of(),
                Optional.of(group),
                entries.stream()
                        .map(entry -> FilterExpressions.subscription(
                                NameRules.topic(entry.getTopic()), entry.getExpression(), nowMs))
                        .toList());
    }
}
