package io.ternmq.node.tunnel;

import io.ternmq.broker.request.Client;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The server's ends of all {@linkplain Tunnel tunnels}: a service of the metadata shard's leader. Thread-safe. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public final class Tunnels {
    private static final long SWEEP_MS = 1_000;

    private final Node node;
    private final Map<Long, Opened> open = new ConcurrentHashMap<>();
    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();
    private volatile @Nullable Function<Peer, Endpoint> server;

    /**
     * The client of a tunnel.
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
        public static final Chunk END = new Chunk(new byte[0], 0, true);
    }

    /** The server's end of one tunnel. Thread-safe; callbacks run on any thread. */
    public interface Endpoint {
        /**
         * Passes on the client's bytes. A gap in the positions closes the connection.
         *
         * @param consumed called when the server is ready for more, or has closed the connection
         */
        void receive(long position, byte[] bytes, boolean isLast, Runnable consumed);

        /** Waits for bytes for the client. Only the last chunk may exceed the limit, by a few KiB. */
        void poll(int bytesMax, Consumer<Chunk> callback);
    }

    private record Opened(Client opener, Endpoint endpoint) {}

    private Tunnels(LocalShard shard) {
        this.node = shard.node();
    }

    /** Lets other nodes open tunnels to this one. */
    public static void register(Node node) {
        node.register(TunnelRequest.class);
        node.provide(Tunnels.class, Tunnels::new);
    }

    /** @param newServer accepts the tunnels from now on; null rejects them */
    public void serve(@Nullable Function<Peer, Endpoint> newServer) {
        server = newServer;
    }

    long open(Client opener, Peer peer) {
        Function<Peer, Endpoint> current = server;
        if (current == null) {
            throw new RejectedException(ErrorCode.STOPPED, "the leader does not serve MQTT; see mqtt.enabled");
        }
        if (peer.isCrossSite && !node.authentication().isRequired()) {
            throw new RejectedException(ErrorCode.NOT_PERMITTED, "the server has no users");
        }
        // Random, so that a request for a former leader's tunnel finds none here.
        long id = ThreadLocalRandom.current().nextLong();
        open.put(
                id,
                new Opened(opener, current.apply(peer.isCrossSite ? new Peer(peer.address, new byte[0], true) : peer)));
        scheduleSweep();
        return id;
    }

    @Nullable
    Endpoint find(long id, boolean removes) {
        Opened opened = removes ? open.remove(id) : open.get(id);
        return opened == null ? null : opened.endpoint;
    }

    private void scheduleSweep() {
        if (!open.isEmpty() && !isSweepScheduled.getAndSet(true)) {
            node.internalCaller().callerLoop().later(SWEEP_MS, this::sweep);
        }
    }

    /** Closes the tunnels of nodes that have disconnected. */
    private void sweep() {
        open.forEach((id, opened) -> {
            if (server == null || !opened.opener.isOpen()) {
                open.remove(id);
                opened.endpoint.receive(-1, new byte[0], true, () -> {});
            }
        });
        isSweepScheduled.set(false);
        scheduleSweep();
    }
}
