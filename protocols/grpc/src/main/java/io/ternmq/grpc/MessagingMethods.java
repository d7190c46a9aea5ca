package io.ternmq.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.grpc.call.BoundedRequestMarshaller;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.UnaryMethod;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.HeartbeatHandlers;
import io.ternmq.grpc.client.TelemetryMethod;
import io.ternmq.grpc.pull.OffsetHandlers;
import io.ternmq.grpc.pull.PullHandler;
import io.ternmq.grpc.receive.LeaseHandlers;
import io.ternmq.grpc.receive.ReceiveHandler;
import io.ternmq.grpc.route.RouteHandlers;
import io.ternmq.grpc.send.SendHandler;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import java.util.function.BiConsumer;

/** Maps the methods of the gRPC messaging service to handlers. */
final class MessagingMethods {
    private final ServerServiceDefinition.Builder service =
            ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);

    ServerServiceDefinition define(GrpcSettings settings, Messaging messaging, LocalShard shard, InboundBytes inbound) {
        var sessions = new ClientSessions(
                settings.limits().sessionsMax(),
                settings.limits().roleCharsMax(),
                shard.memory().limits().get(LimitKind.GRPC_CLIENTS));
        HeartbeatHandlers presence = new HeartbeatHandlers(messaging, shard, sessions);
        service.addMethod(
                BoundedRequestMarshaller.of(MessagingServiceGrpc.getTelemetryMethod()),
                new TelemetryMethod(messaging, shard, sessions));
        add(MessagingServiceGrpc.getHeartbeatMethod(), presence::heartbeat);
        add(MessagingServiceGrpc.getNotifyClientTerminationMethod(), presence::termination);

        RouteHandlers routes = new RouteHandlers(
                messaging, shard, RouteHandlers.endpoints(settings.advertisedHost(), settings.port()));
        add(MessagingServiceGrpc.getQueryRouteMethod(), routes::route);
        add(MessagingServiceGrpc.getQueryAssignmentMethod(), routes::assignment);

        SendHandler sends = new SendHandler(messaging, shard, inbound, sessions);

        add(MessagingServiceGrpc.getSendMessageMethod(), sends::send);
        add(MessagingServiceGrpc.getEndTransactionMethod(), sends::endTransaction);
        add(MessagingServiceGrpc.getRecallMessageMethod(), sends::recall);

        LeaseHandlers leases = new LeaseHandlers(messaging, shard);
        add(MessagingServiceGrpc.getReceiveMessageMethod(), new ReceiveHandler(messaging, shard, sessions)::receive);
        add(MessagingServiceGrpc.getAckMessageMethod(), leases::acknowledge);
        add(MessagingServiceGrpc.getChangeInvisibleDurationMethod(), leases::change);
        add(MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(), leases::forward);

        OffsetHandlers offsets = new OffsetHandlers(messaging, shard, sessions);
        add(MessagingServiceGrpc.getPullMessageMethod(), new PullHandler(messaging, shard, sessions)::pull);
        add(MessagingServiceGrpc.getUpdateOffsetMethod(), offsets::update);
        add(MessagingServiceGrpc.getGetOffsetMethod(), offsets::get);
        add(MessagingServiceGrpc.getQueryOffsetMethod(), offsets::query);

        // this method needs RocketMQ's lite topics, which TernMQ does not have
        add(
                MessagingServiceGrpc.getSyncLiteSubscriptionMethod(),
                (grpcCall, request) ->
                        grpcCall.reject(Code.UNSUPPORTED, "SyncLiteSubscription is not supported by this server"));
        return service.build();
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, BiConsumer<GrpcCall<R>, Q> handler) {
        service.addMethod(BoundedRequestMarshaller.of(method), new UnaryMethod<>(method, handler));
    }
}
