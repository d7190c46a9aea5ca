package io.ternmq.spring.test;

import io.ternmq.BodyConversionException;
import io.ternmq.BodyConverter;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Emulates {@link TernMQ#joining}: validates and converts a message immediately, and sends it when the transaction
 * commits.
 */
record JoinedProducer(TernMQ memory, Object resource, List<BodyConverter> converters) implements Producer {

    private static final int DATABASE_PARTITIONS = 8;

    @Override
    public SendReceipt send(Message message) {
        TransactionOutcome.requireTransaction(resource);
        if (memory.admin().topic(message.topic()).isEmpty()) {
            memory.admin().putTopic(message.topic(), DATABASE_PARTITIONS); // rejects an invalid name
        }
        ReservedSend reserved = memory.reserve(withWrittenBody(message));
        afterCommit(reserved::send);
        return reserved.receipt();
    }

    private Message withWrittenBody(Message message) {
        Object body = message.body();
        if (body instanceof byte[] || body instanceof String) {
            return message;
        }
        for (BodyConverter converter : converters) {
            if (converter.converts(body.getClass())) {
                try {
                    return message.body(converter.write(body));
                } catch (Exception e) {
                    throw new BodyConversionException(
                            "a body of " + body.getClass().getName() + " could not be written", e);
                }
            }
        }
        return message;
    }

    /**
     * Cancels when the transaction commits. The real result is not known until then, so this returns the usual result,
     * CANCELLED.
     */
    @Override
    public RecallResult recall(String topic, String handle) {
        TransactionOutcome.requireTransaction(resource);
        afterCommit(() -> memory.recall(topic, handle));
        return RecallResult.CANCELLED;
    }

    @Override
    public JobResult cancel(String topic, String jobKey) {
        TransactionOutcome.requireTransaction(resource);
        afterCommit(() -> memory.cancel(topic, jobKey));
        return JobResult.DEFERRED;
    }

    private void afterCommit(Runnable action) {
        TransactionOutcome.register(resource, action, isCommitted -> {
            if (isCommitted) {
                action.run();
            }
        });
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return CompletableFuture.supplyAsync(() -> send(message), Runnable::run);
    }

    @Override
    public void sendOneWay(Message message) {
        var _ = send(message);
    }

    @Override
    public List<SendReceipt> send(List<Message> messages) {
        return messages.stream().map(this::send).toList();
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        return CompletableFuture.supplyAsync(() -> send(messages), Runnable::run);
    }
}
