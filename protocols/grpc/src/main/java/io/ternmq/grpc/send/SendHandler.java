package io.ternmq.grpc.send;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.EndTransactionRequest;
import apache.rocketmq.v2.EndTransactionResponse;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.TransactionResolution;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.client.ClientSession;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.GroupRegistrar;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.grpc.convert.TransactionId;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.Profile;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOrigin;
import io.ternmq.protocol.send.SendTarget;
import io.ternmq.protocol.send.StoreOptions;
import java.util.List;

/**
 * Handles producers' requests. A send's messages are stored atomically in one queue of one topic. Callable from any
 * event loop.
 */
public final class SendHandler {
    private static final StoreOptions OPTIONS = StoreOptions.of(SendOrigin.ClientKind.GRPC);

    private final Messaging messaging;
    private final LocalShard shard;
    private final InboundBytes inbound;
    private final ClientSessions sessions;
    private final GroupRegistrar registrar;
    private final SendRateLimiter rateLimiter;

    public SendHandler(Messaging messaging, LocalShard shard, InboundBytes inbound, ClientSessions sessions) {
        this.messaging = messaging;
        this.shard = shard;

        this.rateLimiter = new SendRateLimiter(shard::timeMs);
        this.inbound = inbound;
        this.sessions = sessions;
        this.registrar = new GroupRegistrar(messaging, shard);
    }

    public void send(GrpcCall<SendMessageResponse> grpcCall, SendMessageRequest request) {
        if (inbound.isBusy(grpcCall.connection())) {
            throw new CallRejectedException(Code.TOO_MANY_REQUESTS, Statuses.BUSY);
        }
        rateLimiter.check(grpcCall);
        List<Message> messages = request.getMessagesList();
        String topic = topic(messages);
        boolean isHalf = messages.get(0).getSystemProperties().getMessageType() == MessageType.TRANSACTION;
        List<String> ids = messages.stream()
                .map(message -> message.getSystemProperties().getMessageId())
                .toList();
        ClientSession producer = isHalf ? sessions.get(grpcCall.id()) : null;
        if (producer != null) { // register for transaction checks, even if the client never declared this topic
            registrar.addTransactionTopic(producer, topic);
        }
        // gRPC clients have no producer groups, so any producer of the topic may get transaction checks.
        var produce = new ProduceRequest(
                new GrpcMessageSource(messages, request.getSerializedSize(), shard.timeMs()),
                new SendTarget.AnyQueue(topic, null, 0),
                OPTIONS.withProducerGroup(topic));
        var responder =
                new GrpcSendResponder(grpcCall, rateLimiter, shard.identity().brokerName(), ids, isHalf);
        String orderingKey = messages.get(0).getSystemProperties().getMessageGroup();
        // A half message is not routed by key, because the client ends the transaction at the shard that it sent the
        // message to.
        if (isHalf) {
            messaging.send(grpcCall, shard, produce, responder);
        } else {
            List<String> keys = messages.get(0).getSystemProperties().getKeysList();
            messaging.sendByKey(grpcCall, shard, Profile.GRPC, produce, orderingKey, keys, responder);
        }
    }

    public void endTransaction(GrpcCall<EndTransactionResponse> grpcCall, EndTransactionRequest request) {
        String topic = NameRules.topic(request.getTopic());
        if (request.getTransactionId().isBlank()) {
            throw new CallRejectedException(Code.INVALID_TRANSACTION_ID, "transaction id cannot be empty");
        }
        TransactionId id = TransactionId.decode(request.getTransactionId());
        if (id == null) {
            throw new CallRejectedException(
                    Code.INVALID_TRANSACTION_ID,
                    "transaction id: '" + request.getTransactionId() + "' (expected: an id from a send response)");
        }
        boolean commits = request.getResolution() == TransactionResolution.COMMIT;
        if (commits || request.getResolution() == TransactionResolution.ROLLBACK) {
            messaging.endTransaction(
                    grpcCall,
                    shard,
                    id.position(),
                    id.offset(),
                    topic,
                    commits,
                    grpcCall.then(done -> grpcCall.succeed()));
        } else {
            grpcCall.succeed(); // The outcome is still unknown, so a transaction check will follow.
        }
    }

    public void recall(GrpcCall<RecallMessageResponse> grpcCall, RecallMessageRequest request) {
        messaging.recall(
                grpcCall,
                shard,
                NameRules.topic(request.getTopic()),
                request.getRecallHandle(),
                grpcCall.then(uniqueKey -> grpcCall.respond(RecallMessageResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .setMessageId(uniqueKey)
                        .build())));
    }

    private static String topic(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new CallRejectedException(Code.MESSAGE_CORRUPTED, "no message to send");
        }
        Resource named = messages.get(0).getTopic();
        for (int i = 1; i < messages.size(); i++) {
            if (!messages.get(i).getTopic().equals(named)) {
                throw new CallRejectedException(Code.MESSAGE_CORRUPTED, "topic in message is not same");
            }
        }
        return NameRules.topic(named);
    }
}
