package io.ternmq.node;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;

/** A caller without a connection: the node itself, or a client of another thread or node. */
public record DetachedCaller(
        String id, Principal principal, HostAddress address, MemoryLimit.Share memory, CallerLoop callerLoop)
        implements Caller {
    @Override
    public boolean isOpen() {
        return true;
    }
}
