package io.ternmq.kafka.share;

import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.kafka.api.ShareGroupHeartbeatApi.AssignedTopic;
import io.ternmq.kafka.api.ShareGroupHeartbeatApi.Assignment;
import io.ternmq.kafka.api.ShareGroupHeartbeatApi.Request;
import io.ternmq.kafka.api.ShareGroupHeartbeatApi.Response;
import io.ternmq.kafka.codec.KafkaError;
import io.ternmq.kafka.connection.ApiHandler;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.KafkaExchange;
import io.ternmq.kafka.metadata.KafkaBrokers;
import io.ternmq.kafka.metadata.KafkaTopics;
import io.ternmq.kafka.share.ShareMembers.ShareMember;
import io.ternmq.node.Node;
import io.ternmq.node.messaging.TopicPartitions;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Assigns all partitions of its topics to each member. That needs no history, so a failover fences nobody. */
final class ShareHeartbeatHandler implements ApiHandler<Request, Response> {
    private static final int LEAVE_EPOCH = -1;
    private static final int TOPICS_MAX = LimitKind.KAFKA_SHARE_PARTITIONS.max();
    private static final int INTERVAL_MS = 5_000;

    private final Node node;
    private final KafkaTopics topics;
    private final KafkaBrokers brokers;
    private final ShareMembers members;

    /** Marks a connection whose member is removed when it closes. */
    private static final class Watched {}

    ShareHeartbeatHandler(Node node, KafkaTopics topics, KafkaBrokers brokers, ShareMembers members) {
        this.node = node;
        this.topics = topics;
        this.brokers = brokers;
        this.members = members;
    }

    @Override
    public void handle(Request request, KafkaExchange<Response> exchange) {
        KafkaConnection client = exchange.connection();
        var _ = client.attachment(Watched.class, () -> {
            client.onClose(() -> members.remove(client));
            return new Watched();
        });
        try {
            exchange.respond(heartbeat(request, client));
        } catch (ShareException failure) {
            exchange.respond(new Response(0, failure.error(), failure.getMessage(), null, 0, 0, null));
        }
    }

    private Response heartbeat(Request request, KafkaConnection client) {
        String group = ShareIds.group(client, request.groupId());
        String id = ShareIds.member(request.memberId());
        if (request.memberEpoch() == LEAVE_EPOCH) {
            members.remove(client);
            return new Response(0, KafkaError.NONE, null, id, LEAVE_EPOCH, 0, null);
        }
        if (brokers.controller(client).id() != brokers.own(client).id()) {
            members.remove(client);
            throw new ShareException(KafkaError.NOT_COORDINATOR, "another broker lists the members");
        }
        ShareMember known = members.get(client);
        ShareMember before =
                known != null && known.group().equals(group) && known.id().equals(id) ? known : null;
        List<String> subscription = subscription(request, before, client);
        List<TopicPartitions> assignment =
                subscription.stream().map(topics::find).filter(Objects::nonNull).toList();
        boolean isChanged = before == null
                || before.epoch() != request.memberEpoch()
                || !before.assignment().equals(assignment);
        int epoch = isChanged ? Math.max(1, request.memberEpoch() + 1) : request.memberEpoch();
        members.put(
                client,
                new ShareMember(
                        group,
                        id,
                        epoch,
                        client.id(),
                        "/" + client.address().toSocketAddress().getHostString(),
                        subscription,
                        assignment,
                        node.timeMs()));
        var assigned = new Assignment(assignment.stream()
                .map(topic -> new AssignedTopic(topic.id(), partitions(topic)))
                .toList());
        return new Response(
                0,
                KafkaError.NONE,
                null,
                id,
                epoch,
                INTERVAL_MS,
                isChanged || request.subscribedTopicNames() != null ? assigned : null);
    }

    static List<Integer> partitions(TopicPartitions topic) {
        return IntStream.range(0, topic.count()).boxed().toList();
    }

    private static List<String> subscription(Request request, @Nullable ShareMember before, KafkaConnection client) {
        List<String> names = request.subscribedTopicNames();
        if (names == null && before != null) {
            names = before.subscription();
        } else if (names == null) {
            throw new ShareException(
                    request.memberEpoch() == 0 ? KafkaError.INVALID_REQUEST : KafkaError.UNKNOWN_MEMBER_ID,
                    "subscribed topics: null (expected: those of the new member)");
        }
        if (names.size() > TOPICS_MAX) {
            client.hit(LimitKind.KAFKA_SHARE_PARTITIONS);
            throw new ShareException(
                    KafkaError.INVALID_REQUEST,
                    "subscribed topics: " + names.size() + " (expected: at most " + TOPICS_MAX + ")");
        }
        if (!names.stream().map(NameEscaping::escape).allMatch(client.principal()::mayViewTopic)) {
            throw new ShareException(KafkaError.TOPIC_AUTHORIZATION_FAILED, "no right on one of the subscribed topics");
        }
        return names.stream().distinct().sorted().toList();
    }
}
