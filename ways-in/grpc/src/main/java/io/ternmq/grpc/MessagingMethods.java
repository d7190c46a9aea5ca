package io.ternmq.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.MessagingServiceGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.broker.send.Sending;
import io.ternmq.grpc.call.BoundedRequests;
import io.ternmq.grpc.call.Call;
import io.ternmq.grpc.call.InboundBytes;
import io.ternmq.grpc.call.UnaryMethod;
import io.ternmq.grpc.client.ClientSessions;
import io.ternmq.grpc.client.PresenceHandlers;
import io.ternmq.grpc.client.TelemetryMethod;
import io.ternmq.grpc.client.TransactionProducers;
import io.ternmq.grpc.pull.OffsetHandlers;
import io.ternmq.grpc.pull.PullHandler;
import io.ternmq.grpc.receive.LeaseHandlers;
import io.ternmq.grpc.receive.ReceiveHandler;
import io.ternmq.grpc.route.RouteHandlers;
import io.ternmq.grpc.send.SendHandler;
import io.ternmq.grpc.transaction.EndTransactionHandler;
import io.ternmq.grpc.transaction.OrphanCourier;
import io.ternmq.grpc.transaction.RecallHandler;
import io.ternmq.protocol.message.HostAddress;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;

/** Maps the methods of the gRPC messaging service to handlers. */
final class MessagingMethods {
    private final ServerServiceDefinition.Builder service =
            ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);
    private final GrpcSettings settings;
    private final Broker broker;
    private final InboundBytes inbound;
    private final ClientSessions sessions;
    private final ConsumerRules rules;
    private final Receiving receiving;

    private MessagingMethods(GrpcSettings settings, Broker broker, InboundBytes inbound) {
        this.settings = settings;
        this.broker = broker;
        this.inbound = inbound;
        this.sessions = new ClientSessions(
                settings.limits().sessionsMax(), settings.limits().roleCharsMax());
        this.rules = new ConsumerRules(broker, settings.creation());
        this.receiving = new Receiving(broker, rules);
    }

    static ServerServiceDefinition define(GrpcSettings settings, Broker broker, InboundBytes inbound) {
        MessagingMethods methods = new MessagingMethods(settings, broker, inbound);
        methods.clients();
        methods.routes();
        methods.sends();
        methods.receives();
        methods.pulls();
        methods.refused();
        return methods.service.build();
    }

    private void clients() {
        PresenceHandlers presence = new PresenceHandlers(broker, sessions);
        service.addMethod(
                BoundedRequests.of(MessagingServiceGrpc.getTelemetryMethod()),
                new TelemetryMethod(broker, settings.creation(), sessions));
        add(MessagingServiceGrpc.getHeartbeatMethod(), presence::heartbeat);
        add(MessagingServiceGrpc.getNotifyClientTerminationMethod(), presence::termination);
    }

    private void routes() {
        RouteHandlers routes = new RouteHandlers(
                broker, settings.brokerName(), RouteHandlers.endpoints(settings.advertisedHost(), settings.port()));
        add(MessagingServiceGrpc.getQueryRouteMethod(), routes::route);
        add(MessagingServiceGrpc.getQueryAssignmentMethod(), routes::assignment);
    }

    private void sends() {
        HostAddress address = HostAddress.of(new InetSocketAddress(settings.advertisedHost(), settings.port()));
        Sending sending = new Sending(broker, new SendTerms(address, "", false));
        SendHandler sends = new SendHandler(
                broker::timeMs, sending, settings.brokerName(), inbound, new TransactionProducers(broker, sessions));
        broker.questions().askThrough(new OrphanCourier());
        add(MessagingServiceGrpc.getSendMessageMethod(), sends::send);
        add(MessagingServiceGrpc.getEndTransactionMethod(), new EndTransactionHandler(sending)::end);
        add(MessagingServiceGrpc.getRecallMessageMethod(), new RecallHandler(broker, settings.brokerName())::recall);
    }

    private void receives() {
        LeaseHandlers leases = new LeaseHandlers(receiving.settling());
        add(
                MessagingServiceGrpc.getReceiveMessageMethod(),
                new ReceiveHandler(receiving, rules, sessions, broker.clock())::receive);
        add(MessagingServiceGrpc.getAckMessageMethod(), leases::acknowledge);
        add(MessagingServiceGrpc.getChangeInvisibleDurationMethod(), leases::change);
        add(MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(), leases::forward);
    }

    private void pulls() {
        OffsetHandlers offsets = new OffsetHandlers(receiving, rules, sessions);
        add(MessagingServiceGrpc.getPullMessageMethod(), new PullHandler(receiving, sessions)::pull);
        add(MessagingServiceGrpc.getUpdateOffsetMethod(), offsets::update);
        add(MessagingServiceGrpc.getGetOffsetMethod(), offsets::get);
        add(MessagingServiceGrpc.getQueryOffsetMethod(), offsets::query);
    }

    /** Registers the methods that need lite topics, which are not supported. */
    private void refused() {
        add(
                MessagingServiceGrpc.getSyncLiteSubscriptionMethod(),
                (call, request) ->
                        call.refuse(Code.UNSUPPORTED, "SyncLiteSubscription is not supported by this server"));
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, BiConsumer<Call<R>, Q> handler) {
        service.addMethod(BoundedRequests.of(method), new UnaryMethod<>(method, handler));
    }
}
