package io.ternmq.http.call;

import io.ternmq.node.Caller;
import io.ternmq.node.CallerLoop;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The caller of an HTTP request. It is stateless and never joins a group.
 *
 * @param open whether the client is still connected; callable from any thread
 */
record HttpCaller(
        CallerLoop callerLoop,
        BooleanSupplier open,
        HostAddress address,
        MemoryLimit.Share memory,
        Supplier<Principal> principalSupplier)
        implements Caller {

    @Override
    public String id() {
        return "";
    }

    @Override
    public Principal principal() {
        return principalSupplier.get();
    }

    @Override
    public boolean isOpen() {
        return open.getAsBoolean();
    }
}
