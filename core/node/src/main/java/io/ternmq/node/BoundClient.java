package io.ternmq.node;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.ClientLoop;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.ClientThrottles;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.receive.ResponseMemory;
import io.ternmq.shard.command.Command;
import org.jspecify.annotations.Nullable;

/** A caller bound to one local shard. */
abstract class BoundClient implements Client {
    final Caller caller;
    final LocalShard shard;
    private final ClientLoop commands;

    BoundClient(Caller caller, LocalShard shard) {
        this.caller = caller;
        this.shard = shard;
        this.commands = caller.callerLoop().commands(shard);
    }

    @Override
    public String id() {
        return caller.id();
    }

    @Override
    public Principal principal() {
        return caller.principal();
    }

    @Override
    public HostAddress address() {
        return caller.address();
    }

    @Override
    public @Nullable Connection member() {
        return caller.member();
    }

    @Override
    public boolean isOpen() {
        return caller.isOpen();
    }

    @Override
    public boolean isReady() {
        return caller.isReady();
    }

    @Override
    public void whenReady(Runnable step) {
        caller.whenReady(step);
    }

    @Override
    public void later(long delayMs, Completion step) {
        caller.later(delayMs, step::finish);
    }

    @Override
    public boolean beginWaiting() {
        return caller.beginWaiting();
    }

    @Override
    public void endWaiting() {
        caller.endWaiting();
    }

    @Override
    public boolean mayReadInline() {
        return caller.mayReadInline();
    }

    @Override
    public boolean submit(Command command) {
        return commands.submit(command.ownedBy(owner()));
    }

    @Override
    public LoopReplies replies() {
        return commands.replies();
    }

    @Override
    public void onSent(int messages, long bytes, long nowMs) {
        caller.onSent(messages, bytes, nowMs);
        shard.broker().membership().recentProducers().onSent(caller.id(), caller.address(), nowMs);
    }

    @Override
    public ClientThrottles throttles() {
        return caller.throttles();
    }

    @Override
    public MemoryLimit.Share memory() {
        return caller.memory();
    }

    @Override
    public ResponseMemory responseMemory() {
        return caller.responseMemory();
    }
}
