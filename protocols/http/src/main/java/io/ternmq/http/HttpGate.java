package io.ternmq.http;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.ternmq.admin.HealthProblem;
import java.util.List;

/** Decides whether a cluster node serves HTTP itself. Thread-safe and non-blocking. */
public interface HttpGate {
    /** The gate of a server without a cluster. */
    HttpGate OPEN = new HttpGate() {
        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean divert(Channel connection, EventLoop loop) {
            return false;
        }
    };

    /**
     * Returns whether this node executes requests. If it does not, clients get the response that there is no leader.
     */
    boolean isOpen();

    /** Returns whether this node is copying what it missed while it was down or cut off. It is then not ready. */
    default boolean isCatchingUp() {
        return false;
    }

    /**
     * Takes over a new connection that another node must serve.
     *
     * @param connection not registered with an event loop yet
     * @param loop a loop that it can be registered with
     * @return false to leave the connection to this node
     */
    boolean divert(Channel connection, EventLoop loop);

    /** Returns the node's own problems as of their last check, for the health of a closed gate. Does not block. */
    default List<HealthProblem> problems() {
        return List.of();
    }
}
