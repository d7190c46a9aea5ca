package io.ternmq.client.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ScheduledFuture;
import io.ternmq.BusyException;
import io.ternmq.ClosedException;
import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.HostPort;
import io.ternmq.protocol.remoting.OtherSite;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.agrona.concurrent.ManyToOneConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection to one server. It connects on first use and reconnects after a loss. A request that is submitted
 * during the reconnect back-off waits for the next connection attempt, and fails if that attempt fails. Each attempt
 * looks the host's name up again, and tries all its addresses.
 *
 * <p>The event loop writes all queued requests together and batches them where possible. Under load many requests
 * therefore share a frame and a system call, while a lone request is sent immediately.
 *
 * <p>{@link #submit} and {@link #close} may be called from any thread; the rest is confined to the event loop.
 */
public final class ServerConnection {

    private static final Logger LOG = LoggerFactory.getLogger(ServerConnection.class);
    private static final int ROUND_REQUESTS_MAX = 4_096;
    private static final int WRITE_BYTES = 64 * 1024;
    /**
     * Once this many batches are in flight, a further batch is held back until it is large enough or a response
     * arrives.
     */
    private static final int BATCHES_IN_FLIGHT_MAX = 4;
    /**
     * The in-flight limit for lingering batches, such as acknowledgements, whose callers do not wait for a response. At
     * the limit, further lingering batches are held back.
     */
    private static final int LINGERING_BATCHES_IN_FLIGHT_MAX = 1;

    private static final int BATCH_FLUSH_REQUESTS = 256;
    private static final int BATCH_FLUSH_BYTES = 64 * 1024;
    static final long TICK_MS = 20;
    /** The connection is closed if it stays unwritable for this long, or for the request timeout if that is longer. */
    private static final long STALL_TIMEOUT_MS = 30_000;

    /** How long to wait for the server to close its side. */
    private static final long HALF_CLOSE_MS_MAX = 1_000;

    private static final long NOT_STALLED = -1;
    static final String CLOSED_BY_SERVER = "closed the connection";

    private final ConnectionContext context;
    private final HostPort address;
    private final EventLoop loop;
    private final Queue<Request> outbox = new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final AtomicInteger heldRequests = new AtomicInteger();
    private final AtomicLong heldBytes = new AtomicLong();
    private final InFlightRequests inFlightRequests = new InFlightRequests();
    /** The responses of the current read cycle. */
    private final Queue<CompletedRequest> responses = new ArrayDeque<>();

    private final RequestWriter writer;
    private final Map<Object, RequestBatcher> batches = new LinkedHashMap<>();
    private int batchedRequests;
    private long batchedBytes;
    private int batchesInFlight;
    private int lingeringBatchesInFlight;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile boolean isFlushRequested;
    private boolean ending;
    private int batchCodecs;
    private @Nullable Channel channel;
    private final HostAddresses hostAddresses = new HostAddresses();
    /** The addresses that the latest attempt has not given up. The first is the one in use. */
    private final Queue<InetAddress> candidates = new ArrayDeque<>();

    private volatile int addressCount = 1;
    /** Whether the server is a standby or is fenced. Further requests then wait for the next connection. */
    private boolean isSentAway;

    private volatile boolean connecting;
    private volatile long connectingSinceMs;
    private long backOffMs;
    private long notBeforeMs;
    private @Nullable ScheduledFuture<?> ticking;
    private long reads;
    private long stalledSinceMs = NOT_STALLED;
    private final KeepAlive keepAlive;
    private String closeReason = CLOSED_BY_SERVER;
    private volatile boolean unresponsive;

    private volatile boolean broken;

    ServerConnection(ConnectionContext context, HostPort address, EventLoop loop) {
        this.context = context;
        this.address = address;
        this.loop = loop;
        this.writer = context.newWriter();
        this.keepAlive = new KeepAlive(this, context.requestTimeoutMs());
    }

    public HostPort address() {
        return address;
    }

    /** Returns the codecs of the record batches that the server accepts; 0 until it has said so. Event loop only. */
    public int batchCodecs() {
        return batchCodecs;
    }

    public void setBatchCodecs(int codecs) {
        batchCodecs = codecs;
    }

    /**
     * Returns whether the connection was closed as unresponsive and nothing has been received since. Callable from any
     * thread.
     */
    boolean isUnresponsive() {
        return unresponsive;
    }

    /**
     * Submits a request. It normally completes or fails later, but fails during this call if the connection is closed
     * or has reached its limits.
     */
    public void submit(Request request) {
        if (closed) {
            request.fail(closedFailure(request));
        } else if (!reserve(request.heldBytes())) {
            request.fail(new BusyException(
                    "cannot " + request.description() + ": " + heldRequests + " requests with " + heldBytes
                            + " bytes are in flight to " + address + " (expected: at most "
                            + context.limits().requestsMax() + " with "
                            + context.limits().requestBytesMax() + " bytes)"));
        } else {
            outbox.add(request);
            requestDrain();
        }
    }

    private void requestDrain() {
        if (drainScheduled.compareAndSet(false, true)) {
            context.execute(loop, this::drain, () -> failOutbox(this::closedFailure));
        }
    }

    /**
     * Writes the batches that are held back, ignoring the in-flight limit. Batches that
     * {@linkplain RequestBatcher#mayLinger may linger} are not forced out. Callable from any thread.
     */
    public void flushSoon() {
        isFlushRequested = true;
        requestDrain();
    }

    /** Releases the capacity that a batch has {@linkplain #reserve reserved} for itself. Callable from any thread. */
    public void release(int count, int bytes) {
        heldRequests.addAndGet(-count);
        heldBytes.addAndGet(-bytes);
    }

    /**
     * Reserves in-flight capacity for one request. Other classes call this only to add a request to a batch that was
     * already submitted. A request larger than the byte limit is accepted if no other bytes are reserved. Callable from
     * any thread.
     */
    public boolean reserve(int bytes) {
        if (heldRequests.incrementAndGet() > context.limits().requestsMax()) {
            heldRequests.decrementAndGet();
            return false;
        }
        long before = heldBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > context.limits().requestBytesMax()) {
            heldBytes.addAndGet(-bytes);
            heldRequests.decrementAndGet();
            return false;
        }
        return true;
    }

    private void drain() {
        drainScheduled.set(false);
        Channel open = channel;
        if (open != null && !isSentAway) {
            writeOutbox(open);
        } else if (open == null && hasPendingWrites()) {
            connectSoon();
        }
        finishIfIdle();
    }

    private boolean hasPendingWrites() {
        return !outbox.isEmpty() || !batches.isEmpty();
    }

    private void writeOutbox(Channel open) {
        long nowMs = context.nowMs();
        int count = 0;
        Request request;
        while (count < ROUND_REQUESTS_MAX && open.isWritable() && (request = outbox.poll()) != null) {
            count++;
            Object key = request.batchKey();
            if (key == null) {
                writePrecedingBatch(open, request, nowMs);
                write(open, request, nowMs);
            } else {
                addToBatch(open, key, request, nowMs);
            }
        }
        writeBatches(open, nowMs);
        flush(open);
        if (open.isWritable() && !outbox.isEmpty()) {
            drainSoon();
        }
    }

    private void drainSoon() {
        if (drainScheduled.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Resumes writing when the channel becomes writable. */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    void writabilityChanged(Channel changed) {
        if (changed == channel && changed.isWritable()) {
            stalledSinceMs = NOT_STALLED;
            drainSoon();
        }
    }

    private void writePrecedingBatch(Channel open, Request request, long nowMs) {
        writeBatchOf(open, request.orderedAfterKey(), nowMs);
        List<?> more = request.alsoOrderedAfter();
        for (int i = 0; i < more.size(); i++) {
            writeBatchOf(open, more.get(i), nowMs);
        }
    }

    private void writeBatchOf(Channel open, @Nullable Object key, long nowMs) {
        RequestBatcher before = key == null ? null : batches.remove(key);
        if (before != null) {
            writeBatch(open, before, nowMs);
        }
    }

    /** Writes the pending batches, except those that are held back because too many batches are in flight. */
    private void writeBatches(Channel open, long nowMs) {
        boolean isEnough = batchedRequests >= BATCH_FLUSH_REQUESTS || batchedBytes >= BATCH_FLUSH_BYTES || closed;
        boolean isFlushing = isFlushRequested;
        boolean mayWrite = isEnough || isFlushing || batchesInFlight < BATCHES_IN_FLIGHT_MAX;
        boolean mayWriteLingering = isEnough || lingeringBatchesInFlight < LINGERING_BATCHES_IN_FLIGHT_MAX;
        Iterator<RequestBatcher> pending = batches.values().iterator();
        while (pending.hasNext() && open.isWritable()) {
            RequestBatcher batch = pending.next();
            if (batch.mayLinger() ? mayWriteLingering : mayWrite) {
                pending.remove();
                writeBatch(open, batch, nowMs);
            }
        }
        if (isFlushing && !pending.hasNext()) {
            isFlushRequested = false;
        }
    }

    private void writeBatch(Channel open, RequestBatcher batch, long nowMs) {
        Request request = batch.close();
        batchedRequests -= request.count();
        batchedBytes -= request.heldBytes();
        request.sourceBatch(batch);
        countInFlight(batch, 1);
        write(open, request, nowMs);
    }

    private void countInFlight(RequestBatcher batch, int by) {
        if (batch.mayLinger()) {
            lingeringBatchesInFlight += by;
        } else {
            batchesInFlight += by;
        }
    }

    private void addToBatch(Channel open, Object key, Request request, long nowMs) {
        batchedRequests++;
        batchedBytes += request.heldBytes();
        RequestBatcher batch = batches.get(key);
        if (batch != null) {
            if (batch.add(request)) {
                return;
            }
            writeBatch(open, batch, nowMs);
        }
        batches.put(key, request.newBatch());
    }

    private void write(Channel open, Request request, long nowMs) {
        int opaque = inFlightRequests.nextOpaque();
        request.readsBefore(reads);
        writer.next(opaque, request.isOneWay());
        request.write(writer);
        if (request.isOneWay()) {
            release(request);
            request.onResponse(null);
        } else {
            if (inFlightRequests.isEmpty()) {
                keepAlive.reset(nowMs);
            }
            inFlightRequests.add(request, opaque, nowMs);
        }
        if (writer.bufferedBytes() >= WRITE_BYTES) {
            writeBuffered(open);
        }
    }

    private void writeBuffered(Channel open) {
        ByteBuf bytes = writer.detach();
        if (bytes != null) {
            var _ = open.write(bytes, open.voidPromise());
        }
    }

    private void flush(Channel open) {
        writeBuffered(open);
        open.flush();
        if (open.isWritable()) {
            stalledSinceMs = NOT_STALLED;
        } else if (stalledSinceMs == NOT_STALLED) {
            stalledSinceMs = context.nowMs();
        }
        if (ticking == null && hasInFlight()) {
            ticking = loop.scheduleAtFixedRate(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Writes the batches that were held back, if the in-flight limits now allow it. */
    private void flushBatches() {
        Channel open = channel;
        if (open != null && !isSentAway && !batches.isEmpty()) {
            writeBatches(open, context.nowMs());
            flush(open);
        }
    }

    private boolean hasInFlight() {
        return !inFlightRequests.isEmpty() || stalledSinceMs != NOT_STALLED;
    }

    private void tick() {
        long nowMs = context.nowMs();
        inFlightRequests.expire(nowMs, this::expired);
        Channel open = channel;
        long stalledMs = stalledSinceMs == NOT_STALLED ? 0 : nowMs - stalledSinceMs;
        if (open != null && stalledMs >= Math.max(STALL_TIMEOUT_MS, context.requestTimeoutMs())) {
            closeUnresponsive(open, "did not read for " + stalledMs + " ms");
        } else if (open != null && !inFlightRequests.isEmpty()) {
            keepAlive.check(nowMs, inFlightRequests.hasOnlyLongPolls());
        }
        ScheduledFuture<?> ticks = ticking;
        if (!hasInFlight() && ticks != null) {
            ticks.cancel(false);
            ticking = null;
            writer.releaseReusable();
        }
        flushBatches();
        finishIfIdle();
    }

    private void expired(Request late) {
        fail(late, WireErrors.noResponse(late, address, "did not respond within " + late.timeoutMs() + " ms", null));
        Channel open = channel;
        if (open != null && late.readsBefore() == reads) {
            closeUnresponsive(open, "did not respond for " + keepAlive.idleMs(context.nowMs()) + " ms");
        }
    }

    /** Closes an unresponsive connection. TCP would take about 15 minutes to detect a dead host. */
    private void closeUnresponsive(Channel open, String symptom) {
        LOG.debug("Closing the {}: the server {}", this, symptom);
        closeReason = symptom + ", so the client closed the connection";
        unresponsive = true;
        var _ = open.close();
    }

    /**
     * Called after each read cycle, even if only part of a response was read. Writes the batches that were held back,
     * and then wakes the callers whose responses have arrived.
     */
    void onReadComplete() {
        reads++;
        unresponsive = false;
        keepAlive.reset(context.nowMs());
        if (!responses.isEmpty()) {
            flushBatches();
            context.wakeups().batch(this::dispatchResponses);
            finishIfIdle();
        }
        Channel open = channel;
        if (isSentAway && open != null && inFlightRequests.hasOnlyLongPolls()) {
            var _ = open.close();
        }
    }

    private void dispatchResponses() {
        CompletedRequest response;
        while ((response = responses.poll()) != null) {
            try {
                response.request().onResponse(response.frame());
            } catch (RuntimeException unreadable) {
                response.request().fail(malformedResponse(response.request(), unreadable));
            } finally {
                response.frame().release();
            }
        }
    }

    private TernMQException malformedResponse(Request request, RuntimeException cause) {
        return WireErrors.noResponse(request, address, "sent a malformed response", cause);
    }

    private void connectSoon() {
        if (connecting) {
            return;
        }
        connectingSinceMs = context.nowMs();
        connecting = true;
        long waitMs = notBeforeMs - context.nowMs();
        if (waitMs > 0) {
            ScheduledFuture<?> _ = loop.schedule(this::connect, waitMs, TimeUnit.MILLISECONDS);
        } else {
            connect();
        }
    }

    private void connect() {
        if (closed && !hasPendingWrites()) {
            return;
        }
        CompletableFuture<?> _ = context.resolve(address.host())
                .whenComplete((found, failure) -> context.execute(loop, () -> onResolved(found, failure), () -> {}));
    }

    private void onResolved(List<InetAddress> found, @Nullable Throwable failure) {
        if (failure != null) {
            connectFailed(failure);
            return;
        }
        addressCount = found.size();
        candidates.clear();
        candidates.addAll(hostAddresses.inOrder(found));
        dial();
    }

    private void dial() {
        Bootstrap bootstrap = context.bootstrap(loop, new ConnectionHandler(this), address, addressCount);
        ChannelFuture attempt = bootstrap.connect(candidates.element(), address.port());
        attempt.addListener(done -> {
            if (!done.isSuccess()) {
                dialFailed(done.cause());
            }
        });
    }

    private void dialFailed(@Nullable Throwable cause) {
        hostAddresses.onFailed(candidates.remove());
        if (candidates.isEmpty()) {
            connectFailed(cause);
        } else {
            dial();
        }
    }

    /** Returns how many addresses the host's name had at its latest lookup. Callable from any thread. */
    public int addressCount() {
        return addressCount;
    }

    /**
     * Returns whether the connection was lost or failed to open, and has not been reopened since. Returns false before
     * the first use. Callable from any thread.
     */
    public boolean isBroken() {
        return broken;
    }

    /** Returns for how long the connection has been opening; 0 if it is not. Callable from any thread. */
    public long connectingMs() {
        return connecting ? context.nowMs() - connectingSinceMs : 0;
    }

    private void connectFailed(@Nullable Throwable cause) {
        broken = true;
        connecting = false;
        backOffMs = Math.min(
                context.limits().backOffMsMax(), Math.max(context.limits().backOffMsMin(), 2 * backOffMs));
        notBeforeMs = context.nowMs() + backOffMs;
        failOutbox(request -> WireErrors.unreachable(request, address, cause));
        finishIfIdle();
    }

    /** Called once the connection is established, including any TLS handshake. */
    void connected(Channel open) {
        connecting = false;
        broken = false;
        closeReason = CLOSED_BY_SERVER;
        backOffMs = 0;
        channel = open;
        if (!closed) {
            context.listeners().forEach(listener -> listener.opened(this));
        }
        drain();
    }

    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    void disconnected(Channel gone, @Nullable Throwable cause) {
        if (connecting && channel == null) {
            dialFailed(cause);
            return;
        }
        if (channel != gone) {
            return;
        }
        if (isSentAway || unresponsive) {
            hostAddresses.onFailed(candidates.element());
        }
        isSentAway = false;
        channel = null;
        broken = true;
        stalledSinceMs = NOT_STALLED;
        dispatchResponses();
        batchCodecs = 0; // the next server at this address may be an older one
        writer.release();
        inFlightRequests.drainIf(
                any -> true, request -> fail(request, WireErrors.noResponse(request, address, closeReason, cause)));
        if (closed) {
            failOutbox(this::closedFailure);
            finishIfIdle();
        } else {
            notBeforeMs = context.nowMs() + context.limits().backOffMsMin();
            context.listeners().forEach(listener -> listener.lost(this));
            drain();
        }
    }

    void received(RemotingFrame frame) {
        if (frame.isResponse()) {
            if (frame.code() == ResponseCode.NO_PERMISSION) {
                context.onForbidden(frame.remark());
            } else if (OtherSite.isSentAway(frame)) {
                isSentAway = true;
                closeReason = "is not the serving site: " + frame.remark();
            }
            queueResponse(frame);
            return;
        }
        try {
            respondToPush(frame);
        } finally {
            frame.release();
        }
    }

    private void queueResponse(RemotingFrame frame) {
        Request request = inFlightRequests.remove(frame.opaque());
        if (request == null) { // the request has already timed out or been cancelled
            frame.release();
        } else {
            release(request);
            responses.add(new CompletedRequest(request, frame));
        }
    }

    private record CompletedRequest(Request request, RemotingFrame frame) {}

    private void respondToPush(RemotingFrame frame) {
        PushResponse response = handlePush(frame);
        Channel open = channel;
        if (!frame.isOneway() && open != null) {
            var _ = open.writeAndFlush(context.encodeResponse(frame, response), open.voidPromise());
        }
    }

    /**
     * Handles a request from the server and turns an exception into an error response. A bad request must not close
     * the connection, which would fail everything in flight.
     */
    private PushResponse handlePush(RemotingFrame push) {
        try {
            return context.pushes().handle(this, push);
        } catch (RuntimeException unreadable) {
            LOG.warn("Failed to handle request {} from {}", push.code(), address, unreadable);
            return PushResponse.rejected(ResponseCode.SYSTEM_ERROR, "the request cannot be handled: " + unreadable);
        }
    }

    /**
     * Closes gracefully. Idempotent requests fail at once. Sends are allowed to finish, even if the connection is still
     * being established. The future completes when nothing is in flight.
     */
    CompletableFuture<Void> close() {
        closed = true;
        context.execute(loop, this::closeOnLoop, () -> ended.complete(null));
        return ended;
    }

    /** Fails all remaining requests after the graceful close has timed out. */
    void abort() {
        context.execute(
                loop,
                () -> {
                    inFlightRequests.drainIf(any -> true, request -> fail(request, unansweredAtClose(request)));
                    failOutbox(this::closedFailure);
                },
                () -> {});
    }

    private void closeOnLoop() {
        if (channel == null) {
            failIdempotent();
        }
        drain();
        inFlightRequests.drainIf(
                Request::isIdempotent,
                request -> fail(request, request.isChange() ? unansweredAtClose(request) : closedFailure(request)));
        finishIfIdle();
    }

    private void finishIfIdle() {
        if (!closed || ending || !inFlightRequests.isEmpty() || hasPendingWrites()) {
            return;
        }
        ending = true;
        ScheduledFuture<?> ticks = ticking;
        if (ticks != null) {
            ticks.cancel(false);
        }
        Channel open = channel;
        if (open == null) {
            ended.complete(null);
        } else {
            halfClose(open);
        }
    }

    /**
     * Half-closes and lets the server close. A full close could cause a TCP reset that discards data the server has
     * not read yet.
     */
    private void halfClose(Channel open) {
        ChannelFuture unusedEnd = open.closeFuture().addListener(gone -> ended.complete(null));
        ChannelFuture unusedWrite = open.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(last -> {
            var _ = open instanceof DuplexChannel plain && open.pipeline().get(SslHandler.class) == null
                    ? plain.shutdownOutput()
                    : open.close();
        });
        ScheduledFuture<?> unusedLimit = loop.schedule(
                () -> {
                    var _ = open.close();
                },
                HALF_CLOSE_MS_MAX,
                TimeUnit.MILLISECONDS);
    }

    private TernMQException unansweredAtClose(Request request) {
        return WireErrors.noResponse(request, address, "did not respond before the queue was closed", null);
    }

    private TernMQException closedFailure(Request request) {
        return new ClosedException("cannot " + request.description() + ": the queue is closed");
    }

    /** Fails the queued idempotent requests, whose responses are no longer needed. */
    private void failIdempotent() {
        Queue<Request> rest = new ArrayDeque<>();
        Request request;
        while ((request = outbox.poll()) != null) {
            if (request.isIdempotent() && !request.isOneWay()) {
                fail(request, closedFailure(request));
            } else {
                rest.add(request);
            }
        }
        rest.forEach(outbox::add);
    }

    private void failOutbox(Function<Request, TernMQException> failure) {
        Request request;
        while ((request = outbox.poll()) != null) {
            fail(request, failure.apply(request));
        }
        for (RequestBatcher batch : batches.values()) {
            Request pending = batch.close();
            fail(pending, failure.apply(pending));
        }
        batches.clear();
        batchedRequests = 0;
        batchedBytes = 0;
    }

    private void fail(Request request, TernMQException failure) {
        release(request);
        request.fail(failure);
    }

    private void release(Request request) {
        RequestBatcher batch = request.sourceBatch();
        if (batch != null) {
            request.sourceBatch(null);
            countInFlight(batch, -1);
        }
        release(request.count(), request.heldBytes());
    }

    @Override
    public String toString() {
        return "connection to " + address;
    }
}
