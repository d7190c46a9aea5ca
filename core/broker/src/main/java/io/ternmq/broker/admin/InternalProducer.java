package io.ternmq.broker.admin;

import io.ternmq.admin.Role;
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
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.copy.ForwardQueues;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The broker's internal producer, used for resends, audit entries and schedules. It has no event loop, so callbacks
 * run on the shard thread. Thread-safe.
 */
public final class InternalProducer implements Client {
    private static final int REDIRECTS_MAX = 20;
    private static final long REDIRECT_NS = 25_000_000;

    private final Broker broker;
    private final HostAddress address;
    private final ProduceService produceService;
    private final LoopReplies replies;
    private final Principal principal;
    private final @Nullable Principal payer;
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();

    public InternalProducer(Broker broker, ProduceOptions options) {
        this.broker = broker;
        this.address = options.storeHost();
        this.produceService = new ProduceService(broker, options);
        this.replies = new LoopReplies(broker.replies(), Runnable::run, () -> {});
        this.principal = Principal.OWNER;
        this.payer = null;
    }

    private InternalProducer(InternalProducer other, Principal principal, @Nullable Principal payer) {
        this.broker = other.broker;
        this.address = other.address;
        this.produceService = other.produceService;
        this.replies = other.replies;
        this.principal = principal;
        this.payer = payer;
    }

    /** Returns a producer restricted to the given principal's permissions. */
    InternalProducer of(Principal caller) {
        return caller == principal ? this : new InternalProducer(this, caller, payer);
    }

    /**
     * Returns a producer whose messages count for a user's quota, even in a retry topic. If that user is deleted or
     * disabled, they still count under its name.
     *
     * @param identity a {@link Principal#identity()}; empty for nobody
     */
    public InternalProducer paidBy(String identity) {
        if (identity.isEmpty()) {
            return this;
        }
        Principal user = broker.authentication().authorizer().restore(identity);
        return new InternalProducer(
                this,
                principal,
                user.name().isEmpty()
                        ? new Principal(Principal.nameOf(identity), 0, Role.APPLICATION, List.of())
                        : user);
    }

    /** Sends a message and blocks until it is in its partition. Admin threads only. */
    SentMessage send(ResendRequest message) {
        ProduceRequest produceRequest = message.toProduceRequest();
        Accepted accepted = accept(produceRequest);
        ForwardQueues.StoredAt stored = ShardAccess.awaitChange(arrival(accepted.stored));
        int number = broker.partitionMap(produceRequest.topic()).partition(stored.shard(), stored.queueId());
        return new SentMessage(
                accepted.id,
                produceRequest.topic(),
                stored.queueId(),
                stored.offset(),
                number < 0 || stored.offset() < 0 ? null : number);
    }

    /** Like {@link #send}, but also succeeds if the message is left waiting for a shard that does not respond. */
    public void sendEventually(ProduceRequest produceRequest) {
        ForwardQueues.StoredAt accepted = accept(produceRequest).stored;
        var _ = ShardAccess.awaitChange(arrival(accepted).exceptionally(late -> accepted));
    }

    record Accepted(String id, ForwardQueues.StoredAt stored) {}

    private Accepted accept(ProduceRequest produceRequest) {
        for (int redirects = 0; ; redirects++) {
            try {
                return ShardAccess.awaitChange(start(produceRequest));
            } catch (RejectedException rejection) {
                if (rejection.errorCode() != ErrorCode.STALE_ROUTE || redirects == REDIRECTS_MAX) {
                    throw rejection;
                }
                LockSupport.parkNanos(REDIRECT_NS);
            }
        }
    }

    /** Makes one attempt. The future completes when this shard has committed the message. */
    CompletableFuture<Accepted> start(ProduceRequest produceRequest) {
        CompletableFuture<Accepted> stored = new CompletableFuture<>();
        Callback<Accepted> callback = Callback.of(stored::complete, stored::completeExceptionally);
        int shard = broker.shardNumber();
        produceService.send(
                this, produceRequest, ProduceCallback.mapping(callback, messages -> accepted(messages, shard)));
        return stored;
    }

    private static Accepted accepted(StoredMessages messages, int shard) {
        MessageRecord record = messages.record(0, new MessageRecord());
        boolean isWaiting = record.topic().equals(Names.FORWARD_TOPIC);
        return new Accepted(
                Objects.requireNonNullElse(record.property(PropertyNames.UNIQUE_KEY), ""),
                new ForwardQueues.StoredAt(
                        shard, isWaiting ? record.queueId() : messages.queueId(0), messages.offset(0), isWaiting));
    }

    /** The future completes when the message is in its partition, which may be in another shard. */
    CompletableFuture<ForwardQueues.StoredAt> arrival(ForwardQueues.StoredAt stored) {
        return stored.isWaiting()
                ? broker.arrivals().await(stored.queueId(), stored.offset())
                : CompletableFuture.completedFuture(stored);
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
    public Principal payer() {
        return payer == null ? principal : payer;
    }

    @Override
    public boolean paysFor(String topic) {
        return payer != null || !Names.isGroupTopic(topic);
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
        return broker.shard().submit(command);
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
