package io.ternmq.cli.message;

import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.QueueSelector;
import io.ternmq.QueueSelectors;
import io.ternmq.TernMQ;
import io.ternmq.admin.MessageKeys;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.client.lease.RetryDelayLevels;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RawSendResult;
import io.ternmq.protocol.message.BinaryFields;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.runtime.send.EngineProducer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Sends the messages of {@code tern pub} to a server or a database, with a producer of the Java API. */
final class ApiSender implements PipelinedSender.Transport {
    /** Bodies are stored as they are given. The command has its own limits for the sends in flight. */
    static final Map<String, String> SETTINGS = Map.of(
            "io.threads",
            "1",
            "producer.group",
            "TERN_CLI",
            "compression.threshold",
            Integer.toString(Integer.MAX_VALUE));

    private final EngineProducer producer;
    private final Supplier<ProducerBuilder> builders;
    private final Map<Partition, EngineProducer> pinned = new HashMap<>();
    private final Message empty;
    private final int partitionCount;
    private final boolean takesBatches;
    private final boolean isDatabase;

    /** @throws io.ternmq.TernMQException if the topic does not exist and cannot be auto-created, or is not writable */
    ApiSender(TernMQ queue, String topic, boolean isDatabase, Duration timeout) {
        this.partitionCount = Math.max(
                1,
                Awaiting.get(EngineMQ.engineOf(queue).writable(NameEscaping.escape(topic)), Duration.ofDays(1))
                        .size()); // each request times out
        // The command repeats a send itself, after it has looked for the message.
        this.builders = () -> queue.producer().attempts(1).timeout(timeout);
        ProducerBuilder builder = builders.get();
        this.producer = (EngineProducer) (isDatabase ? builder : builder.selector(byKeyOrFromFirst())).open();
        this.empty = Message.to(topic);
        this.takesBatches = !isDatabase && !NameEscaping.isReserved(NameEscaping.escape(topic));
        this.isDatabase = isDatabase;
    }

    /** Starts with the first partition, so that the single messages of consecutive commands stay in order. */
    private static QueueSelector byKeyOrFromFirst() {
        QueueSelector byKey = QueueSelectors.byKey();
        var turn = new AtomicInteger();
        return new QueueSelector() {
            @Override
            public Partition select(Message message, List<Partition> partitions) {
                return isBound(message)
                        ? byKey.select(message, partitions)
                        : partitions.get(Math.floorMod(turn.getAndIncrement(), partitions.size()));
            }

            @Override
            public boolean isBound(Message message) {
                return byKey.isBound(message);
            }
        };
    }

    @Override
    public CompletableFuture<RawSendResult> send(PipelinedSender.Outgoing message) {
        Partition target = message.target();
        return (target == null ? producer : pinned.computeIfAbsent(target, this::producerFor))
                .sendAlone(outgoing(message.id(), message.properties(), message.body()));
    }

    /** Falls back on the key if the topic has lost that partition. */
    private EngineProducer producerFor(Partition target) {
        QueueSelector selector = (message, partitions) -> partitions.stream()
                .filter(each -> each.id() == target.id()
                        && (target.broker().isEmpty() || each.broker().equals(target.broker())))
                .findFirst()
                .orElseGet(() -> QueueSelectors.byKey().select(message, partitions));
        return (EngineProducer) builders.get().selector(selector).open();
    }

    /** A server takes neither delays, priorities nor the messages of system topics in a batch. */
    @Override
    public boolean canList(Map<String, String> properties) {
        for (String name : properties.keySet()) {
            if (name.equals(PropertyNames.PRIORITY)
                    || (ReservedProperties.contains(name) && !ReservedProperties.isContent(name))) {
                return false;
            }
        }
        return takesBatches;
    }

    @Override
    public int partitionCount() {
        return partitionCount;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // other properties only cost time
    public CompletableFuture<RawSendResult> sendList(List<PipelinedSender.Outgoing> messages) {
        List<OutgoingMessage> list = new ArrayList<>(messages.size());
        OutgoingMessage like = null;
        Map<String, String> properties = null;
        for (PipelinedSender.Outgoing each : messages) {
            if (like == null || each.properties() != properties) {
                properties = each.properties();
                like = outgoing(each.id(), properties, each.body());
            }
            list.add(new OutgoingMessage(each.id(), like.message(), each.body(), like.reserved()));
        }
        return producer.sendTogether(list)
                .thenApply(all -> new RawSendResult(all.get(all.size() - 1), "", NumberedPartition.UNKNOWN));
    }

    private OutgoingMessage outgoing(String id, Map<String, String> properties, byte[] body) {
        Message message = empty.body(body);
        if (properties.isEmpty()) {
            return new OutgoingMessage(id, message, body);
        }
        Map<String, String> unchecked = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : properties.entrySet()) {
            if ((isDatabase && !each.getKey().equals(PropertyNames.EXPIRES_AT_MS))
                    || isRouting(each.getKey(), each.getValue())) {
                message = with(message, each.getKey(), each.getValue());
            } else { // a server also takes delay levels, system properties and whatever other protocols can store
                unchecked.put(each.getKey(), each.getValue());
            }
        }
        Map<String, String> checked = new HashMap<>(properties);
        checked.keySet().removeAll(unchecked.keySet());
        return new OutgoingMessage(id, BinaryProperties.restore(message, checked), body, unchecked);
    }

    static JobResult sendJob(
            Producer producer, String topic, JobRequest job, Map<String, String> properties, byte[] body) {
        Message message = Message.to(topic).body(body);
        for (Map.Entry<String, String> each : properties.entrySet()) {
            message = switch (each.getKey()) {
                case PropertyNames.UNIQUE_KEY -> message.id(each.getValue());
                case PropertyNames.EXPIRES_AT_MS ->
                    message.expireAt(Instant.ofEpochMilli(Long.parseLong(each.getValue())));
                default -> with(message, each.getKey(), each.getValue());
            };
        }
        message = job.action() == JobRequest.Action.SKIP
                ? message.unlessPending(job.key())
                : message.replacing(job.key());
        message = job.waitMsMax() == 0 ? message : message.atMost(Duration.ofMillis(job.waitMsMax()));
        return producer.send(BinaryProperties.restore(message, properties))
                .jobResult()
                .orElseThrow();
    }

    private static boolean isRouting(String name, String value) {
        return name.equals(PropertyNames.SHARDING_KEY)
                || BinaryFields.isKeyProperty(name)
                || (name.equals(PropertyNames.KEYS)
                        && MessageKeys.split(value).stream().allMatch(MessageKeys::isValid));
    }

    private static Message with(Message message, String name, String value) {
        return switch (name) {
            case PropertyNames.KEYS -> message.keys(MessageKeys.split(value));
            case PropertyNames.TAGS -> message.tag(value);
            case PropertyNames.SHARDING_KEY -> message.orderingGroup(value);
            case PropertyNames.LANE -> message.lane(value);
            case PropertyNames.PRIORITY -> message.priority(Integer.parseInt(value));
            case PropertyNames.DELAY_LEVEL -> message.delay(RetryDelayLevels.delay(Integer.parseInt(value)));
            case PropertyNames.TIMER_DELIVER_MS -> message.deliverAt(Instant.ofEpochMilli(Long.parseLong(value)));
            default -> BinaryProperties.NAMES.contains(name) ? message : message.property(name, value);
        };
    }
}
