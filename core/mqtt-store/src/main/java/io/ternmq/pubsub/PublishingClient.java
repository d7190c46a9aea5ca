package io.ternmq.pubsub;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.shard.command.Command;

/**
 * The server's internal client, but with the address of an MQTT publisher. Message records store that address as their
 * born host.
 */
record PublishingClient(Client server, HostAddress address) implements Client {
    @Override
    public String id() {
        return server.id();
    }

    @Override
    public Principal principal() {
        return server.principal();
    }

    @Override
    public boolean isOpen() {
        return server.isOpen();
    }

    @Override
    public void later(long delayMs, Completion step) {
        server.later(delayMs, step);
    }

    @Override
    public boolean submit(Command command) {
        return server.submit(command.ownedBy(owner()));
    }

    @Override
    public Owner owner() {
        return Owner.of(address);
    }

    @Override
    public LoopReplies replies() {
        return server.replies();
    }

    @Override
    public MemoryLimit.Share memory() {
        return server.memory();
    }
}
