package io.ternmq.broker.manage;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.broker.send.Draft;
import io.ternmq.broker.send.SendAnswer;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.broker.send.Sending;
import io.ternmq.broker.send.StoredMessages;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The broker's internal producer, used for resends, audit entries and schedules. It has no event loop, so callbacks
 * run on the shard thread. Thread-safe.
 */
public final class Operator implements Client {
    private final Shard shard;
    private final HostAddress address;
    private final Sending sending;
    private final LoopReplies replies;
    private final Principal principal;
    private final MemoryLimit.Share memory = new MemoryLimit(Long.MAX_VALUE, Long.MAX_VALUE).newShare();

    public Operator(Broker broker, SendTerms terms) {
        this.shard = broker.shard();
        this.address = terms.storeHost();
        this.sending = new Sending(shard, terms, broker.membership().locks()::isHeldBy, broker.traffic()::stored);
        this.replies = new LoopReplies(broker.replies(), Runnable::run, () -> {});
        this.principal = Principal.OWNER;
    }

    private Operator(Operator other, Principal principal) {
        this.shard = other.shard;
        this.address = other.address;
        this.sending = other.sending;
        this.replies = other.replies;
        this.principal = principal;
    }

    /** Returns a producer restricted to the given principal's permissions. */
    Operator of(Principal who) {
        return who == principal ? this : new Operator(this, who);
    }

    /** Sends a message and blocks until it is stored. Admin threads only. */
    public SentMessage send(Draft draft) {
        CompletableFuture<SentMessage> stored = new CompletableFuture<>();
        sending.send(this, draft, new SendAnswer() {
            @Override
            public void done(StoredMessages messages) {
                EncodedMessage message = messages.message(0);
                MessageRecord record = new MessageRecord().wrap(message.buffer(), message.index(), message.length());
                stored.complete(new SentMessage(
                        Objects.requireNonNullElse(record.property(PropertyNames.UNIQUE_KEY), ""),
                        draft.topic(),
                        messages.queueId(0),
                        message.queueOffset()));
            }

            @Override
            public void refused(RefusedException why) {
                stored.completeExceptionally(why);
            }

            @Override
            public void unknown(String detail) {
                stored.completeExceptionally(new RefusedException(Refusal.STOPPED, detail));
            }
        });
        return ShardAccess.await(stored);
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
        step.finish(); // only long polls use a delay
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
