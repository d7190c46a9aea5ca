package io.ternmq.web.database;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.SendReceipt;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.StaleRouteException;
import io.ternmq.jdbc.JdbcEngine;
import io.ternmq.jdbc.message.MessageRows;
import io.ternmq.jdbc.message.PropertiesJson;
import io.ternmq.jdbc.topic.JdbcNames;
import io.ternmq.jdbc.topic.JdbcTopics;
import io.ternmq.node.messaging.Outgoing;
import io.ternmq.node.messaging.Send;
import io.ternmq.node.messaging.Sent;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.runtime.message.MessageIds;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Stores the messages of an HTTP send in the database. Thread-safe. */
final class DatabaseSends {

    /** The maximum number of topics whose round-robin position is kept. */
    private static final int TURNS_MAX = 4_096;

    /** How often a send chooses its partition again because the partition count has changed. */
    private static final int REDIRECTS_MAX = 3;

    private final JdbcEngine engine;
    private final JdbcTopics catalog;
    private final MessageIds ids;
    private final Map<String, QueueSelector> selectors = new ConcurrentHashMap<>();

    DatabaseSends(JdbcEngine engine, JdbcTopics catalog) {
        this.engine = engine;
        this.catalog = catalog;
        this.ids = new MessageIds(engine.clock());
    }

    CompletableFuture<Sent> send(Send send) {
        JdbcNames.requireNotInternal(send.topic());
        JobRequest job = send.options().job();
        if (job != null && job.isCancel()) {
            return engine.mayHaveJobs(send.topic())
                    .thenCompose(exists -> exists
                            ? store(send, List.of(OutgoingMessage.cancellation(send.topic(), job)), REDIRECTS_MAX)
                            : CompletableFuture.completedFuture(Sent.of(JobOutcome.NOT_PENDING)));
        }
        List<OutgoingMessage> messages = send.messages().stream()
                .map(message -> convert(send.topic(), message).with(send.options()))
                .toList();
        if (messages.size() > 1
                && messages.stream().anyMatch(each -> each.message().isDelayed())) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "delay: in a batch (expected: one request for each delayed message)");
        }
        return store(send, messages, REDIRECTS_MAX);
    }

    private CompletableFuture<Sent> store(Send send, List<OutgoingMessage> messages, int redirects) {
        return catalog.getOrCreateWithinLimit(send.topic())
                .thenCompose(topic -> engine.writable(topic.name()))
                .thenCompose(partitions -> store(send, messages, partitions))
                .exceptionallyCompose(failure -> failure.getCause() instanceof StaleRouteException && redirects > 0
                        ? store(send, messages, redirects - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Sent> store(Send send, List<OutgoingMessage> messages, List<Partition> partitions) {
        Partition partition = choose(send, messages.get(0).message(), partitions);
        List<OutgoingMessage> routed =
                OutgoingMessage.routedAmong(messages, send.queueId() == Send.ANY_QUEUE ? partitions.size() : 0);
        CompletableFuture<RawSendResult> alone = routed.size() == 1 ? engine.sendAlone(partition, routed.get(0)) : null;
        CompletableFuture<List<SendReceipt>> stored =
                alone != null ? alone.thenApply(sent -> List.of(sent.receipt())) : engine.send(partition, routed);
        if (send.options().job() != null) {
            return stored.thenApply(receipts -> Sent.of(
                    JobOutcome.valueOf(receipts.get(0).jobResult().orElseThrow().name())));
        }
        return stored.thenApply(receipts -> new Sent(
                partition.broker(),
                receipts.stream()
                        .map(receipt -> new Sent.Receipt(
                                receipt.id(),
                                receipt.partition().id(),
                                receipt.offset(),
                                receipt.recallHandle().orElse(null),
                                null,
                                alone != null && alone.join().isDuplicate(),
                                null))
                        .toList()));
    }

    /** Chooses the partition as the Java API does, so that all clients map a key to the same partition. */
    private Partition choose(Send send, Message first, List<Partition> partitions) {
        if (send.queueId() == Send.ANY_QUEUE) {
            if (selectors.size() >= TURNS_MAX) {
                selectors.clear();
            }
            return selectors
                    .computeIfAbsent(send.topic(), topic -> QueueSelectors.byKeyOrInTurn())
                    .select(first, partitions);
        }
        if (send.queueId() >= partitions.size()) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "partition: " + send.queueId() + " (expected: 0.." + (partitions.size() - 1) + ")");
        }
        Partition target = engine.target(partitions.get(send.queueId()), first);
        if (target.id() != send.queueId()) {
            throw new RejectedException(ErrorCode.ILLEGAL, Priority.partitionMismatch(send.queueId(), target.id()));
        }
        return target;
    }

    private OutgoingMessage convert(String topic, Outgoing outgoing) {
        int chars = PropertiesJson.write(outgoing.properties()).length();
        String problem = MessageRows.sizeProblem(outgoing.properties().size(), chars, outgoing.body().length);
        if (problem != null) {
            engine.limits().hit(LimitKind.MESSAGE_SIZE, topic);
            throw new RejectedException(ErrorCode.TOO_LARGE, problem);
        }
        Message message = Message.to(topic).body(outgoing.body());
        Map<String, String> userProperties = new LinkedHashMap<>();
        for (Map.Entry<String, String> property : outgoing.properties().entrySet()) {
            message = with(message, property.getKey(), property.getValue(), userProperties);
        }
        userProperties.keySet().removeAll(BinaryProperties.NAMES);
        Map<String, String> expiry = OutgoingMessage.expiryIn(userProperties);
        userProperties.keySet().removeAll(expiry.keySet());
        message = BinaryProperties.restore(message.withProperties(userProperties), outgoing.properties());
        return new OutgoingMessage(message.id().orElseGet(ids::next), message, outgoing.body(), expiry);
    }

    /** Sets a system property on the message. Any other property is added to {@code userProperties} instead. */
    private static Message with(Message message, String name, String value, Map<String, String> userProperties) {
        return switch (name) {
            case PropertyNames.UNIQUE_KEY -> value.isEmpty() ? message : message.id(value);
            case PropertyNames.KEYS -> message.keys(MessageKeys.split(value));
            case PropertyNames.TAGS -> value.isEmpty() ? message : message.tag(value);
            case PropertyNames.SHARDING_KEY -> value.isEmpty() ? message : message.orderingGroup(value);
            case PropertyNames.LANE -> value.isEmpty() ? message : message.lane(value);
            case PropertyNames.PRIORITY -> message.priority(Integer.parseInt(value));
            case PropertyNames.TIMER_DELAY_MS -> message.delay(Duration.ofMillis(Long.parseLong(value)));
            case PropertyNames.TIMER_DELIVER_MS -> message.deliverAt(Instant.ofEpochMilli(Long.parseLong(value)));
            default -> {
                userProperties.put(name, value);
                yield message;
            }
        };
    }
}
