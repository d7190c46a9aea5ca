package io.ternmq.remoting.connection;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.ternmq.node.CallerLoop;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the connections of one event loop share during one leader term. Confined to that loop, except where
 * noted.
 */
public final class LoopContext {
    private static final Logger LOG = LoggerFactory.getLogger(LoopContext.class);
    private static final long SWEEP_MS = 1_000;

    private final EventLoop loop;
    private final CallerLoop callerLoop;
    private final Messaging messaging;
    private final LocalShard shard;
    private final AdmissionControl admissionControl;
    private final Dispatcher dispatcher;
    private final RemotingFrameEncoder encoder = new RemotingFrameEncoder();
    private final Set<RemotingConnection> connections = new LinkedHashSet<>();
    private final Queue<RemotingConnection> unflushed = new ArrayDeque<>();
    private boolean isSweepScheduled;
    private boolean isClosing;

    public LoopContext(
            EventLoop loop,
            AdmissionControl admissionControl,
            Dispatcher dispatcher,
            Messaging messaging,
            LocalShard shard) {
        this.loop = loop;
        this.admissionControl = admissionControl;
        this.dispatcher = dispatcher;
        this.messaging = messaging;
        this.shard = shard;
        this.callerLoop = new CallerLoop(loop, this::flush);
    }

    /** Like {@link #disconnectClients}, but blocks until the connections are closed. Must not be called on the event loop. */
    public void close() {
        loop.submit(this::closeAll).awaitUninterruptibly();
    }

    /**
     * Closes all current and future connections of this loop, ahead of any task submitted later. Callable from any
     * thread.
     */
    public void disconnectClients() {
        try {
            loop.execute(this::closeAll);
        } catch (RejectedExecutionException e) {
            LOG.debug("The event loop has already stopped and closed its connections");
        }
    }

    /** Closes the connections of producers and consumers. Callable from any thread. */
    public void evictClients() {
        callerLoop.execute(() -> connections.forEach(RemotingConnection::evict));
    }

    /** Implements {@code RemotingServer.retire} for this loop. Blocks, so it must not be called on the event loop. */
    public boolean retire() {
        return loop.submit(() -> {
                    isClosing = true;
                    List.copyOf(connections).forEach(RemotingConnection::retire);
                    return connections.isEmpty();
                })
                .syncUninterruptibly()
                .getNow();
    }

    private void closeAll() {
        isClosing = true;
        List.copyOf(connections).forEach(RemotingConnection::close);
    }

    CallerLoop callerLoop() {
        return callerLoop;
    }

    Messaging messaging() {
        return messaging;
    }

    LocalShard shard() {
        return shard;
    }

    EventLoop loop() {
        return loop;
    }

    AdmissionControl admission() {
        return admissionControl;
    }

    Dispatcher dispatcher() {
        return dispatcher;
    }

    RemotingFrameEncoder encoder() {
        return encoder;
    }

    void opened(RemotingConnection connection) {
        connections.add(connection);
        scheduleSweep();
        if (isClosing) {
            connection.close();
        }
    }

    void closed(RemotingConnection connection) {
        connections.remove(connection);
    }

    /** Registers a connection for the next {@link #flush}. */
    void markUnflushed(RemotingConnection connection) {
        unflushed.add(connection);
    }

    /**
     * Schedules {@link #drain} to run after the loop has read from all ready connections, so that the commands of all
     * those connections form one batch.
     */
    void scheduleDrain() {
        callerLoop.scheduleWork(shard);
    }

    /** Flushes pending responses and lets the shard process the submitted commands. */
    void drain() {
        callerLoop.work(shard);
    }

    /** Reentrant: a write can make a channel writable and trigger more responses. */
    private void flush() {
        for (RemotingConnection next = unflushed.poll(); next != null; next = unflushed.poll()) {
            next.flush();
        }
    }

    /** Schedules the next sweep only if there are connections, so that an idle loop is not woken. */
    private void scheduleSweep() {
        if (!isSweepScheduled && !isClosing && !connections.isEmpty()) {
            isSweepScheduled = true;
            Future<?> _ = loop.schedule(this::sweep, SWEEP_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void sweep() {
        isSweepScheduled = false;
        scheduleSweep();
        for (RemotingConnection connection : List.copyOf(connections)) {
            connection.sweep(SWEEP_MS);
        }
    }
}
