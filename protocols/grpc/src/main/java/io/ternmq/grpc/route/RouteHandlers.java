package io.ternmq.grpc.route;

import apache.rocketmq.v2.Address;
import apache.rocketmq.v2.AddressScheme;
import apache.rocketmq.v2.Assignment;
import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Endpoints;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.Permission;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.QueryAssignmentResponse;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.QueryRouteResponse;
import io.netty.util.NetUtil;
import io.ternmq.broker.admin.ShardedTopics;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.core.WriteSwitch;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageTypes;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.MessageType;
import io.ternmq.shard.catalog.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Handles route and assignment queries. Responses use the endpoints that the client connected to, if it sends them.
 */
public final class RouteHandlers {
    /** Stands for all queues of a topic. */
    private static final int ANY_QUEUE = -1;

    /** Maximum addresses in a client's endpoints. */
    private static final int ADDRESSES_MAX = 16;
    /** Maximum size of the endpoints, which the response repeats for every queue. */
    private static final int ENDPOINTS_BYTES_MAX = 1_024;

    private final Catalog catalog;
    private final ShardedTopics topics;
    private final WriteSwitch writes;
    private final Supplier<List<PeerShard>> otherShards;
    private final String brokerName;
    private final Endpoints advertised;

    /**
     * Creates the handlers.
     *
     * @param shard the local shard, which also knows its peers
     * @param advertised the endpoints for clients that send none
     */
    public RouteHandlers(io.ternmq.broker.core.Broker shard, String brokerName, Endpoints advertised) {
        this.catalog = shard.catalog();
        this.topics = new ShardedTopics(shard);
        this.writes = shard.writes();
        this.otherShards = shard::peerShards;
        this.brokerName = brokerName;
        this.advertised = advertised;
    }

    public static Endpoints endpoints(String host, int port) {
        AddressScheme scheme = NetUtil.isValidIpV4Address(host)
                ? AddressScheme.IPv4
                : NetUtil.isValidIpV6Address(host) ? AddressScheme.IPv6 : AddressScheme.DOMAIN_NAME;
        return Endpoints.newBuilder()
                .setScheme(scheme)
                .addAddresses(Address.newBuilder().setHost(host).setPort(port))
                .build();
    }

    public void route(GrpcCall<QueryRouteResponse> grpcCall, QueryRouteRequest request) {
        grpcCall.principal().requireViewTopic(request.getTopic().getName());
        TopicConfig topic = NameRules.existing(request.getTopic(), catalog).config();
        QueryRouteResponse.Builder response = QueryRouteResponse.newBuilder().setStatus(Statuses.OK);
        MessageQueue.Builder queue = MessageQueue.newBuilder().setTopic(request.getTopic());
        for (MessageType type : MessageType.acceptedBy(topic)) {
            queue.addAcceptMessageTypes(MessageTypes.of(type));
        }
        Broker broker = broker(request.getEndpoints());
        topics.whenReplicated(topic.name(), grpcCall::later, () -> {
            addQueues(response, queue.setBroker(broker), topic);
            for (PeerShard shard : otherShards.get()) {
                TopicConfig peerConfig = topics.configIn(shard.catalog(), topic.name());
                if (peerConfig != null) {
                    addQueues(response, queue.setBroker(peerBroker(broker, shard)), peerConfig);
                }
            }
            grpcCall.respond(response.build());
        });
    }

    private void addQueues(QueryRouteResponse.Builder response, MessageQueue.Builder queue, TopicConfig topic) {
        for (int id = 0; id < topic.queueCount(); id++) {
            response.addMessageQueues(queue.setId(id).setPermission(permission(topic, id)));
        }
    }

    /** Returns the broker entry of a peer shard. Every node serves every shard, each on its own ports. */
    private static Broker peerBroker(Broker broker, PeerShard shard) {
        Endpoints.Builder endpoints = broker.getEndpoints().toBuilder();
        endpoints.getAddressesBuilderList().forEach(address -> address.setPort(address.getPort() + shard.portOffset()));
        return broker.toBuilder()
                .setName(shard.brokerName())
                .setEndpoints(endpoints)
                .build();
    }

    /** Returns a consumer's assignment. Every consumer is assigned all queues. */
    public void assignment(GrpcCall<QueryAssignmentResponse> grpcCall, QueryAssignmentRequest request) {
        grpcCall.principal()
                .requireReceive(request.getTopic().getName(), request.getGroup().getName());
        TopicConfig topic = NameRules.existing(request.getTopic(), catalog).config();
        GroupConfig group = catalog.group(NameRules.group(request.getGroup()));
        if (!io.ternmq.shard.catalog.Permission.isReadable(topic.permission())) {
            throw new CallRejectedException(Code.FORBIDDEN, "no readable queue");
        }
        List<Integer> ids = group != null && group.ordered()
                ? IntStream.range(0, topic.readQueues()).boxed().toList()
                : List.of(ANY_QUEUE);
        Broker broker = broker(request.getEndpoints());
        topics.whenReplicated(topic.name(), grpcCall::later, () -> assign(grpcCall, request, topic, ids, broker));
    }

    private void assign(
            GrpcCall<QueryAssignmentResponse> grpcCall,
            QueryAssignmentRequest request,
            TopicConfig topic,
            List<Integer> ids,
            Broker broker) {
        List<Broker> brokers = new ArrayList<>(List.of(broker));
        otherShards.get().stream()
                .filter(shard -> topics.configIn(shard.catalog(), topic.name()) != null)
                .forEach(shard -> brokers.add(peerBroker(broker, shard)));
        MessageQueue.Builder queue =
                MessageQueue.newBuilder().setTopic(request.getTopic()).setPermission(permission(topic, 0));
        QueryAssignmentResponse.Builder response =
                QueryAssignmentResponse.newBuilder().setStatus(Statuses.OK);
        for (Broker each : brokers) {
            for (int id : ids) {
                response.addAssignments(Assignment.newBuilder()
                        .setMessageQueue(queue.setBroker(each).setId(id)));
            }
        }
        grpcCall.respond(response.build());
    }

    private Broker broker(Endpoints clientEndpoints) {
        if (clientEndpoints.getAddressesCount() > ADDRESSES_MAX
                || clientEndpoints.getSerializedSize() > ENDPOINTS_BYTES_MAX) {
            throw new CallRejectedException(
                    Code.ILLEGAL_ACCESS_POINT,
                    "endpoints: " + clientEndpoints.getAddressesCount() + " addresses, "
                            + clientEndpoints.getSerializedSize() + " bytes (expected: " + ADDRESSES_MAX + " and "
                            + ENDPOINTS_BYTES_MAX + " at most)");
        }
        return Broker.newBuilder()
                .setName(brokerName)
                .setId(0)
                .setEndpoints(clientEndpoints.getAddressesCount() == 0 ? advertised : clientEndpoints)
                .build();
    }

    private Permission permission(TopicConfig topic, int queueId) {
        boolean readable =
                io.ternmq.shard.catalog.Permission.isReadable(topic.permission()) && queueId < topic.readQueues();
        boolean writable = io.ternmq.shard.catalog.Permission.isWritable(topic.permission())
                && queueId < topic.writeQueues()
                && writes.isOpen();
        if (readable) {
            return writable ? Permission.READ_WRITE : Permission.READ;
        }
        return writable ? Permission.WRITE : Permission.NONE;
    }
}
