package io.ternmq.node.gateway;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.DetachedCaller;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.shard.timer.RecallHandle;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A gateway's access to its node: tunnels to all shards, and reads from the local replicas. Thread-safe. */
public final class ShardDialer {

    private final Node node;
    private final AtomicInteger tunnelCount = new AtomicInteger();
    private final ReplicaReads replicas;
    private final Map<EventLoop, CallerLoop> loops = new ConcurrentHashMap<>();

    /**
     * What the leader knows about the gateway of a tunnel.
     *
     * @param externalAddress the HOST:PORT to advertise in topic routes; empty for a client that reaches the nodes
     *     directly
     * @param follower the gateway's node if it reads records from its own replica, or else empty
     */
    public record Origin(int shard, int shardCount, String externalAddress, String follower) {

        static final AttributeKey<Origin> KEY = AttributeKey.valueOf(Origin.class, "origin");

        /** Returns null unless the channel is a tunnel. */
        public static @Nullable Origin of(Channel channel) {
            return channel instanceof LeaderEnd ? channel.attr(KEY).get() : null;
        }
    }

    public ShardDialer(Node node, ReplicaReads replicas) {
        this.node = node;
        this.replicas = replicas;
    }

    /**
     * Returns a channel that connects to the shard's leader, whatever address it is given. It must be registered with
     * the client's event loop. During an election, connecting takes up to five seconds.
     */
    public Channel newTunnel(
            Channel client, MemoryLimit.Share memory, int shard, String protocol, String externalAddress) {
        Caller internal = node.internalCaller();
        var caller = new DetachedCaller(
                "",
                internal.principal(),
                HostAddress.of((InetSocketAddress) ProxyProtocol.client(client)),
                memory,
                loops.computeIfAbsent(client.eventLoop(), loop -> new CallerLoop(loop, () -> {})));
        var origin = new Origin(shard, shardCount(), externalAddress, replicas.name(shard));
        var open = new GatewayRequest.ConnectGateway(ThreadLocalRandom.current().nextLong(), protocol, origin);
        return new GatewayEnd(node.router().shard(shard), caller, open, tunnelCount);
    }

    /**
     * Reads the records that the leader has located, on a reader thread.
     *
     * @param done receives false if the sink did not get all of them; called on any thread
     */
    public void read(int shard, long[] locations, RecordSink sink, Consumer<Boolean> done) {
        replicas.read(shard, locations, sink, done);
    }

    public int shardCount() {
        return node.router().shards().size();
    }

    public PartitionMap partitionMap(String topic) {
        return node.router().partitionMap(topic);
    }

    public String brokerName(int shard) {
        return node.router().shard(shard).brokerName();
    }

    /** Returns the number of the shard with this broker name, or -1. */
    public int shardOf(String brokerName) {
        ShardHandle shard = node.router().byBrokerName(brokerName);
        return shard == null ? -1 : shard.number();
    }

    /** Returns the number of the shard that issued the handle, or -1. */
    public int shardOfRecallHandle(String text) {
        RecallHandle handle = RecallHandle.decode(text);
        return handle == null ? -1 : shardOf(handle.brokerName());
    }

    /** Returns whether the shard has a leader that this node reaches. */
    public boolean isAvailable(int shard) {
        return node.router().shard(shard).state() != ShardHandle.State.LEADERLESS;
    }

    /** Returns whether the shard has the topic, as far as this node knows. */
    public boolean hasTopic(int shard, String topic) {
        return node.router().shard(shard).catalog().topic(topic) != null
                && partitionMap(topic).hasShard(shard);
    }

    public Node node() {
        return node;
    }

    public MemoryAccount memory() {
        return node.memory();
    }
}
