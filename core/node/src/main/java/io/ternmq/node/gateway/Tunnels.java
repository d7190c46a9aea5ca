package io.ternmq.node.gateway;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the tunnels that end at one local shard, and hands them to the protocol adapters. The adapters limit the
 * number of tunnels. Thread-safe.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public final class Tunnels implements AutoCloseable {
    /** The protocol name of the tunnels that a {@link Tunnel} opens. */
    public static final String MQTT = "mqtt";

    private static final long SWEEP_MS = 1_000;
    private static final AttributeKey<byte[]> CERTIFICATE = AttributeKey.valueOf(Tunnels.class, "certificate");
    private static final PerShard<Tunnels> INSTANCES = new PerShard<>(shard -> new Tunnels(shard.node()));

    private final Node node;
    private final Map<String, Consumer<Channel>> adapters = new ConcurrentHashMap<>();
    private final Map<Long, Opened> open = new ConcurrentHashMap<>();
    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();

    /**
     * The MQTT client of a tunnel.
     *
     * @param certificate its verified TLS certificate in DER; empty if it has none
     * @param isCrossSite whether it is a web page of an origin that is not trusted. Such a page gets neither anonymous
     *     access nor the identity of the browser's certificate.
     */
    public record Peer(HostAddress address, byte[] certificate, boolean isCrossSite) {}

    /**
     * Bytes for the client.
     *
     * @param waitingBytes about how many more are ready
     * @param isLast whether the server has closed the connection
     */
    public record Chunk(byte[] bytes, long waitingBytes, boolean isLast) {
        static final Chunk END = new Chunk(TunnelEnd.NO_BYTES, 0, true);
    }

    /**
     * @param opener the client that opened the tunnel; it counts as open as long as the node that it represents is
     * connected
     */
    private record Opened(String protocol, Client opener, LeaderEnd end) {}

    private Tunnels(Node node) {
        this.node = node;
    }

    /** Registers the request types for tunnels, and the request type with which a follower offers to serve reads. */
    public static void register(Node node) {
        node.register(GatewayRequest.class, TunnelRequest.class, ReplicaReads.OfferReads.class);
    }

    public static Tunnels of(LocalShard shard) {
        return INSTANCES.of(shard);
    }

    /** Returns the verified certificate of a tunnel's client; null if it has none, or the channel is not a tunnel. */
    public static @Nullable X509Certificate certificate(Channel channel) {
        byte[] der = channel instanceof LeaderEnd ? channel.attr(CERTIFICATE).get() : null;
        try {
            return der == null || der.length == 0
                    ? null
                    : (X509Certificate)
                            CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException e) {
            throw new IllegalStateException("Cannot parse a certificate that TLS has verified", e);
        }
    }

    /**
     * @param adapter registers the channel with an event loop; called on any event loop. MQTT's adapter must register
     *     the channel before it returns.
     */
    public void listen(String protocol, Consumer<Channel> adapter) {
        adapters.put(protocol, adapter);
    }

    public void stopListening(String protocol) {
        adapters.remove(protocol);
    }

    void open(GatewayRequest.ConnectGateway request, Client opener, Consumer<Boolean> whenOpened) {
        Consumer<Channel> adapter = adapter(request.protocol(), request.protocol());
        var end = new LeaderEnd(opener.address(), whenOpened);
        end.attr(ShardDialer.Origin.KEY).set(request.origin());
        open.put(request.id(), new Opened(request.protocol(), opener, end));
        var _ = end.closeFuture().addListener(closed -> open.remove(request.id()));
        scheduleSweep();
        adapter.accept(end);
    }

    /**
     * Opens an MQTT tunnel and returns its id. The id stays valid after the channel closes, so that the client can read
     * the final bytes.
     */
    long open(Peer peer, Client opener) {
        Consumer<Channel> adapter = adapter(MQTT, "MQTT; see mqtt.enabled");
        if (peer.isCrossSite && !node.authentication().isRequired()) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the server has no users");
        }
        var end = new LeaderEnd(peer.address, isAccepted -> {});
        if (!peer.isCrossSite) {
            end.attr(CERTIFICATE).set(peer.certificate);
        }
        adapter.accept(end);
        // The id is random, so that a request meant for a former leader's tunnel matches no tunnel here.
        long id = ThreadLocalRandom.current().nextLong();
        open.put(id, new Opened(MQTT, opener, end));
        scheduleSweep();
        return id;
    }

    private Consumer<Channel> adapter(String protocol, String nameInError) {
        Consumer<Channel> adapter = adapters.get(protocol);
        if (adapter == null) {
            throw new RejectedException(ErrorCode.STOPPED, "the leader does not serve " + nameInError);
        }
        return adapter;
    }

    /**
     * Passes on the client's bytes, as {@link LeaderEnd#offer} does.
     *
     * @param done receives whether the tunnel still existed
     */
    void write(long id, long position, byte[] bytes, boolean isLast, Consumer<Boolean> done) {
        Opened opened = open.get(id);
        if (opened == null || !opened.end.submit(end -> end.offer(position, bytes, isLast, () -> done.accept(true)))) {
            done.accept(false);
        } else if (isLast) {
            open.remove(id);
        }
    }

    /** Waits for bytes for the client, as {@link LeaderEnd#poll} does. */
    void read(long id, int bytesMax, Consumer<Chunk> done) {
        Opened opened = open.get(id);
        if (opened == null) {
            done.accept(Chunk.END);
        } else if (!opened.end.submit(end -> end.poll(bytesMax, done))) {
            done.accept(opened.end.lastChunk());
        }
    }

    /** Returns a consumer that any thread may call to complete the request on its own event loop. */
    static <R> Consumer<R> reply(Client client, Callback<R> callback) {
        return result -> client.replies().run(() -> callback.onSuccess(result));
    }

    private void scheduleSweep() {
        if (!open.isEmpty() && !isSweepScheduled.getAndSet(true)) {
            node.internalCaller().callerLoop().later(SWEEP_MS, this::sweep);
        }
    }

    /** Closes the tunnels of nodes that have disconnected, and of adapters that have stopped. */
    private void sweep() {
        open.forEach((id, opened) -> {
            if (!adapters.containsKey(opened.protocol) || !opened.opener.isOpen()) {
                open.remove(id);
                opened.end.submit(LeaderEnd::abort);
            }
        });
        isSweepScheduled.set(false);
        scheduleSweep();
    }

    /** Aborts the gateways' tunnels. The MQTT server closes its own, after sending each client a DISCONNECT. */
    @Override
    public void close() {
        adapters.keySet().removeIf(protocol -> !protocol.equals(MQTT));
        open.values().stream()
                .filter(opened -> !opened.protocol.equals(MQTT))
                .forEach(opened -> opened.end.submit(LeaderEnd::abort));
    }
}
