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
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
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
 * The connection to one server. It connects on first use and reconnects after a loss. The event loop writes all queued
 * requests together and batches them where possible, so under load many share a frame and a system call, while a lone
 * request is sent immediately. A request submitted during the reconnect back-off fails if that attempt fails.
 *
 * <p>{@link #submit} and {@link #close} may be called from any thread; the rest is confined to the event loop.
 */
public final class Connection {

    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final int ROUND_REQUESTS_MAX = 4_096;
    private static final int WRITE_BYTES = 64 * 1024;
    /** With this many batches in flight, further ones linger until they are large enough. */
    private static final int BUNDLES_UNDER_WAY = 4;
    /** The same limit for batches whose callers do not wait. */
    private static final int PATIENT_BUNDLES_UNDER_WAY = 1;

    private static final int GATHERED_REQUESTS = 256;
    private static final int GATHERED_BYTES = 64 * 1024;
    private static final long TICK_MS = 20;
    /** The connection is closed if it stays unwritable for this long. */
    private static final long STALL_MS_MAX = 30_000;

    /** How long to wait for the server to close its side. */
    private static final long HANG_UP_MS_MAX = 1_000;

    private static final long NOT_STALLED = -1;

    private final ConnectionContext context;
    private final HostPort address;
    private final EventLoop loop;
    private final Queue<Request> outbox = new ManyToOneConcurrentLinkedQueue<>();
    private final AtomicBoolean drainIsDue = new AtomicBoolean();
    private final AtomicInteger heldRequests = new AtomicInteger();
    private final AtomicLong heldBytes = new AtomicLong();
    private final InFlight inFlight = new InFlight();
    /** The responses of the current read cycle. */
    private final Queue<Answer> answers = new ArrayDeque<>();

    private final RequestWriter writer;
    private final Map<Object, Bundle> bundles = new LinkedHashMap<>();
    private int gatheredRequests;
    private long gatheredBytes;
    private int bundlesUnderWay;
    private int patientBundlesUnderWay;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile boolean closed;
    private boolean ending;
    private @Nullable Channel channel;
    private boolean connecting;
    private long backOffMs;
    private long notBeforeMs;
    private @Nullable ScheduledFuture<?> ticking;
    private long reads;
    private long stalledSinceMs = NOT_STALLED;
    private final Silence silence = new Silence(this);
    private volatile boolean silent;

    private volatile boolean broken;

    Connection(ConnectionContext context, HostPort address, EventLoop loop) {
        this.context = context;
        this.address = address;
        this.loop = loop;
        this.writer = new RequestWriter(context.allocator(), context.newSigner());
    }

    public HostPort address() {
        return address;
    }

    /** Returns whether the connection was closed as unresponsive and nothing has been received since. Any thread. */
    boolean isSilent() {
        return silent;
    }

    /** Submits a request, which completes or fails later or immediately. */
    public void submit(Request request) {
        if (closed) {
            request.failed(closedFailure(request));
        } else if (!reserve(request.heldBytes())) {
            request.failed(
                    new BusyException("cannot " + request.what() + ": " + heldRequests + " requests with " + heldBytes
                            + " bytes are in flight to " + address + " (expected: at most "
                            + context.limits().requestsMax() + " with "
                            + context.limits().requestBytesMax() + " bytes)"));
        } else {
            outbox.add(request);
            if (drainIsDue.compareAndSet(false, true)) {
                context.execute(loop, this::drain, () -> failOutbox(this::closedFailure));
            }
        }
    }

    /** Reserves in-flight capacity. A single request may exceed the byte limit. */
    private boolean reserve(int bytes) {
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
        drainIsDue.set(false);
        Channel open = channel;
        if (open != null) {
            writeOutbox(open);
        } else if (isSomethingToWrite()) {
            connectSoon();
        }
        endWhenIdle();
    }

    private boolean isSomethingToWrite() {
        return !outbox.isEmpty() || !bundles.isEmpty();
    }

    private void writeOutbox(Channel open) {
        long nowMs = context.nowMs();
        int count = 0;
        Request request;
        while (count < ROUND_REQUESTS_MAX && open.isWritable() && (request = outbox.poll()) != null) {
            count++;
            Object key = request.bundleKey();
            if (key == null) {
                writeWhatComesBefore(open, request, nowMs);
                write(open, request, nowMs);
            } else {
                gather(open, key, request, nowMs);
            }
        }
        writeBundles(open, nowMs);
        flush(open);
        if (open.isWritable() && !outbox.isEmpty()) {
            drainSoon();
        }
    }

    private void drainSoon() {
        if (drainIsDue.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Resumes writing when the channel becomes writable. */
    void writabilityChanged(Channel changed) {
        if (changed == channel && changed.isWritable()) {
            stalledSinceMs = NOT_STALLED;
            drainSoon();
        }
    }

    private void writeWhatComesBefore(Channel open, Request request, long nowMs) {
        Object key = request.comesBehind();
        Bundle before = key == null ? null : bundles.remove(key);
        if (before != null) {
            writeBundle(open, before, nowMs);
        }
    }

    /** Writes the batches that may not linger any longer. */
    private void writeBundles(Channel open, long nowMs) {
        boolean isEnough = gatheredRequests >= GATHERED_REQUESTS || gatheredBytes >= GATHERED_BYTES || closed;
        boolean mayGo = isEnough || bundlesUnderWay < BUNDLES_UNDER_WAY;
        boolean mayPatientGo = isEnough || patientBundlesUnderWay < PATIENT_BUNDLES_UNDER_WAY;
        Iterator<Bundle> gathered = bundles.values().iterator();
        while (gathered.hasNext() && open.isWritable()) {
            Bundle bundle = gathered.next();
            if (bundle.isPatient() ? mayPatientGo : mayGo) {
                gathered.remove();
                writeBundle(open, bundle, nowMs);
            }
        }
    }

    private void writeBundle(Channel open, Bundle bundle, long nowMs) {
        Request request = bundle.close();
        gatheredRequests -= request.count();
        gatheredBytes -= request.heldBytes();
        request.gatheredIn(bundle);
        countUnderWay(bundle, 1);
        write(open, request, nowMs);
    }

    private void countUnderWay(Bundle bundle, int by) {
        if (bundle.isPatient()) {
            patientBundlesUnderWay += by;
        } else {
            bundlesUnderWay += by;
        }
    }

    private void gather(Channel open, Object key, Request request, long nowMs) {
        gatheredRequests++;
        gatheredBytes += request.heldBytes();
        Bundle bundle = bundles.get(key);
        if (bundle != null) {
            if (bundle.add(request)) {
                return;
            }
            writeBundle(open, bundle, nowMs);
        }
        bundles.put(key, request.bundle());
    }

    private void write(Channel open, Request request, long nowMs) {
        int opaque = inFlight.nextOpaque();
        request.readsBefore(reads);
        writer.next(opaque, request.isOneWay());
        request.write(writer);
        if (request.isOneWay()) {
            release(request);
            request.answered(null);
        } else {
            if (inFlight.isEmpty()) {
                silence.begin(nowMs);
            }
            inFlight.add(request, opaque, nowMs);
        }
        if (writer.bufferedBytes() >= WRITE_BYTES) {
            writeBuffered(open);
        }
    }

    private void writeBuffered(Channel open) {
        ByteBuf bytes = writer.take();
        if (bytes != null) {
            ChannelFuture unused = open.write(bytes, open.voidPromise());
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
        if (ticking == null && isSomethingUnderWay()) {
            ticking = loop.scheduleAtFixedRate(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Writes lingering batches if the in-flight limits now allow it. */
    private void goOn() {
        Channel open = channel;
        if (open != null && !bundles.isEmpty()) {
            writeBundles(open, context.nowMs());
            flush(open);
        }
    }

    private boolean isSomethingUnderWay() {
        return !inFlight.isEmpty() || stalledSinceMs != NOT_STALLED;
    }

    private void tick() {
        long nowMs = context.nowMs();
        inFlight.expire(nowMs, this::expired);
        Channel open = channel;
        if (open != null && stalledSinceMs != NOT_STALLED && nowMs - stalledSinceMs >= STALL_MS_MAX) {
            closeSilent(open);
        } else if (open != null && !inFlight.isEmpty()) {
            silence.look(nowMs, inFlight.isWaitingOnly());
        }
        ScheduledFuture<?> ticks = ticking;
        if (!isSomethingUnderWay() && ticks != null) {
            ticks.cancel(false);
            ticking = null;
        }
        goOn();
        endWhenIdle();
    }

    private void expired(Request late) {
        fail(late, Failures.unanswered(late, address, "did not respond within " + late.timeoutMs() + " ms", null));
        Channel open = channel;
        if (open != null && late.readsBefore() == reads) {
            closeSilent(open);
        }
    }

    /** Closes an unresponsive connection. TCP would take about 15 minutes to detect a dead host. */
    private void closeSilent(Channel open) {
        LOG.debug("Closing the {}: the server is unresponsive", this);
        silent = true;
        ChannelFuture unused = open.close();
    }

    /**
     * Called after each read cycle, even for a partial response. Writes lingering batches first, then wakes the
     * callers.
     */
    void readSome() {
        reads++;
        silent = false;
        silence.begin(context.nowMs());
        if (!answers.isEmpty()) {
            goOn();
            context.wakeups().together(this::handOverAnswers);
            endWhenIdle();
        }
    }

    private void handOverAnswers() {
        Answer answer;
        while ((answer = answers.poll()) != null) {
            try {
                answer.request().answered(answer.frame());
            } catch (RuntimeException unreadable) {
                answer.request().failed(notUnderstood(answer.request(), unreadable));
            } finally {
                answer.frame().release();
            }
        }
    }

    private TernMQException notUnderstood(Request request, RuntimeException cause) {
        return Failures.unanswered(request, address, "sent a malformed response", cause);
    }

    private void connectSoon() {
        if (connecting) {
            return;
        }
        connecting = true;
        long waitMs = notBeforeMs - context.nowMs();
        if (waitMs > 0) {
            ScheduledFuture<?> unused = loop.schedule(this::connect, waitMs, TimeUnit.MILLISECONDS);
        } else {
            connect();
        }
    }

    private void connect() {
        if (closed && !isSomethingToWrite()) {
            return;
        }
        Bootstrap bootstrap = context.bootstrap(loop, new ConnectionHandler(this), address);
        ChannelFuture attempt = bootstrap.connect(address.host(), address.port());
        attempt.addListener(done -> {
            if (!done.isSuccess()) {
                connectFailed(done.cause());
            }
        });
    }

    /**
     * Returns whether the connection was lost or the last connect failed, with no success since. False before first
     * use. Any thread.
     */
    public boolean isBroken() {
        return broken;
    }

    void connectFailed(@Nullable Throwable cause) {
        broken = true;
        connecting = false;
        backOffMs = Math.min(
                context.limits().backOffMsMax(), Math.max(context.limits().backOffMsMin(), 2 * backOffMs));
        notBeforeMs = context.nowMs() + backOffMs;
        failOutbox(request -> Failures.unreachable(request, address, cause));
        endWhenIdle();
    }

    /** Called once the connection is established, including any TLS handshake. */
    void connected(Channel open) {
        connecting = false;
        broken = false;
        backOffMs = 0;
        channel = open;
        if (!closed) {
            context.listeners().forEach(listener -> listener.opened(this));
        }
        drain();
    }

    void disconnected(Channel gone, @Nullable Throwable cause) {
        if (connecting && channel == null) {
            connectFailed(cause);
            return;
        }
        if (channel != gone) {
            return;
        }
        channel = null;
        broken = true;
        stalledSinceMs = NOT_STALLED;
        handOverAnswers();
        writer.release();
        inFlight.drainIf(
                any -> true,
                request -> fail(request, Failures.unanswered(request, address, "closed the connection", cause)));
        if (closed) {
            failOutbox(this::closedFailure);
            endWhenIdle();
        } else {
            notBeforeMs = context.nowMs() + context.limits().backOffMsMin();
            context.listeners().forEach(listener -> listener.lost(this));
            drain();
        }
    }

    void received(RemotingFrame frame) {
        if (frame.isResponse()) {
            keepAnswer(frame);
            return;
        }
        try {
            answerPush(frame);
        } finally {
            frame.release();
        }
    }

    private void keepAnswer(RemotingFrame frame) {
        Request request = inFlight.remove(frame.opaque());
        if (request == null) { // the request has already timed out or been cancelled
            frame.release();
        } else {
            release(request);
            answers.add(new Answer(request, frame));
        }
    }

    private record Answer(Request request, RemotingFrame frame) {}

    private void answerPush(RemotingFrame frame) {
        PushAnswer answer = answerTo(frame);
        Channel open = channel;
        if (!frame.isOneway() && open != null) {
            ChannelFuture unused = open.writeAndFlush(context.answer(frame, answer), open.voidPromise());
        }
    }

    /** A bad request from the server must not close the connection and fail everything in flight. */
    private PushAnswer answerTo(RemotingFrame push) {
        try {
            return context.pushes().handle(this, push);
        } catch (RuntimeException unreadable) {
            LOG.warn("Failed to handle request {} from {}", push.code(), address, unreadable);
            return PushAnswer.refused(ResponseCode.SYSTEM_ERROR, "the request cannot be handled: " + unreadable);
        }
    }

    /**
     * Closes gracefully: idempotent requests fail, while sends are awaited, even if the connection is still being
     * established. The future completes when nothing is in flight.
     */
    CompletableFuture<Void> close() {
        closed = true;
        context.execute(loop, this::closeHere, () -> ended.complete(null));
        return ended;
    }

    /** Fails all remaining requests after the graceful close has timed out. */
    void giveUp() {
        context.execute(
                loop,
                () -> {
                    inFlight.drainIf(
                            any -> true,
                            request -> fail(
                                    request,
                                    Failures.unanswered(
                                            request, address, "did not respond before the queue was closed", null)));
                    failOutbox(this::closedFailure);
                },
                () -> {});
    }

    private void closeHere() {
        if (channel == null) {
            failQuestions();
        }
        drain();
        inFlight.drainIf(Request::isRepeatable, request -> fail(request, closedFailure(request)));
        endWhenIdle();
    }

    private void endWhenIdle() {
        if (!closed || ending || !inFlight.isEmpty() || isSomethingToWrite()) {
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
            hangUp(open);
        }
    }

    /**
     * Half-closes and lets the server close. A full close could cause a TCP reset that discards data the server has
     * not read yet.
     */
    private void hangUp(Channel open) {
        ChannelFuture unusedEnd = open.closeFuture().addListener(gone -> ended.complete(null));
        ChannelFuture unusedWrite = open.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(last -> {
            ChannelFuture unused =
                    open instanceof DuplexChannel plain && open.pipeline().get(SslHandler.class) == null
                            ? plain.shutdownOutput()
                            : open.close();
        });
        ScheduledFuture<?> unusedLimit = loop.schedule(
                () -> {
                    ChannelFuture unused = open.close();
                },
                HANG_UP_MS_MAX,
                TimeUnit.MILLISECONDS);
    }

    private TernMQException closedFailure(Request request) {
        return new ClosedException("cannot " + request.what() + ": the queue is closed");
    }

    /** Fails the queued idempotent requests, whose responses are no longer needed. */
    private void failQuestions() {
        Queue<Request> rest = new ArrayDeque<>();
        Request request;
        while ((request = outbox.poll()) != null) {
            if (request.isRepeatable() && !request.isOneWay()) {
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
        for (Bundle bundle : bundles.values()) {
            Request gathered = bundle.close();
            fail(gathered, failure.apply(gathered));
        }
        bundles.clear();
        gatheredRequests = 0;
        gatheredBytes = 0;
    }

    private void fail(Request request, TernMQException failure) {
        release(request);
        request.failed(failure);
    }

    private void release(Request request) {
        Bundle bundle = request.gatheredIn();
        if (bundle != null) {
            request.gatheredIn(null);
            countUnderWay(bundle, -1);
        }
        heldRequests.addAndGet(-request.count());
        heldBytes.addAndGet(-request.heldBytes());
    }

    @Override
    public String toString() {
        return "connection to " + address;
    }
}
