package io.ternmq.remoting.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.net.ProxyProtocol;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.PullRedirect;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.BodyFormatException;
import io.ternmq.remoting.connection.RecordDialect;
import io.ternmq.remoting.connection.RemotingConnectionHandler;
import io.ternmq.remoting.connection.RemotingErrorCodes;
import io.ternmq.remoting.connection.RemotingLimits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One client's connection to a gateway, with a tunnel to each shard that it uses. Confined to its event loop.
 *
 * <p>When a shard's leader changes, the client keeps its connection, and its last heartbeat is repeated to the new
 * leader. If a request's outcome is unknown, the connection is closed, because clients treat any error response as a
 * definite failure.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
final class GatewaySession {

    private static final long SWEEP_MS = 1_000;
    private static final long RECONNECT_MS = 200;

    /** The maximum age of a heartbeat that is resent to a new leader. Clients send one every 30 s. */
    private static final long HEARTBEAT_REPEATED_MS_MAX = 60_000;

    /**
     * How long to wait for a response before forgetting the request. Shards do not respond to some failed requests. No
     * request takes this long to run.
     */
    private static final long PENDING_MS_MAX = 15 * 60_000;

    /**
     * The maximum number of pending admin requests that go to all shards. Each holds its responses in memory until the
     * last shard has responded.
     */
    private static final int ADMIN_REQUESTS_MAX = 64;

    /** The heap estimate of a request, in its tunnel or while it awaits its response. */
    private static final int REQUEST_BYTES = 384;

    /** The heap estimate of a tunnel. */
    private static final int TUNNEL_BYTES = 4 * 1024;

    /** In a request to the client, this many low bits of the request id (opaque) identify the sending shard. */
    private static final int SHARD_BITS = 5;

    private final GatewayPort port;
    private final Channel client;
    private final boolean beganWithOneShard;
    private @Nullable ShardTunnel[] tunnels;
    private final Map<Integer, Pending> pending = new HashMap<>();
    private final RemotingFrameEncoder encoder = new RemotingFrameEncoder();
    private final MemoryLimit.Share outbound;
    private final LocatedPulls locatedPulls;
    private final Future<?> sweeper;
    private byte @Nullable [] heartbeat;
    private int heartbeatOpaque;
    private boolean isMerged;

    /** The session's age, which advances with each sweep. */
    private long ageMs;

    private long heartbeatMs;
    private long activeMs;
    private final UnreadResponses unread;

    /** A request that awaits responses. */
    private static final class Pending {
        final int code;
        final int opaque;
        final HeaderFormat format;
        final RecordDialect dialect;

        /** Null unless the client sees merged queues. */
        final @Nullable PartitionMap merged;

        final long sinceMs;
        final BitSet shards = new BitSet();

        /** The responses so far, if the request was sent to all shards; otherwise null. */
        @Nullable
        List<GatewayFrame> responses;

        Pending(RemotingFrame request, @Nullable PartitionMap merged, long sinceMs) {
            this.code = request.code();
            this.opaque = request.opaque();
            this.format = request.format();
            this.dialect = RecordDialect.of(request);
            this.merged = merged;
            this.sinceMs = sinceMs;
        }
    }

    GatewaySession(GatewayPort port, Channel client) {
        this.port = port;
        this.client = client;
        this.tunnels = new ShardTunnel[port.dialer().shardCount()];
        this.beganWithOneShard = tunnels.length == 1;
        this.outbound = port.admission().outbound().newShare();
        this.unread = UnreadResponses.watch(client, port.admission().readers());
        this.locatedPulls = new LocatedPulls(port.dialer(), client);
        this.sweeper =
                client.eventLoop().scheduleWithFixedDelay(this::sweep, SWEEP_MS, SWEEP_MS, TimeUnit.MILLISECONDS);
    }

    // ---- from the client

    /** The caller releases the frame. */
    void onClientFrame(RemotingFrame frame) {
        activeMs = ageMs;
        if (frame.isResponse()) {
            forwardResponse(frame);
            return;
        }
        isMerged = port.router().isMerged(frame);
        if (isMerged && beganWithOneShard) {
            disconnect(); // The leader was told that there is one shard, and would not merge the queues.
            return;
        }
        var request = new Pending(frame, isMerged ? port.router().partitionMap(frame) : null, ageMs);
        try {
            forward(frame, request);
        } catch (BadFieldException | BodyFormatException e) {
            reject(frame, request, ResponseCode.SYSTEM_ERROR, e.getMessage());
        } catch (RejectedException rejection) {
            reject(frame, request, RemotingErrorCodes.code(rejection.errorCode()), rejection.detail());
        }
    }

    private void reject(RemotingFrame frame, Pending request, int code, @Nullable String reason) {
        if (frame.isOneway()) {
            port.warnings().warn("one-way", "Dropped a one-way request from " + client.remoteAddress() + ": " + reason);
        } else {
            respond(request, GatewayFrame.error(code, reason));
        }
    }

    private void forward(RemotingFrame frame, Pending request) {
        if (frame.skippedBytes() > 0) {
            hit(LimitKind.MESSAGE_SIZE);
            throw RemotingConnectionHandler.tooLarge(frame);
        }
        int shard = port.router().route(frame);
        followShardCount();
        boolean isForAll = shard == RequestRouter.ALL_SHARDS;
        int first = isForAll ? 0 : shard;
        int end = isForAll ? tunnels.length : shard + 1;
        RemotingLimits limits = port.admission().limits();
        if (pending.size() >= tunnels.length * (limits.requestsInFlightMax() + (long) limits.waitingPullsMax())) {
            hit(LimitKind.CONNECTION_REQUESTS);
            throw RejectedException.busy();
        }
        if (isForAll && FanOut.isAdminOfAllShards(frame.code()) && adminCount() >= ADMIN_REQUESTS_MAX) {
            hit(LimitKind.ADMIN_QUEUE);
            throw RejectedException.busy();
        }
        if (frame.code() == RequestCode.HEART_BEAT || frame.code() == RequestCode.UNREGISTER_CLIENT) {
            forgetHeartbeat();
        }
        for (int i = first; i < end; i++) {
            var _ = tunnel(i);
        }
        if (!frame.isOneway()) {
            charge(REQUEST_BYTES);
            request.responses = isForAll ? new ArrayList<>() : null;
            remove(request.opaque);
            pending.put(request.opaque, request);
        }
        // The tunnels share one copy of the frame, but each is charged in full, because any of them may be the last to
        // release it.
        int bytes = frame.bytes().readableBytes();
        if (!port.admission().admitRequest(owner(), (long) (bytes + REQUEST_BYTES) * (end - first))) {
            if (!frame.isOneway()) {
                remove(request.opaque);
            }
            throw RejectedException.busy();
        }
        for (int i = first; i < end; i++) {
            tunnel(i).write(frame.bytes().retainedDuplicate(), bytes + REQUEST_BYTES);
            // A non-admin request to all shards skips the unavailable ones. Waiting for their election would make the
            // whole request time out.
            request.shards.set(
                    i,
                    !isForAll
                            || FanOut.isAdminOfAllShards(frame.code())
                            || port.dialer().isAvailable(i));
        }
        if (request.shards.isEmpty()) {
            request.shards.set(first, end);
        }
        if (frame.code() == RequestCode.HEART_BEAT
                && !frame.isOneway()
                && port.dialer().memory().chargeConnection(owner(), bytes) == null) {
            heartbeat = ByteBufUtil.getBytes(frame.bytes());
            heartbeatOpaque = frame.opaque();
            heartbeatMs = ageMs;
        }
    }

    private void followShardCount() {
        int count = port.dialer().shardCount();
        if (count > tunnels.length) {
            tunnels = Arrays.copyOf(tunnels, count);
        }
    }

    private long adminCount() {
        return pending.values().stream()
                .filter(request -> request.responses != null && FanOut.isAdminOfAllShards(request.code))
                .count();
    }

    private void forwardResponse(RemotingFrame response) {
        int shard = response.opaque() & ((1 << SHARD_BITS) - 1);
        ShardTunnel tunnel = shard < tunnels.length ? tunnels[shard] : null;
        int bytes = response.bytes().readableBytes() + REQUEST_BYTES;
        if (tunnel != null && port.admission().admitRequest(owner(), bytes)) {
            encoder.beginResponse(
                    response.format(), response.opaque() >>> SHARD_BITS, response.code(), response.remark());
            GatewayFrame.of(response).fields().forEach(encoder::field);
            ByteBuf frame = client.alloc().buffer();
            encoder.end(frame, response.body().readableBytes());
            tunnel.write(frame.writeBytes(response.body()), bytes);
        }
    }

    /** @throws RejectedException if there is no memory for a new tunnel */
    private ShardTunnel tunnel(int shard) {
        ShardTunnel tunnel = tunnels[shard];
        if (tunnel == null) {
            charge(TUNNEL_BYTES);
            tunnel = new ShardTunnel(this, port, client, shard);
            tunnels[shard] = tunnel;
            if (heartbeat != null) {
                tunnel.write(Unpooled.wrappedBuffer(heartbeat), 0);
            }
        }
        return tunnel;
    }

    Owner owner() {
        return ProxyProtocol.owner(client);
    }

    void hit(LimitKind limit) {
        port.admission().hit(limit, ProxyProtocol.clientName(client));
    }

    private void charge(int bytes) {
        String rejectionReason = port.dialer().memory().chargeConnection(owner(), bytes);
        if (rejectionReason != null) {
            throw new RejectedException(ErrorCode.BUSY, rejectionReason);
        }
    }

    private void remove(int opaque) {
        if (pending.remove(opaque) != null) {
            port.dialer().memory().releaseConnection(owner(), REQUEST_BYTES);
        }
    }

    private void forgetHeartbeat() {
        if (heartbeat != null) {
            port.dialer().memory().releaseConnection(owner(), heartbeat.length);
            heartbeat = null;
        }
    }

    // ---- from the shards

    /** Takes ownership of the frame. */
    void onShardFrame(int shard, RemotingFrame frame) {
        GatewayFrame content = GatewayFrame.of(frame);
        if (frame.isResponse()) {
            onResponse(shard, frame.opaque(), content);
            return;
        }
        int opaque = frame.opaque() << SHARD_BITS | shard;
        GatewayFrame request = port.converter().request(content, shard, isMerged);
        if (frame.isOneway()) {
            encoder.beginOneway(frame.format(), opaque, frame.code());
        } else {
            encoder.beginRequest(frame.format(), opaque, frame.code());
        }
        write(request);
    }

    private void onResponse(int shard, int opaque, GatewayFrame response) {
        if (opaque == heartbeatOpaque && response.code() == ResponseCode.NO_PERMISSION) {
            // Do not keep a rejected heartbeat. A few unauthenticated clients could use up the shared memory that way.
            forgetHeartbeat();
        }
        Pending request = pending.get(opaque);
        if (request == null || !request.shards.get(shard)) {
            response.body().release();
            return;
        }
        request.shards.clear(shard);
        if (request.shards.isEmpty()) {
            remove(opaque);
        }
        List<GatewayFrame> responses = request.responses;
        if (responses != null) {
            GatewayFrame converted = convert(request, shard, response);
            responses.add(converted.withBody(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(converted.body()))));

            if (request.shards.isEmpty()) {

                respond(request, FanOut.merge(request.code, responses));
            }
        } else if (response.fields().containsKey(PullRedirect.LOCATED_FROM)) {
            locatedPulls.add(shard, response, request.dialect, complete -> {
                respond(request, convert(request, shard, complete));
                flush();
            });
        } else {
            respond(request, convert(request, shard, response));
        }
    }

    private GatewayFrame convert(Pending request, int shard, GatewayFrame response) {
        return port.converter().response(request.code, response, shard, request.merged);
    }

    /** @param wasConnected whether requests may have reached the leader */
    void onTunnelEnded(int shard, boolean wasConnected, String reason) {
        if (tunnels[shard] == null) {
            return;
        }
        tunnels[shard] = null;
        port.dialer().memory().releaseConnection(owner(), TUNNEL_BYTES);
        List<Pending> affected = pending.values().stream()
                .filter(request -> request.shards.get(shard))
                .toList();
        if (wasConnected && !affected.stream().allMatch(request -> isRepeatable(request.code))) {
            disconnect();
            return;
        }
        affected.forEach(request ->
                onResponse(shard, request.opaque, GatewayFrame.error(interruptedCode(request, wasConnected), reason)));
        flush();
        if (port.dialer().node().siteGate().isClosed()) {
            disconnect(); // The shard has sent this client away.
        } else if (!wasConnected && Arrays.stream(tunnels).noneMatch(other -> other != null && other.isConnected())) {
            disconnect(); // This node may be isolated; a load balancer can then pick another node.
        } else if (heartbeat != null) {
            client.eventLoop()
                    .schedule(() -> rejoin(shard), wasConnected ? RECONNECT_MS : SWEEP_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** An offset commit that reached the leader may be stored, which only a system error leaves open. */
    private static int interruptedCode(Pending request, boolean wasConnected) {
        return wasConnected && request.code == RequestCode.UPDATE_CONSUMER_OFFSET
                ? ResponseCode.SYSTEM_ERROR
                : ResponseCode.SERVICE_NOT_AVAILABLE;
    }

    private void rejoin(int shard) {
        try {
            if (heartbeat != null) {
                tunnel(shard).flush();
            }
        } catch (RejectedException noMemory) {
            disconnect();
        }
    }

    /**
     * Returns whether the request is safe to repeat. If so, the client may get an error even though the shard may have
     * executed the request.
     */
    private static boolean isRepeatable(int code) {
        return switch (code) {
            case RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION,
                    RequestCode.HEART_BEAT,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.QUERY_CONSUMER_OFFSET,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.GET_ROUTEINFO_BY_TOPIC -> true;
            default -> false;
        };
    }

    // ---- to the client

    private void respond(Pending request, GatewayFrame response) {
        encoder.beginResponse(request.format, request.opaque, response.code(), response.remark());
        write(response);
    }

    /** Completes the frame begun in the encoder, and releases its body. */
    private void write(GatewayFrame frame) {
        frame.fields().forEach(encoder::field);
        ByteBuf header = client.alloc().directBuffer();
        encoder.end(header, frame.body().readableBytes());
        int bytes = header.readableBytes() + frame.body().readableBytes();
        unread.hold(outbound, bytes);
        client.write(header);
        client.write(frame.body()).addListener(written -> {
            unread.release(outbound, bytes);
            updateReading();
        });
    }

    MemoryLimit.Share outbound() {
        return outbound;
    }

    void flush() {
        for (ShardTunnel tunnel : tunnels) {
            if (tunnel != null) {
                tunnel.flush();
            }
        }
        client.flush();
        updateReading();
    }

    /** Applies back-pressure in both directions. */
    void updateReading() {
        boolean takesResponses = client.isWritable() && outbound.hasCapacity();
        if (takesResponses) {
            locatedPulls.readNext();
        }
        boolean takesRequests = client.isWritable();
        for (ShardTunnel tunnel : tunnels) {
            if (tunnel != null) {
                takesRequests &= tunnel.isWritable();
                tunnel.setReading(takesResponses && !locatedPulls.isFull());
            }
        }
        client.config().setAutoRead(takesRequests);
    }

    private void sweep() {
        ageMs += SWEEP_MS;
        activeMs = pending.isEmpty() && !unread.isReadingSlowly() ? activeMs : ageMs;
        if (!outbound.hasCapacity()) {
            hit(LimitKind.RESPONSE_MEMORY);
        }
        if (ageMs - heartbeatMs > HEARTBEAT_REPEATED_MS_MAX) {
            forgetHeartbeat();
        }
        pending.values().stream()
                .filter(request -> ageMs - request.sinceMs > PENDING_MS_MAX)
                .toList()
                .forEach(request -> remove(request.opaque));
        if (ageMs - activeMs >= port.admission().limits().idleMs()) {
            disconnect();
        }
        updateReading();
    }

    void markActive() {
        activeMs = ageMs;
    }

    void disconnect() {
        client.close();
    }

    void onClosed() {
        sweeper.cancel(false);
        forgetHeartbeat();
        List.copyOf(pending.keySet()).forEach(this::remove);
        outbound.close();
        for (int shard = 0; shard < tunnels.length; shard++) {
            ShardTunnel tunnel = tunnels[shard];
            if (tunnel != null) {
                tunnels[shard] = null;
                port.dialer().memory().releaseConnection(owner(), TUNNEL_BYTES);
                tunnel.close();
            }
        }
    }
}
