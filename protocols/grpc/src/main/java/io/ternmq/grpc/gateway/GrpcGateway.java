package io.ternmq.grpc.gateway;

import apache.rocketmq.v2.AckMessageEntry;
import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.ReceiveMessageResponse;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.ternmq.grpc.call.BoundedRequestMarshaller;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.call.UnaryMethod;
import io.ternmq.node.gateway.ShardDialer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Routes each gRPC call that arrives at the cluster's external address to a shard. Thread-safe. */
public final class GrpcGateway {

    /** The protocol name of the gateway's tunnels. */
    public static final String PROTOCOL = "grpc";

    private final ServerServiceDefinition.Builder service =
            ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);
    private final ShardDialer dialer;
    private final Endpoints advertised;
    private final InboundBytes inbound;

    private GrpcGateway(ShardDialer dialer, Endpoints advertised, InboundBytes inbound) {
        this.dialer = dialer;
        this.advertised = advertised;
        this.inbound = inbound;
    }

    /** @param advertised the endpoints for clients that send none */
    public static ServerServiceDefinition define(ShardDialer dialer, Endpoints advertised, InboundBytes inbound) {
        var gateway = new GrpcGateway(dialer, advertised, inbound);
        gateway.clients();
        gateway.routes();
        gateway.sends();
        gateway.leases();
        gateway.pulls();
        return gateway.service.build();
    }

    private void clients() {
        service.addMethod(
                BoundedRequestMarshaller.of(MessagingServiceGrpc.getTelemetryMethod()),
                (call, headers) -> new ForwardedTelemetry(dialer, call, headers));
        add(
                MessagingServiceGrpc.getHeartbeatMethod(),
                (call, request) -> call.toEach(toAll(request), all -> firstFailure(all, HeartbeatResponse::getStatus)));
        add(
                MessagingServiceGrpc.getNotifyClientTerminationMethod(),
                (call, request) -> call.toEach(toAll(request), all -> all.get(0)));
        add(MessagingServiceGrpc.getSyncLiteSubscriptionMethod(), (call, request) -> call.to(0, request));
    }

    /**
     * Registers the route and assignment queries. Their responses list each broker at the endpoints that the client
     * used.
     */
    private void routes() {
        add(MessagingServiceGrpc.getQueryRouteMethod(), (call, request) -> {
            Endpoints endpoints = orAdvertised(request.getEndpoints());
            call.to(0, request, response -> {
                var route = response.toBuilder();
                route.getMessageQueuesBuilderList()
                        .forEach(queue -> queue.getBrokerBuilder().setEndpoints(endpoints));
                return route.build();
            });
        });
        add(MessagingServiceGrpc.getQueryAssignmentMethod(), (call, request) -> {
            Endpoints endpoints = orAdvertised(request.getEndpoints());
            call.to(0, request, response -> {
                var assigned = response.toBuilder();
                assigned.getAssignmentsBuilderList()
                        .forEach(each ->
                                each.getMessageQueueBuilder().getBrokerBuilder().setEndpoints(endpoints));
                return assigned.build();
            });
        });
    }

    private void sends() {
        add(MessagingServiceGrpc.getSendMessageMethod(), this::send);
        add(
                MessagingServiceGrpc.getEndTransactionMethod(),
                (call, request) -> call.to(
                        shard(request.getTransactionId()),
                        request.toBuilder()
                                .setTransactionId(text(request.getTransactionId()))
                                .build()));
        add(
                MessagingServiceGrpc.getRecallMessageMethod(),
                (call, request) ->
                        call.to(Math.max(0, dialer.shardOfRecallHandle(request.getRecallHandle())), request));
    }

    /**
     * Picks the shard for a send, because the request does not say which queue the client chose. An ordering key always
     * maps to the same shard, which forwards the message if the topic's partitioner requires it. Without an ordering
     * key, the message id selects the shard, so that a retry reaches the same shard and is deduplicated.
     */
    private void send(ForwardedGrpcCall<SendMessageRequest, SendMessageResponse> call, SendMessageRequest request) {
        if (inbound.isBusy(call.connection())) {
            throw new CallRejectedException(Code.TOO_MANY_REQUESTS, Statuses.BUSY);
        }
        if (request.getMessagesCount() == 0) {
            call.to(0, request);
            return;
        }
        SystemProperties first = request.getMessages(0).getSystemProperties();
        String topic = request.getMessages(0).getTopic().getName();
        boolean isOrdered = !first.getMessageGroup().isEmpty();
        int[] shards = IntStream.range(0, dialer.shardCount())
                .filter(shard -> dialer.hasTopic(shard, topic) && (isOrdered || dialer.isAvailable(shard)))
                .toArray();
        int hash = (isOrdered ? first.getMessageGroup() : first.getMessageId()).hashCode();
        int shard = shards.length == 0 ? 0 : shards[Math.floorMod(hash, shards.length)];
        boolean isHalf = first.getMessageType() == MessageType.TRANSACTION;
        call.to(shard, request, response -> {
            var sent = response.toBuilder();
            if (isHalf) {
                sent.getEntriesBuilderList()
                        .forEach(entry -> entry.setTransactionId(ShardTokens.mark(shard, entry.getTransactionId())));
            }
            return sent.build();
        });
    }

    private void leases() {
        add(MessagingServiceGrpc.getReceiveMessageMethod(), (call, request) -> {
            int shard = shard(request.getMessageQueue());
            boolean isRenewed = request.getAutoRenew();
            call.deliver(
                    shard,
                    request,
                    response -> marked(shard, response),
                    response -> isRenewed && response.hasMessage());
        });
        add(MessagingServiceGrpc.getAckMessageMethod(), this::acknowledge);
        add(MessagingServiceGrpc.getChangeInvisibleDurationMethod(), (call, request) -> {
            int shard = shard(request.getReceiptHandle());
            call.to(
                    shard,
                    request.toBuilder()
                            .setReceiptHandle(text(request.getReceiptHandle()))
                            .build(),
                    response -> response.toBuilder()
                            .setReceiptHandle(ShardTokens.mark(shard, response.getReceiptHandle()))
                            .build());
        });
        add(
                MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                (call, request) -> call.to(
                        shard(request.getReceiptHandle()),
                        request.toBuilder()
                                .setReceiptHandle(text(request.getReceiptHandle()))
                                .build()));
    }

    private static ReceiveMessageResponse marked(int shard, ReceiveMessageResponse response) {
        if (!response.hasMessage()) {
            return response;
        }
        var marked = response.toBuilder();
        var system = marked.getMessageBuilder().getSystemPropertiesBuilder();
        system.setReceiptHandle(ShardTokens.mark(shard, system.getReceiptHandle()));
        return marked.build();
    }

    /** A client may acknowledge messages of several shards at once, since it sees one server. */
    private void acknowledge(ForwardedGrpcCall<AckMessageRequest, AckMessageResponse> call, AckMessageRequest request) {
        Map<Integer, AckMessageRequest.Builder> parts = new TreeMap<>();
        AckMessageRequest empty = request.toBuilder().clearEntries().build();
        for (AckMessageEntry entry : request.getEntriesList()) {
            parts.computeIfAbsent(shard(entry.getReceiptHandle()), shard -> empty.toBuilder())
                    .addEntries(entry.toBuilder().setReceiptHandle(text(entry.getReceiptHandle())));
        }
        Map<Integer, AckMessageRequest> requests = new TreeMap<>(parts.isEmpty() ? Map.of(0, request) : Map.of());
        parts.forEach((shard, part) -> requests.put(shard, part.build()));
        call.toEach(
                requests,
                (shard, response) -> {
                    var marked = response.toBuilder();
                    marked.getEntriesBuilderList()
                            .forEach(
                                    entry -> entry.setReceiptHandle(ShardTokens.mark(shard, entry.getReceiptHandle())));
                    return marked.build();
                },
                GrpcGateway::mergeAcknowledgements);
    }

    private static AckMessageResponse mergeAcknowledgements(List<AckMessageResponse> all) {
        AckMessageResponse rejected = all.stream()
                .filter(part -> part.getEntriesCount() == 0)
                .findFirst()
                .orElse(null);
        if (rejected != null) {
            return rejected;
        }
        Status status = all.get(0).getStatus();
        boolean isUniform = all.stream().allMatch(part -> part.getStatus().getCode() == status.getCode());
        var merged = AckMessageResponse.newBuilder()
                .setStatus(isUniform ? status : Statuses.of(Code.MULTIPLE_RESULTS, "see the entries"));
        all.forEach(part -> merged.addAllEntries(part.getEntriesList()));
        return merged.build();
    }

    private void pulls() {
        add(
                MessagingServiceGrpc.getPullMessageMethod(),
                (call, request) -> call.deliver(
                        shard(request.getMessageQueue()), request, UnaryOperator.identity(), response -> false));
        add(
                MessagingServiceGrpc.getUpdateOffsetMethod(),
                (call, request) -> call.to(shard(request.getMessageQueue()), request));
        add(
                MessagingServiceGrpc.getGetOffsetMethod(),
                (call, request) -> call.to(shard(request.getMessageQueue()), request));
        add(
                MessagingServiceGrpc.getQueryOffsetMethod(),
                (call, request) -> call.to(shard(request.getMessageQueue()), request));
    }

    private int shard(MessageQueue queue) {
        String name = queue.getBroker().getName();
        int shard = dialer.shardCount() == 1 ? 0 : dialer.shardOf(name);
        if (shard < 0) {
            throw new CallRejectedException(
                    Code.BAD_REQUEST, "broker: '" + name + "' (expected: the name of a broker in the topic's route)");
        }
        return shard;
    }

    private int shard(String token) {
        return ShardTokens.shard(token, dialer.shardCount());
    }

    private String text(String token) {
        return ShardTokens.text(token, dialer.shardCount());
    }

    private Endpoints orAdvertised(Endpoints endpoints) {
        return endpoints.getAddressesCount() == 0 ? advertised : endpoints;
    }

    /** Omits shards without a leader, so that the client uses the others. If no shard has a leader, none is omitted. */
    private <Q> Map<Integer, Q> toAll(Q request) {
        Map<Integer, Q> requests = new TreeMap<>();
        IntStream.range(0, dialer.shardCount())
                .filter(dialer::isAvailable)
                .forEach(shard -> requests.put(shard, request));
        return requests.isEmpty() ? Map.of(0, request) : requests;
    }

    private static <R> R firstFailure(List<R> responses, Function<R, Status> status) {
        return responses.stream()
                .filter(response -> status.apply(response).getCode() != Code.OK)
                .findFirst()
                .orElse(responses.get(0));
    }

    private <Q, R extends Message> void add(
            MethodDescriptor<Q, R> method, BiConsumer<ForwardedGrpcCall<Q, R>, Q> handler) {
        service.addMethod(
                BoundedRequestMarshaller.of(method),
                (serverCall, headers) -> new UnaryMethod<>(
                                method,
                                (GrpcCall<R> call, Q request) ->
                                        handler.accept(new ForwardedGrpcCall<>(dialer, method, call, headers), request))
                        .startCall(serverCall, headers));
    }
}
