package io.ternmq.mqtt.context;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.Command;
import java.util.concurrent.TimeUnit;

/**
 * The client through which the server makes requests for all MQTT clients. Each client's permissions are checked
 * separately, with its own principal.
 *
 * @param loop the MQTT event loop
 * @param shard that loop's link to the shard
 * @param address the server's address
 * @param memory unlimited, because readers process each result before reading more
 */
record MqttInternalClient(EventLoop loop, ClientLoop shard, HostAddress address, MemoryLimit.Share memory)
        implements Client {
    @Override
    public String id() {
        return "mqtt";
    }

    @Override
    public Principal principal() {
        return Principal.OWNER;
    }

    @Override
    public boolean isOpen() {
        return !loop.isShuttingDown();
    }

    @Override
    public void later(long delayMs, Completion step) {
        Future<?> unused = loop.schedule(step::finish, delayMs, TimeUnit.MILLISECONDS);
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
