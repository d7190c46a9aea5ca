package io.ternmq.pubsub;

import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;

/**
 * The server's own caller for one member of a shared subscription. The messages that it receives are charged to the
 * memory budget until they are passed to that member.
 */
public final class ReceivingCaller implements Caller, AutoCloseable {
    private final Caller server;
    private final MemoryLimit.Share memory;
    private volatile boolean isClosed;

    ReceivingCaller(Caller server, MemoryLimit.Share memory) {
        this.server = server;
        this.memory = memory;
    }

    @Override
    public String id() {
        return server.id();
    }

    @Override
    public Principal principal() {
        return server.principal();
    }

    @Override
    public HostAddress address() {
        return server.address();
    }

    @Override
    public boolean isOpen() {
        return !isClosed && server.isOpen();
    }

    @Override
    public MemoryLimit.Share memory() {
        return memory;
    }

    @Override
    public CallerLoop callerLoop() {
        return server.callerLoop();
    }

    @Override
    public void close() {
        isClosed = true;
        memory.close();
    }
}
