package io.ternmq.kafka.produce;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.TopicPartitions;
import io.ternmq.protocol.attribute.SendRules;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.InvalidBatchException;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.BatchLink;
import io.ternmq.protocol.send.SendTarget;
import java.util.concurrent.atomic.AtomicInteger;

/** Validates batches and passes them to their shards, within the memory budget. Thread-safe. */
final class BatchAppender {
    /** The heap estimate of a message until it is stored, without its content. */
    private static final int MESSAGE_BYTES = 256;

    private final long batchHeapBytesMax;

    private final int bodyBytesMax;

    private final Messaging messaging;
    private final MemoryAccount memory;
    private final AtomicInteger inFlightCount = new AtomicInteger();

    BatchAppender(Messaging messaging, int bodyBytesMax) {
        this.bodyBytesMax = bodyBytesMax;
        this.batchHeapBytesMax = (long) ProducedBatch.recordsBytesMax(bodyBytesMax) + ProducedBatch.RECORDS_BYTES_MAX;
        this.messaging = messaging;
        this.memory = messaging.node().memory();
    }

    /** @throws InvalidBatchException if the batch can never be stored */
    ProducedBatch decode(ArrivedBatch pending) {
        return new ProducedBatch(
                pending.topic().name(),
                pending.records(),
                BatchValidator.ofThread(),
                messaging.node().timeMs(),
                bodyBytesMax);
    }

    static long heapBytes(ProducedBatch batch) {
        return batch.contentBytes() + (long) batch.count() * MESSAGE_BYTES;
    }

    /** Makes one attempt. */
    void append(
            KafkaConnection client,
            ArrivedBatch pending,
            ProducedBatch batch,
            BatchLink link,
            Callback<Appended> callback) {
        long bytes = heapBytes(batch);
        Owner owner = Owner.of(client.address());
        if (bytes > batchHeapBytesMax) {
            client.hit(LimitKind.MESSAGE_SIZE);
            callback.onRejected(new RejectedException(
                    ErrorCode.TOO_LARGE, "records: " + batch.count() + " (expected: a smaller batch)"));
        } else if (!messaging.topics().isStored(pending.topic(), pending.partition())) {
            callback.onRejected(
                    isDeleted(pending.topic())
                            ? RejectedException.unknownTopic(pending.topic().name())
                            : new RejectedException(ErrorCode.BUSY, "the partition is still being created"));
        } else if (!tryCharge(owner, bytes)) {
            callback.onRejected(RejectedException.overBudget(memory, MemoryUse.REQUESTS, client.owner()));
        } else {
            messaging.append(
                    client,
                    pending.topic().shard(pending.partition()),
                    new SendTarget.Append(
                            pending.topic().name(), pending.topic().queue(pending.partition()), link),
                    batch,
                    Callback.of(
                            appended -> {
                                release(owner, bytes);
                                callback.onSuccess(appended);
                            },
                            failure -> {
                                release(owner, bytes);
                                callback.onRejected(failure);
                            }));
        }
    }

    /** Fails a valid batch, and names the records that caused it, so that the producer can send the others again. */
    void fail(ArrivedBatch pending, RejectedException failure) {
        InvalidBatchException invalid = null;
        if (failure.errorCode() == ErrorCode.BAD_MESSAGE || failure.errorCode() == ErrorCode.KEY_MISSING) {
            String topic = pending.topic().name();
            SendRules rules = messaging.topics().sendRules(topic);
            long nowMs = messaging.node().timeMs();
            invalid = decode(pending)
                    .findRejected(
                            messaging.topics().isCompacted(topic),
                            timestampMs -> rules.timestampProblem(timestampMs, nowMs));
        }
        if (invalid == null) {
            pending.fail(failure);
        } else {
            pending.fail(invalid);
        }
    }

    private boolean isDeleted(TopicPartitions topic) {
        return messaging.topics().find(topic.name()) == null;
    }

    /** A single batch may exceed the budget, because the requests that have filled it may all be waiting for memory. */
    private boolean tryCharge(Owner owner, long bytes) {
        if (inFlightCount.getAndIncrement() == 0 && bytes <= memory.budget().sizeBytes() / 4) {
            memory.charge(MemoryUse.REQUESTS, bytes);
        } else if (!memory.tryCharge(MemoryUse.REQUESTS, owner, bytes)) {
            inFlightCount.decrementAndGet();
            return false;
        }
        return true;
    }

    private void release(Owner owner, long bytes) {
        memory.release(MemoryUse.REQUESTS, owner, bytes);
        inFlightCount.decrementAndGet();
    }
}
