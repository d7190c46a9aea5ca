package io.ternmq.cluster.proxy;

import io.netty.channel.Channel;
import io.ternmq.cluster.proxy.LeaderProxy.Mode;
import java.net.BindException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the connections of one port to the proxy or, while this node is the leader, to the local server. The
 * connections are not registered with an event loop yet. Thread-safe; no method blocks.
 */
final class SharedPort {
    private static final int BACKLOG_MAX = 1_024;

    private final Consumer<Channel> proxy;
    /** Connections that wait for the local server to start. */
    private final Queue<Channel> backlog = new ArrayDeque<>();

    private Mode mode = Mode.PROXY;
    private @Nullable LocalListener listener;

    SharedPort(Consumer<Channel> proxy) {
        this.proxy = proxy;
    }

    /** Takes a new connection for the local server; returns false if it is to be proxied. */
    synchronized boolean offer(Channel client) {
        if (mode == Mode.PROXY) {
            return false;
        }
        if (backlog.size() < BACKLOG_MAX) {
            backlog.add(client);
            drain();
        } else {
            client.unsafe().closeForcibly();
        }
        return true;
    }

    synchronized void setMode(Mode newMode) {
        mode = newMode;
        drain();
    }

    synchronized void bind(LocalListener newListener) throws BindException {
        if (listener != null) {
            throw new BindException("Address already in use");
        }
        listener = newListener;
    }

    synchronized void unbind() {
        listener = null;
    }

    private void drain() {
        while (!backlog.isEmpty()) {
            if (mode == Mode.PROXY) {
                proxy.accept(backlog.remove());
            } else if (mode == Mode.LOCAL && listener != null) {
                listener.accept(backlog.remove());
            } else {
                return;
            }
        }
    }
}
