package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.client.TransactionProducers;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.ShardMessaging;
import java.util.List;

/**
 * Handles send requests. A request's messages are stored atomically in one queue of one topic. Callable from any event
 * loop.
 */
public final class SendHandler {
    private final Messaging allShards;
    private final ShardMessaging messaging;
    private final InboundBytes inbound;
    private final TransactionProducers producers;
    private final SendRateLimiter rateLimiter;

    /**
     * Creates the handler.
     *
     * @param inbound signals overload
     * @param producers registers targets for transaction checks
     */
    public SendHandler(
            Messaging allShards, ShardMessaging messaging, InboundBytes inbound, TransactionProducers producers) {
        this.messaging = messaging;
        this.allShards = allShards;
        this.rateLimiter = new SendRateLimiter(messaging::timeMs);
        this.inbound = inbound;
        this.producers = producers;
    }

    public void send(GrpcCall<SendMessageResponse> grpcCall, SendMessageRequest request) {
        if (inbound.isBusy()) {
            throw new CallRejectedException(Code.TOO_MANY_REQUESTS, Statuses.BUSY);
        }
        rateLimiter.check(grpcCall);
        List<Message> messages = request.getMessagesList();
        String topic = topic(messages);
        boolean isHalf = messages.get(0).getSystemProperties().getMessageType() == MessageType.TRANSACTION;
        List<String> ids = messages.stream()
                .map(message -> message.getSystemProperties().getMessageId())
                .toList();
        if (isHalf) {
            producers.register(grpcCall.id(), topic);
        }
        var produce = new GrpcProduceRequest(topic, messages, request.getSerializedSize(), messaging.timeMs());
        var responder = new GrpcSendResponder(
                grpcCall, rateLimiter, messaging.identity().brokerName(), ids, isHalf);
        String orderingKey = messages.get(0).getSystemProperties().getMessageGroup();
        // A half message is not routed by key, because the client ends the transaction at the shard that it sent the
        // message to.
        if (orderingKey.isEmpty() || isHalf) {
            messaging.session(grpcCall).send(produce, responder);
        } else {
            allShards.sendByKey(messaging, grpcCall, Profile.GRPC, produce, orderingKey, responder);
        }
    }

    private static String topic(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new CallRejectedException(Code.MESSAGE_CORRUPTED, "no message to send");
        }
        Resource named = messages.get(0).getTopic();
        if (!messages.stream().allMatch(message -> message.getTopic().equals(named))) {
            throw new CallRejectedException(Code.MESSAGE_CORRUPTED, "topic in message is not same");
        }
        return NameRules.topic(named);
    }
}
