package io.ternmq.client.send;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.client.message.Bodies;
import io.ternmq.client.message.PropertiesText;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.ListTooLargeException;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.SendListener;
import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.OffsetMessageId;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.StoredOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends messages, without retries. Thread-safe. */
public final class SendClient {

    private static final Logger LOG = LoggerFactory.getLogger(SendClient.class);

    /** How long a broker that has rejected a batch for several partitions gets no other. It may be upgraded. */
    private static final long UNSUPPORTED_MS = 60_000;

    /** The most messages that a server accepts in one request. */
    private static final int ACROSS_COUNT_MAX = 30_000;

    private final Map<String, Long> splitsUntilMs = new ConcurrentHashMap<>();
    private final SendContext context;
    private final Bodies bodies;
    private final EpochClock clock;
    private final TopicCreationGate topicCreationGate;
    private final SendAccumulator accumulator;

    public SendClient(SendContext context, Bodies bodies, EpochClock clock) {
        this(context, bodies, BatchCompression.NONE, clock, tasks -> tasks.forEach(Runnable::run));
    }

    /** @param callbacks runs the tasks that {@link SendListener#onStored} returns, in order */
    public SendClient(
            SendContext context, Bodies bodies, int codec, EpochClock clock, Consumer<List<Runnable>> callbacks) {
        this.accumulator = new SendAccumulator(new BatchRequests(context, codec), clock, callbacks);
        this.context = context;
        this.bodies = bodies;
        this.clock = clock;
        this.topicCreationGate = new TopicCreationGate(context.routes());
    }

    /** Sends a message. Sends to one partition that are queued together share a request. */
    public CompletableFuture<SendReceipt> send(Partition partition, OutgoingMessage message) {
        return send(partition, message, Map.of());
    }

    /**
     * Like {@link #send(Partition, OutgoingMessage)}, but needs no future.
     *
     * @throws TernMQException if the message is invalid or its broker unknown; the listener is then not notified
     */
    public void submit(Partition partition, OutgoingMessage message, SendListener<SendReceipt> listener) {
        if (mayShareRequest(message) && topicCreationGate.isOpen(partition.topic())) {
            accumulator.add(
                    connection(partition),
                    encode(partition, message, PropertiesText.encode(message), 0),
                    hasKey(message),
                    message.original() != null,
                    listener);
        } else {
            var _ = send(partition, message).whenComplete(listener::onComplete);
        }
    }

    private static boolean hasKey(OutgoingMessage message) {
        return !message.message().keys().isEmpty()
                || message.message().binaryKey().isPresent();
    }

    private static boolean mayShareRequest(OutgoingMessage message) {
        return !message.message().isDelayed() && message.message().priority() == 0 && message.job() == null;
    }

    /** Sends a message with additional system properties. */
    public CompletableFuture<SendReceipt> send(
            Partition partition, OutgoingMessage message, Map<String, String> reserved) {
        try {
            WireMessage encoded = encode(partition, message, reserved);
            // A copy goes alone, because RocketMQ gives all messages of a request one creation time.
            if (!reserved.isEmpty() || !mayShareRequest(message) || message.original() != null) {
                return submitAlone(
                        partition,
                        new PendingSend<>(context, encoded, message.options(), (receipt, response) -> receipt));
            }
            ServerConnection connection = connection(partition);
            var result = new CompletableFuture<SendReceipt>();
            Runnable send = () -> accumulator.add(connection, encoded, hasKey(message), false, completing(result));
            topicCreationGate.submit(partition.topic(), send, result);
            return result;
        } catch (TernMQException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private static SendListener<SendReceipt> completing(CompletableFuture<SendReceipt> result) {
        return (receipt, failure) -> {
            if (failure == null) {
                result.complete(receipt);
            } else {
                result.completeExceptionally(failure);
            }
        };
    }

    /** @throws TernMQException if the message is invalid or its broker unknown */
    public CompletableFuture<RawSendResult> sendAlone(Partition partition, OutgoingMessage message) {
        WireMessage encoded = encode(partition, message, Map.of());
        return submitAlone(partition, new PendingSend<>(context, encoded, message.options(), (receipt, response) -> {
            Partition stored = receipt.partition();
            int number = context.routes().numbers(stored.broker()).of(stored.topic(), stored.id());
            return new RawSendResult(
                    receipt,
                    Objects.requireNonNullElse(response.get("msgId"), ""),
                    number,
                    response.get(StoredOffset.DUPLICATE_FIELD) != null);
        }));
    }

    /**
     * Sends a batch atomically.
     *
     * @param messages at least one, none delayed
     */
    public CompletableFuture<List<SendReceipt>> send(Partition partition, List<OutgoingMessage> messages) {
        return sendBatch(index -> partition, messages);
    }

    /** See {@link io.ternmq.engine.Engine#sendAcross}. */
    public CompletableFuture<Optional<List<SendReceipt>>> sendAcross(
            List<Partition> partitions, List<OutgoingMessage> messages) {
        String broker = partitions.get(0).broker();
        if (messages.size() > ACROSS_COUNT_MAX
                || !context.routes().offersAtomicLists(partitions.get(0).topic())
                || clock.time() < splitsUntilMs.getOrDefault(broker, Long.MIN_VALUE)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return sendBatch(partitions::get, messages).thenApply(receipts -> {
            if (receipts.isEmpty()) {
                splitsUntilMs.put(broker, clock.time() + UNSUPPORTED_MS);
            }
            return receipts.isEmpty() ? Optional.empty() : Optional.of(receipts);
        });
    }

    private CompletableFuture<List<SendReceipt>> sendBatch(
            IntFunction<Partition> partitions, List<OutgoingMessage> messages) {
        Partition partition = partitions.apply(0);
        try {
            List<WireMessage> drafts = new ArrayList<>(messages.size());
            long nowMs = clock.time();
            for (OutgoingMessage message : messages) {
                rejectDelayed(message, "a batch");
                drafts.add(encodeUncompressed(partitions.apply(drafts.size()), message, nowMs));
            }
            ServerConnection connection = connection(partition);
            AtomicBatchSend batch = new AtomicBatchSend(
                    accumulator.requests(), connection, drafts, messages.get(0).original() != null);
            if (batch.bytes() > MessageRecordLayout.BODY_BYTES_MAX) {
                throw new ListTooLargeException("batch: " + batch.bytes() + " bytes (expected: at most "
                        + MessageRecordLayout.BODY_BYTES_MAX + ")");
            }
            topicCreationGate.submit(
                    partition.topic(),
                    () -> accumulator.submitAlone(connection, batch.partitions(), batch),
                    batch.result());
            return batch.result();
        } catch (TernMQException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    /** Sends a message without waiting for a response. */
    public void sendOneWay(Partition partition, OutgoingMessage message) {
        WireMessage encoded = encode(partition, message, Map.of());
        try {
            accumulator.submitAlone(connection(partition), partition, PendingSend.oneWay(context, encoded));
        } catch (TernMQException unreachable) {
            LOG.debug("Dropped a one-way message", unreachable);
        }
    }

    /**
     * Sends a half message, which must not be delayed.
     *
     * @param group the producer group that resolves the transaction
     */
    public CompletableFuture<PreparedMessage> prepare(Partition partition, OutgoingMessage message, String group) {
        try {
            rejectDelayed(message, "a transaction");
            Map<String, String> reserved =
                    Map.of(PropertyNames.TRANSACTION_PREPARED, "true", PropertyNames.PRODUCER_GROUP, group);
            SendContext ofGroup =
                    new SendContext(group, context.timeoutMs(), context.routes(), context.shortestTimeoutMs());
            WireMessage encoded = encode(partition, message, reserved).withSysFlag(SysFlag.TRANSACTION_PREPARED);
            var send = new PendingSend<>(
                    ofGroup,
                    encoded,
                    message.options(),
                    (receipt, response) -> new PreparedMessage(
                            receipt,
                            group,
                            OffsetMessageId.decode(response.getRequired("msgId"))
                                    .position(),
                            Objects.requireNonNullElse(response.get("transactionId"), "")));
            accumulator.submitAlone(connection(partition), partition, send);
            return send.result;
        } catch (TernMQException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private <T> CompletableFuture<T> submitAlone(Partition partition, PendingSend<T> send) {
        ServerConnection connection = connection(partition);
        topicCreationGate.submit(
                partition.topic(), () -> accumulator.submitAlone(connection, partition, send), send.result);
        return send.result;
    }

    private ServerConnection connection(Partition partition) {
        return context.routes().connection(partition.broker());
    }

    private WireMessage encode(Partition partition, OutgoingMessage message, Map<String, String> reserved) {
        PropertiesText properties = new PropertiesText().add(message);
        reserved.forEach(properties::put);
        return encode(partition, message, properties.toBytes(), clock.time());
    }

    private WireMessage encode(Partition partition, OutgoingMessage message, byte[] properties, long bornMs) {
        requireSupported(partition, message);
        Bodies.Encoded body = bodies.encode(message.body());
        return new WireMessage(
                partition,
                message.id(),
                properties,
                body.bytes(),
                message.flag(),
                body.sysFlag(),
                message.sentMs(bornMs),
                message.routeSize());
    }

    /**
     * Encodes a batch entry without compression. A batch has only one compression flag, which applies to all of its
     * messages.
     */
    private WireMessage encodeUncompressed(Partition partition, OutgoingMessage message, long nowMs) {
        requireSupported(partition, message);
        byte[] properties = PropertiesText.encode(message);
        return new WireMessage(
                partition,
                message.id(),
                properties,
                message.body(),
                message.flag(),
                0,
                message.sentMs(nowMs),
                message.routeSize());
    }

    private void requireSupported(Partition partition, OutgoingMessage message) {
        if (message.expires()) {
            context.routes().requireExpiry(partition.topic());
        }
    }

    private static void rejectDelayed(OutgoingMessage message, String where) {
        if (message.message().isDelayed()) {
            throw new InvalidRequestException("delay: set for a message of " + where + " (expected: none)");
        }
    }
}
