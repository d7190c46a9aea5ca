package io.ternmq.kafka.fetch;

import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.ResponseMemory;

/** A connection as the caller of one read, with the memory for that read. */
record FetchCaller(KafkaConnection connection, MemoryLimit.Share memory, ResponseMemory responseMemory)
        implements Caller {
    @Override
    public String id() {
        return connection.id();
    }

    @Override
    public Principal principal() {
        return connection.principal();
    }

    @Override
    public HostAddress address() {
        return connection.address();
    }

    @Override
    public boolean isOpen() {
        return connection.isOpen();
    }

    @Override
    public CallerLoop callerLoop() {
        return connection.callerLoop();
    }

    @Override
    public void later(long delayMs, Runnable step) {
        connection.later(delayMs, step);
    }

    @Override
    public ClientThrottles throttles() {
        return connection.throttles();
    }
}
