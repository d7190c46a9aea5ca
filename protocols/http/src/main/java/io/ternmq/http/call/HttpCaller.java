package io.ternmq.http.call;

import io.netty.channel.EventLoop;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.Command;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The broker client for an HTTP request. It is stateless and never joins a group.
 *
 * @param loop the connection's event loop
 * @param shard passes commands from that loop to the shard, and replies back
 * @param open whether the client is still connected; callable from any thread
 * @param address the client's address
 * @param memory the client's memory share
 * @param principalSupplier supplies the current principal
 */
record HttpCaller(
        EventLoop loop,
        ClientLoop shard,
        BooleanSupplier open,
        HostAddress address,
        MemoryLimit.Share memory,
        Supplier<Principal> principalSupplier)
        implements Client {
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

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // never cancelled
    public void later(long delayMs, Completion step) {
        loop.schedule(step::finish, delayMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean submit(Command command) {
        return shard.submit(command);
    }

    @Override
    public LoopReplies replies() {
        return shard.replies();
    }
}
