package io.ternmq.broker.admin;

import io.ternmq.admin.SentMessage;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryLimit;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.Shard;
import io.ternmq.shard.command.Command;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The broker's internal producer, used for resends, audit entries and schedules. It has no event loop, so callbacks
 * run on the shard thread. Thread-safe.
 */
public final class InternalProducer implements Client {
    private final Shard shard;
    private final HostAddress address;
    private final ProduceService produceService;
    private final LoopReplies replies;
    private final Principal principal;
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();

    public InternalProducer(Broker broker, ProduceOptions options) {
        this.shard = broker.shard();
        this.address = options.storeHost();
        this.produceService = new ProduceService(broker, options);
        this.replies = new LoopReplies(broker.replies(), Runnable::run, () -> {});
        this.principal = Principal.OWNER;
    }

    private InternalProducer(InternalProducer other, Principal principal) {
        this.shard = other.shard;
        this.address = other.address;
        this.produceService = other.produceService;
        this.replies = other.replies;
        this.principal = principal;
    }

    /** Returns a producer restricted to the given principal's permissions. */
    InternalProducer of(Principal caller) {
        return caller == principal ? this : new InternalProducer(this, caller);
    }

    /** Sends a message and blocks until it is stored. Admin threads only. */
    public SentMessage send(ProduceRequest produceRequest) {
        CompletableFuture<SentMessage> stored = new CompletableFuture<>();
        Callback<SentMessage> callback = Callback.of(stored::complete, stored::completeExceptionally);
        produceService.send(
                this,
                produceRequest,
                ProduceCallback.mapping(
                        callback,
                        messages -> new SentMessage(
                                Objects.requireNonNullElse(
                                        messages.record(0, new MessageRecord()).property(PropertyNames.UNIQUE_KEY), ""),
                                produceRequest.topic(),
                                messages.queueId(0),
                                messages.offset(0))));
        return ShardAccess.awaitChange(stored);
    }

    @Override
    public String id() {
        return "operator";
    }

    @Override
    public Principal principal() {
        return principal;
    }

    @Override
    public HostAddress address() {
        return address;
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public void later(long delayMs, Completion step) {
        step.finish(); // the delay is ignored: only long polls need one, and this client never polls
    }

    @Override
    public boolean submit(Command command) {
        return shard.submit(command);
    }

    @Override
    public LoopReplies replies() {
        return replies;
    }

    @Override
    public MemoryLimit.Share memory() {
        return memory;
    }
}
