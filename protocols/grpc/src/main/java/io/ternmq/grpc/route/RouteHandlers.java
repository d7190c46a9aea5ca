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
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.grpc.call.GrpcCall;
import io.ternmq.grpc.call.Statuses;
import io.ternmq.grpc.convert.MessageTypes;
import io.ternmq.grpc.convert.NameRules;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.TopicRoutes;
import io.ternmq.protocol.attribute.MessageType;
import java.util.stream.IntStream;

/**
 * Handles route and assignment queries. If a request names the endpoints that the client connected to, the response
 * advertises those endpoints.
 */
public final class RouteHandlers {
    /** Stands for all queues of a topic. */
    private static final int ANY_QUEUE = -1;

    private static final int ADDRESSES_MAX = 16;
    /** Maximum size of the endpoints, which the response repeats for every queue. */
    private static final int ENDPOINTS_BYTES_MAX = 1_024;

    private final TopicRoutes routes;
    private final GroupMembers members;
    private final Endpoints advertised;

    /** @param advertised the endpoints for clients that send none */
    public RouteHandlers(Messaging messaging, LocalShard shard, Endpoints advertised) {
        this.routes = messaging.routes(shard);
        this.members = messaging.members(shard);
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
        String topic = NameRules.existing(request.getTopic(), routes);
        QueryRouteResponse.Builder response = QueryRouteResponse.newBuilder().setStatus(Statuses.OK);
        MessageQueue.Builder queue = MessageQueue.newBuilder().setTopic(request.getTopic());
        for (MessageType type : routes.acceptedTypes(topic)) {
            queue.addAcceptMessageTypes(MessageTypes.of(type));
        }
        Endpoints endpoints = endpoints(request.getEndpoints());
        routes.whenReplicated(topic, grpcCall, () -> {
            for (TopicRoutes.ShardRoute shard : routes.all(topic)) {
                queue.setBroker(broker(endpoints, shard));
                for (int id = 0; id < Math.max(shard.readQueues(), shard.writeQueues()); id++) {
                    response.addMessageQueues(queue.setId(id).setPermission(permission(shard, id)));
                }
            }
            grpcCall.respond(response.build());
        });
    }

    /**
     * Returns the broker entry for a shard. Every node serves every shard, and each shard has its own ports, so only
     * the ports differ from this shard's endpoints.
     */
    private static Broker broker(Endpoints ofThisShard, TopicRoutes.ShardRoute shard) {
        Endpoints.Builder endpoints = ofThisShard.toBuilder();
        endpoints.getAddressesBuilderList().forEach(address -> address.setPort(address.getPort() + shard.portOffset()));
        return Broker.newBuilder()
                .setName(shard.brokerName())
                .setId(0)
                .setEndpoints(endpoints)
                .build();
    }

    /** Returns a consumer's assignment. Every consumer is assigned all queues. */
    public void assignment(GrpcCall<QueryAssignmentResponse> grpcCall, QueryAssignmentRequest request) {
        grpcCall.principal()
                .requireReceive(request.getTopic().getName(), request.getGroup().getName());
        String topic = NameRules.existing(request.getTopic(), routes);
        boolean isOrdered =
                members.settings(NameRules.group(request.getGroup())).ordered();
        if (routes.all(topic).stream().noneMatch(TopicRoutes.ShardRoute::isReadable)) {
            throw new CallRejectedException(Code.FORBIDDEN, "no readable queue");
        }
        Endpoints endpoints = endpoints(request.getEndpoints());
        MessageQueue.Builder queue = MessageQueue.newBuilder().setTopic(request.getTopic());
        routes.whenReplicated(topic, grpcCall, () -> {
            QueryAssignmentResponse.Builder response =
                    QueryAssignmentResponse.newBuilder().setStatus(Statuses.OK);
            for (TopicRoutes.ShardRoute shard : routes.all(topic)) {
                queue.setBroker(broker(endpoints, shard)).setPermission(permission(shard, 0));
                IntStream ids = isOrdered ? IntStream.range(0, shard.readQueues()) : IntStream.of(ANY_QUEUE);
                ids.forEach(
                        id -> response.addAssignments(Assignment.newBuilder().setMessageQueue(queue.setId(id))));
            }
            grpcCall.respond(response.build());
        });
    }

    private Endpoints endpoints(Endpoints clientEndpoints) {
        if (clientEndpoints.getAddressesCount() > ADDRESSES_MAX
                || clientEndpoints.getSerializedSize() > ENDPOINTS_BYTES_MAX) {
            throw new CallRejectedException(
                    Code.ILLEGAL_ACCESS_POINT,
                    "endpoints: " + clientEndpoints.getAddressesCount() + " addresses, "
                            + clientEndpoints.getSerializedSize() + " bytes (expected: " + ADDRESSES_MAX + " and "
                            + ENDPOINTS_BYTES_MAX + " at most)");
        }
        return clientEndpoints.getAddressesCount() == 0 ? advertised : clientEndpoints;
    }

    private Permission permission(TopicRoutes.ShardRoute shard, int queueId) {
        boolean readable = shard.isReadable() && queueId < shard.readQueues();
        boolean writable = shard.isWritable() && queueId < shard.writeQueues() && routes.offersWrites();
        if (readable) {
            return writable ? Permission.READ_WRITE : Permission.READ;
        }
        return writable ? Permission.WRITE : Permission.NONE;
    }
}
