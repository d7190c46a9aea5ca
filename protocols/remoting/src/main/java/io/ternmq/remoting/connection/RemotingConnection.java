package io.ternmq.remoting.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Future;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.ShardBindings;
import io.ternmq.node.gateway.ShardDialer;
import io.ternmq.protocol.access.CountedConnection;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.UnreadResponses;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.QueueName;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection. Confined to its event loop, except for {@link #call} and the methods of
 * its {@link RemotingMember}.
 *
 * <p>Small responses are coalesced in one buffer, which is flushed when the loop has no more responses ready. For
 * back-pressure, reading pauses while too many requests are in flight or too many bytes await writing.
 */
@SuppressWarnings("FutureReturnValueIgnored") // A failed write or close surfaces as a closed connection.
public final class RemotingConnection implements Caller {
    private static final int BUFFER_BYTES = 4 * 1024;
    private static final int BUFFER_BYTES_MAX = 32 * 1024;
    private static final int COPIED_BYTES_MAX = 2 * 1024;
    /** A response this large is flushed at once, so that the client decodes it while the next one is read. */
    private static final int FLUSHED_BYTES_MIN = 128 * 1024;

    /** The memory overhead of a queued call, excluding its body. */
    private static final int CALL_BYTES = 1024;

    /** Lets the requests that are on their way get a rejection, instead of an unknown outcome. */
    private static final long REJECTED_LINGER_MS = 1_000;

    /** The same at a fenced site. It is short, because some clients stay for as long as they are connected. */
    private static final long EVICTED_LINGER_MS = 20;

    private final Channel channel;
    private final LoopContext loop;
    private HostAddress peer;
    private volatile String remoteAddress;
    private final ShardDialer.@Nullable Origin origin;
    private final PendingCalls calls = new PendingCalls();
    private final Queue<Runnable> awaitingWritable = new ArrayDeque<>();
    private final RemotingMember member;
    private final ShardBindings bindings = new ShardBindings();
    private final ClientThrottles throttles;
    private final Quotas quotas;
    private final ThrottledResponses throttledResponses = new ThrottledResponses(this);
    private final CountedConnection counted;
    private final MemoryLimit.Share outbound;
    private final BiConsumer<RemotingConnection, RemotingFrame> receiver;
    private @Nullable PulledPositions pulledPositions;
    private @Nullable ByteBuf buffer;
    private boolean unflushed;
    private boolean readPaused;
    private int requestsInFlight;
    private long requestBytes;

    /** True once the channel is closed, or the connection is {@linkplain #retire detached} from its shard. */
    private volatile boolean disconnected;

    private int waitingPulls;
    private Principal principal = Principal.UNAUTHENTICATED;
    /** Empty until the first heartbeat. */
    private volatile String id = "";

    private volatile boolean hasMergedQueues;

    /** Groups with membership changes that the client has not been notified of. */
    private final Set<String> changedGroups = ConcurrentHashMap.newKeySet();
    /** Frames that were already decoded when the client was throttled or the channel became unwritable. */
    private final Queue<RemotingFrame> deferredFrames = new ArrayDeque<>();

    private @Nullable Future<?> sendPause;
    private boolean isLatestOneway;

    /** The in-flight requests that are, or may become, long polls. */
    private final Set<Exchange> polls = new HashSet<>();

    private @Nullable GoAwayHandler goAway;
    private boolean followsGoAway;
    private boolean isClient;
    private boolean isEvicted;
    private boolean active;
    private long idleMs;
    private final UnreadResponses unread;
    private Owner sender;

    RemotingConnection(
            Channel channel,
            LoopContext loop,
            HostAddress peer,
            BiConsumer<RemotingConnection, RemotingFrame> receiver) {
        this.receiver = receiver;
        this.channel = channel;
        this.loop = loop;
        this.peer = peer;
        this.remoteAddress = peer.toString();
        this.origin = ShardDialer.Origin.of(channel);
        this.throttles = new ClientThrottles(loop.admission().limits().sends(), 0);
        this.quotas = loop.dispatcher().quotas();
        this.counted = new CountedConnection(quotas);
        this.outbound = loop.admission().outbound().newShare();
        this.sender = Owner.of(peer);
        this.unread = UnreadResponses.watch(
                channel, loop.admission().readers(), () -> address().nameOf(principal.name(), id));
        if (origin != null) {
            unread.markAsTunnel();
        }
        this.member = new RemotingMember(this, loop.shard().identity().brokerName());
    }

    @Override
    public ShardBindings bindings() {
        return bindings;
    }

    /** A consumer keeps one long poll for each of its queues, so the same limit applies. */
    public PulledPositions pulledPositions() {
        if (pulledPositions == null) {
            pulledPositions = new PulledPositions(
                    loop.shard().memory(), loop.admission().limits().waitingPullsMax());
            if (disconnected) {
                pulledPositions.close();
            }
        }
        return pulledPositions;
    }

    /** Sets the address that a proxy has reported, which precedes the first request. */
    void setPeer(HostAddress client) {
        peer = client;
        sender = Owner.of(client);
        remoteAddress = client.toString();
    }

    /** Returns the owner of the bytes that arrive, which are counted before their user is known. */
    Owner sender() {
        return sender;
    }

    public HostAddress peer() {
        return peer;
    }

    public String remoteAddress() {
        return remoteAddress;
    }

    /** Returns the external HOST:PORT if the client connected through it, otherwise null. */
    public @Nullable String externalAddress() {
        return origin == null || origin.externalAddress().isEmpty() ? null : origin.externalAddress();
    }

    /**
     * Returns the follower through which the client connected, or an empty string. A follower is returned only if it
     * serves records from its own replica.
     */
    public String follower() {
        return origin == null ? "" : origin.follower();
    }

    /** Returns the shard count if this client sees {@linkplain ShardAddressing merged queues}, or else 0. */
    public int mergedShardCount() {
        return origin != null && hasMergedQueues ? origin.shardCount() : 0;
    }

    /** Returns the request with merged queue ids and positions converted to this shard's. */
    RemotingFrame toLocal(RemotingFrame request) {
        if (origin == null || origin.externalAddress().isEmpty()) {
            return request;
        }
        hasMergedQueues = ShardAddressing.isMerged(request, origin.shardCount());
        return ShardAddressing.toLocal(request, hasMergedQueues, origin.shard(), this::partitionMap);
    }

    private PartitionMap partitionMap(String topic) {
        return loop.messaging().routes(loop.shard()).partitionMap(topic);
    }

    /** Converts a merged queue to this shard's broker name and queue id. Returns another shard's queue unchanged. */
    public QueueName toLocal(QueueName queue) {
        if (origin == null || !hasMergedQueues || queue.queueId() < 0) {
            return queue;
        }
        PartitionMap map = partitionMap(queue.topic());
        return map.shard(queue.queueId()) == origin.shard()
                ? new QueueName(queue.topic(), loop.shard().identity().brokerName(), map.queue(queue.queueId()))
                : queue;
    }

    @Override
    public boolean isOpen() {
        return !disconnected && channel.isActive();
    }

    public ByteBuf allocate(int bytes) {
        return channel.alloc().directBuffer(bytes);
    }

    /**
     * Starts a long poll, which does not count as an in-flight request while it waits. Returns false if the connection
     * has too many long polls.
     */
    @Override
    public boolean beginWaiting() {
        if (waitingPulls >= loop.admission().limits().waitingPullsMax()) {
            hit(LimitKind.CONNECTION_LONG_POLLS);
            return false;
        }
        waitingPulls++;
        requestsInFlight--;
        resumeReading();
        return true;
    }

    @Override
    public void endWaiting() {
        waitingPulls--;
        requestsInFlight++;
    }

    /** Runs the work now or as soon as the channel is writable; never after the client has disconnected. */
    @Override
    public void whenReady(Runnable work) {
        if (isReady()) {
            work.run();
        } else {
            awaitingWritable.add(work);
        }
    }

    /** Returns whether the channel is writable and no work is queued for it. */
    @Override
    public boolean isReady() {
        return channel.isWritable() && awaitingWritable.isEmpty();
    }

    @Override
    public ClientThrottles throttles() {
        return throttles;
    }

    @Override
    public void later(long delayMs, Runnable work) {
        var _ = schedule(work, delayMs);
    }

    /** Processes a frame in order, after any frames deferred by throttling or an unwritable channel. */
    void receiveInOrder(RemotingFrame frame) {
        if (sendPause == null && deferredFrames.isEmpty() && channel.isWritable()) {
            receiver.accept(this, frame);
        } else {
            frame.body().retain();
            deferredFrames.add(frame);
        }
    }

    /** Throttles a client that sends too fast by pausing reads, for at most {@link RemotingLimits#sendPauseMsMax}. */
    @Override
    public void onSent(int messages, long bytes, long nowMs) {
        throttles.setSendRate(loop.admission().limits().sends(), nowMs);
        throttles.chargeSend(messages, bytes, nowMs);
        long ownWaitMs = throttles.sendWaitMs(nowMs);
        if (ownWaitMs > 0) {
            hit(LimitKind.CONNECTION_SEND_RATE);
        }
        // A one-way send has no response that could wait for the user's quota, or tell of a rejection.
        long waitMs = Math.max(ownWaitMs, isLatestOneway ? quotas.sendWaitMs(principal) : 0);
        if (waitMs > 0) {
            pauseReading();
            endSendPause();
            long pauseMs = Math.min(waitMs, loop.admission().limits().sendPauseMsMax());
            sendPause = schedule(this::onSendPauseExpired, pauseMs);
        }
    }

    ThrottledResponses throttledResponses() {
        return throttledResponses;
    }

    void hit(LimitKind limit) {
        loop.admission().hit(limit, peer.nameOf(principal.name(), id));
    }

    /** Returns whether outbound memory is available. If not, no more records should be read for this client. */
    public boolean hasOutboundCapacity() {
        return outbound.hasCapacity();
    }

    @Override
    public String id() {
        return id;
    }

    /** Returns the principal of the latest request. Each request may have a different one. */
    @Override
    public Principal principal() {
        return principal;
    }

    /** Sets the principal of the request being dispatched. Event loop only. */
    void setPrincipal(Principal newPrincipal) {
        principal = newPrincipal;
    }

    /** @throws RejectedException if the user has too many connections; this one then closes shortly */
    void admit(Principal user) {
        boolean wasRejected = counted.isRejected();
        try {
            counted.admit(user);
        } catch (RejectedException tooMany) {
            if (!wasRejected) {
                later(REJECTED_LINGER_MS, this::close);
            }
            throw tooMany;
        }
    }

    /** Sets the client id reported by the client. Event loop only. */
    public void setClientId(String newId) {
        id = newId;
    }

    @Override
    public HostAddress address() {
        return peer;
    }

    @Override
    public RemotingMember member() {
        return member;
    }

    @Override
    public CallerLoop callerLoop() {
        return loop.callerLoop();
    }

    @Override
    public MemoryLimit.Share memory() {
        return outbound;
    }

    void membersChanged(String group) {
        // If the group is already in the set, a notification is pending. One notification then covers many joins.
        if (changedGroups.add(group)) {
            execute(this::notifyMembershipChanges);
        }
    }

    private void notifyMembershipChanges() {
        for (Iterator<String> groups = changedGroups.iterator(); channel.isWritable() && groups.hasNext(); ) {
            String group = groups.next();
            groups.remove();
            loop.encoder()
                    .beginOneway(HeaderFormat.JSON, calls.nextOpaque(), RequestCode.NOTIFY_CONSUMER_IDS_CHANGED)
                    .field("consumerGroup", group);
            write(loop.encoder(), Unpooled.EMPTY_BUFFER);
        }
    }

    /** Logs a problem of this client, rate-limited by category. */
    public void warn(String category, String message) {
        loop.dispatcher().warnings().warn(category, message);
    }

    public void close() {
        channel.close();
    }

    /** Sends a request to the client from any thread. The listener runs on this connection's event loop. */
    public void call(ClientCall call, ClientCall.ResponseListener listener) {
        execute(() -> {
            int opaque = calls.nextOpaque();
            if (!isOpen() || !calls.register(opaque, listener)) {
                listener.onComplete(null);
            } else if (sendWhenWritable(
                    call, () -> loop.encoder().beginRequest(HeaderFormat.JSON, opaque, call.code()))) {
                Future<?> _ = schedule(() -> calls.fail(opaque), ClientCall.RESPONSE_TIMEOUT_MS);
            } else {
                calls.fail(opaque);
            }
        });
    }

    /** Sends a one-way request to the client from any thread. */
    public void callOneway(ClientCall call) {
        callOneway(call, () -> {});
    }

    /**
     * Sends a one-way request to the client from any thread.
     *
     * @param afterSend runs on the event loop once the request has been written, queued or dropped
     */
    public void callOneway(ClientCall call, Runnable afterSend) {
        execute(() -> {
            try {
                if (isOpen()) {
                    boolean _ = sendWhenWritable(
                            call, () -> loop.encoder().beginOneway(HeaderFormat.JSON, calls.nextOpaque(), call.code()));
                }
            } finally {
                afterSend.run();
            }
        });
    }

    LoopContext loop() {
        return loop;
    }

    /** Counts a new in-flight request that holds the given number of bytes. */
    void requestStarted(Exchange exchange, int heldBytes) {
        isLatestOneway = exchange.isOneway();
        if (exchange.mayWait()) {
            polls.add(exchange);
        }
        requestBytes += heldBytes;
        requestsInFlight++;
        if (requestsInFlight >= loop.admission().limits().requestsInFlightMax() && !readPaused) {
            hit(LimitKind.CONNECTION_REQUESTS);
            pauseReading();
        }
    }

    void requestCompleted(Exchange exchange, int heldBytes) {
        if (exchange.mayWait()) {
            polls.remove(exchange);
        }
        if (!disconnected) {
            requestBytes -= heldBytes;
            loop.admission().releaseRequest(sender, heldBytes);
        }
        requestsInFlight--;
        resumeReading();
    }

    void onResponse(RemotingFrame response) {
        calls.onResponse(response);
    }

    void markActive() {
        active = true;
    }

    void setFollowsGoAway(boolean follows) {
        followsGoAway = follows;
    }

    /**
     * Returns whether to send {@code GO_AWAY} to this client. False for a gateway's tunnel, which the gateway reopens
     * by itself.
     */
    boolean followsGoAway() {
        return followsGoAway && origin == null;
    }

    /** Notes that this is the connection of a producer or consumer, and not only of an operator's tool. */
    void markAsClient() {
        isClient = true;
    }

    /** Closes a client's connection to a fenced site, as soon as only long polls await their responses. */
    void evict() {
        if (isClient && !isEvicted) {
            isEvicted = true;
            later(EVICTED_LINGER_MS, this::closeWhenAnswered);
        }
    }

    void closeWhenAnswered() {
        if (isOpen() && requestsInFlight > 0) {
            later(EVICTED_LINGER_MS, this::closeWhenAnswered);
        } else if (isOpen()) {
            throttledResponses.writeAll();
            flush();
            close();
        }
    }

    /** Stops taking requests. Detaches the connection from its shard once all in-flight requests are answered. */
    void retire() {
        ChannelHandlerContext handler = channel.pipeline().context(RemotingConnectionHandler.class);
        if (goAway == null) {
            goAway = new GoAwayHandler(this);
            channel.pipeline().addBefore(handler.name(), null, goAway);
        }
        if (requestsInFlight == 0) {
            throttledResponses.writeAll();
            flush();
            if (readPaused) {
                close();
            } else {
                channel.pipeline().remove(handler.handler());
                goAway.linger(channel, List.copyOf(polls));
            }
        }
    }

    /** Completes the frame begun in the encoder and takes ownership of the body. */
    void write(RemotingFrameEncoder encoder, ByteBuf body) {
        if (disconnected) {
            body.release();
            return;
        }
        ByteBuf out = buffer;
        if (out == null) {
            out = channel.alloc().directBuffer(BUFFER_BYTES);
            buffer = out;
        }
        int bodyBytes = body.readableBytes();
        encoder.end(out, bodyBytes);
        if (bodyBytes > COPIED_BYTES_MAX) {
            writeBuffer();
            writeCounted(body);
        } else {
            out.writeBytes(body);
            body.release();
            if (out.readableBytes() >= BUFFER_BYTES_MAX) {
                writeBuffer();
            }
        }
        if (bodyBytes >= FLUSHED_BYTES_MIN) {
            channel.flush();
        } else {
            flushSoon();
        }
    }

    /** Takes ownership of a complete frame. */
    void writeFrame(ByteBuf frame) {
        if (disconnected) {
            frame.release();
        } else {
            writeBuffer();
            writeCounted(frame);
            flushSoon();
        }
    }

    private void flushSoon() {
        if (!unflushed) {
            unflushed = true;
            loop.markUnflushed(this);
        }
    }

    void flush() {
        unflushed = false;
        writeBuffer();
        channel.flush();
    }

    void writabilityChanged() {
        if (channel.isWritable()) {
            while (channel.isWritable() && !awaitingWritable.isEmpty()) {
                awaitingWritable.remove().run();
            }
            notifyMembershipChanges();
            processDeferred();
            resumeReading();
        } else {
            pauseReading();
        }
    }

    /** Closes the connection if the client is idle. */
    void sweep(long passedMs) {
        idleMs = active || unread.isReadingSlowly() || waitingPulls > 0 ? 0 : idleMs + passedMs;
        active = false;
        if (idleMs >= loop.admission().limits().idleMs()) {
            channel.close();
        }
    }

    /**
     * Cleans up after the connection has closed. The memory of all in-flight requests is released here, because some
     * requests never complete, such as those waiting for the channel to become writable.
     */
    void closed() {
        disconnected = true;
        loop.admission().releaseRequest(sender, requestBytes);
        counted.close();
        throttledResponses.writeAll();
        outbound.close();
        if (pulledPositions != null) {
            pulledPositions.close();
        }
        endSendPause();
        deferredFrames.forEach(RemotingFrame::release);
        deferredFrames.clear();
        awaitingWritable.clear();
        calls.failAll();
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }

    /** Writes the call once the channel is writable. Returns false if too much is already queued. */
    private boolean sendWhenWritable(ClientCall call, Supplier<RemotingFrameEncoder> begin) {
        int waitingBytes = CALL_BYTES + call.body().length;
        if (!outbound.tryHold(waitingBytes)) {
            return false;
        }
        whenReady(() -> {
            outbound.release(waitingBytes);
            send(begin.get(), call);
        });
        return true;
    }

    private void send(RemotingFrameEncoder encoder, ClientCall call) {
        for (Map.Entry<String, String> field : call.fields().entrySet()) {
            encoder.field(field.getKey(), field.getValue());
        }
        write(encoder, Unpooled.wrappedBuffer(call.body()));
    }

    private void execute(Runnable step) {
        loop.loop().execute(() -> run(step));
    }

    private Future<?> schedule(Runnable step, long delayMs) {
        return loop.loop().schedule(() -> run(step), delayMs, TimeUnit.MILLISECONDS);
    }

    /** Runs an event loop task. A failure closes the connection, as it does when processing a frame. */
    private void run(Runnable step) {
        try {
            step.run();
            // This is the outermost level of the task, and the event loop would swallow the exception.
        } catch (Throwable e) {
            channel.pipeline().fireExceptionCaught(e);
        } finally {
            loop.drain();
        }
    }

    private void writeCounted(ByteBuf body) {
        int bytes = body.readableBytes();
        unread.hold(outbound, bytes);
        channel.write(body).addListener(written -> unread.release(outbound, bytes));
    }

    private void writeBuffer() {
        ByteBuf full = buffer;
        if (full != null) {
            buffer = null;
            channel.write(full, channel.voidPromise());
        }
    }

    private void onSendPauseExpired() {
        sendPause = null;
        processDeferred();
        resumeReading();
    }

    private void processDeferred() {
        while (sendPause == null && channel.isWritable() && !deferredFrames.isEmpty()) {
            RemotingFrame frame = deferredFrames.remove();
            try {
                receiver.accept(this, frame);
            } finally {
                frame.release();
            }
        }
    }

    private void endSendPause() {
        if (sendPause != null) {
            sendPause.cancel(false);
            sendPause = null;
        }
    }

    private void pauseReading() {
        if (!readPaused) {
            readPaused = true;
            channel.config().setAutoRead(false);
        }
    }

    /**
     * Resumes reading once the number of in-flight requests has fallen to half the limit. The margin keeps reading from
     * pausing and resuming on every request.
     */
    private void resumeReading() {
        if (readPaused
                && sendPause == null
                && channel.isWritable()
                && requestsInFlight <= loop.admission().limits().requestsInFlightMax() / 2) {
            readPaused = false;
            channel.config().setAutoRead(true);
        }
    }
}
