package io.ternmq.spring.test;

import io.ternmq.JobResult;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.OutboxMessages;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.UnsupportedException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.jdbc.RollbackOnException;
import io.ternmq.protocol.send.JobRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Joins transactions in any database, such as H2, without writing to it. A message is validated at once, and sent when
 * its transaction commits. So nothing ever waits here, and health checks see no outbox. Thread-safe.
 */
final class EmulatedOutbox implements TransactionOutbox {

    private static final int DATABASE_PARTITIONS = 8;

    private final TernMQ memory;

    /**
     * The messages that transactions have claimed through {@code once}, keyed by group and message id. Each future
     * completes with true if the claiming transaction commits.
     */
    private final Map<List<String>, CompletableFuture<Boolean>> claims = new ConcurrentHashMap<>();

    /** @param memory a view of the queue without interceptors */
    EmulatedOutbox(TernMQ memory) {
        this.memory = memory;
    }

    @Override
    public boolean canJoin(Object resource) {
        return true;
    }

    @Override
    public boolean isOpen() {
        return false;
    }

    @Override
    public boolean isSupported() {
        return false;
    }

    @Override
    public boolean tryOpen() {
        return false;
    }

    @Override
    public List<SendReceipt> send(List<OutgoingMessage> messages, Object resource) {
        TransactionOutcome.requireTransaction(resource);
        return messages.stream().map(each -> send(each, resource)).toList();
    }

    private SendReceipt send(OutgoingMessage out, Object resource) {
        Message message = out.message();
        JobRequest job = out.job();
        if (job != null && job.isCancel()) {
            afterCommit(resource, () -> memory.cancel(message.topic(), job.key()));
            return SendReceipt.ofJob(out.id(), message.topic(), JobResult.DEFERRED);
        }
        if (memory.admin().topic(message.topic()).isEmpty()) {
            memory.admin().putTopic(message.topic(), DATABASE_PARTITIONS); // rejects an invalid name
        }
        ReservedSend reserved = memory.reserve(
                (message.isBodyNull() ? message : message.body(out.body().clone())).id(out.id()));
        afterCommit(resource, reserved::send);
        return reserved.receipt();
    }

    private static void afterCommit(Object resource, Runnable action) {
        TransactionOutcome.register(resource, action, isCommitted -> {
            if (isCommitted) {
                action.run();
            }
        });
    }

    @Override
    public @Nullable CompletableFuture<Void> whenRelayed(List<OutgoingMessage> messages, Duration timeout) {
        return null;
    }

    @Override
    public boolean hasIssued(String handle) {
        return false;
    }

    @Override
    public Optional<String> recallHandle(String topic, String id, Instant deliverAt) {
        return memory.reserve(Message.to(topic).id(id).deliverAt(deliverAt))
                .receipt()
                .recallHandle();
    }

    /** The real result is not known before the commit, so this returns the usual one. */
    @Override
    public RecallResult recall(String topic, String handle, @Nullable Object resource) {
        TransactionOutcome.requireTransaction(Objects.requireNonNull(resource));
        afterCommit(resource, () -> memory.recall(topic, handle));
        return RecallResult.CANCELLED;
    }

    /**
     * Claims a message for the current transaction. If another thread's transaction has already claimed it, waits for
     * that transaction's outcome, as inserting a duplicate unique key would in a database.
     */
    @Override
    public boolean once(String group, StoredMessage message, Object resource) {
        TransactionOutcome.requireTransaction(resource);
        List<String> key = List.of(group, message.id());
        if (TransactionOutcome.isPending(resource, key)) {
            return false;
        }
        CompletableFuture<Boolean> claim = new CompletableFuture<>();
        for (var other = claims.putIfAbsent(key, claim); other != null; other = claims.putIfAbsent(key, claim)) {
            if (other.join()) {
                return false;
            }
        }
        TransactionOutcome.register(resource, key, isCommitted -> {
            if (!isCommitted) {
                claims.remove(key);
            }
            claim.complete(isCommitted);
        });
        RollbackOnException.register();
        return true;
    }

    @Override
    public Lag lag() {
        return Lag.NONE;
    }

    @Override
    public OutboxMessages messages(Function<StoredMessage, ReceivedMessage> view) {
        throw new UnsupportedException("outbox: emulated by @TernTest (expected: one in a database)");
    }

    @Override
    public List<HealthProblem> problems() {
        return List.of();
    }

    @Override
    public void close() {}
}
