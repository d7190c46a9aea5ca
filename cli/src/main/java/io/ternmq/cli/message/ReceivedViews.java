package io.ternmq.cli.message;

import io.ternmq.Admin;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQException;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.command.MessageLine;
import io.ternmq.client.message.Origin;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.naming.Names;
import io.ternmq.runtime.message.EngineReceivedMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/** Adds what the Java API hides to the received messages: offset ids and system properties. Thread-safe. */
final class ReceivedViews {
    private final Admin admin;
    private final Map<Partition, Integer> numbers = new ConcurrentHashMap<>();

    /** Not volatile, because any value is valid. */
    private @Nullable Numbered lastNumbered;

    private record Numbered(Partition partition, int number) {}

    ReceivedViews(Admin admin) {
        this.admin = admin;
    }

    MessageView of(ReceivedMessage message) {
        return of(((EngineReceivedMessage) message).stored());
    }

    MessageView of(StoredMessage message) {
        return view(message.asStored(), this::number);
    }

    /** Has the same content as {@link #of(ReceivedMessage)}, but costs less. For a server's messages only. */
    @SuppressWarnings("ReferenceEquality") // the messages of a response share their partition object
    MessageLine line(ReceivedMessage received) {
        StoredMessage message = ((EngineReceivedMessage) received).stored().asStored();
        Partition partition = message.partition();
        if (!Origin.topicOf(message).equals(partition.topic())) {
            return MessageLine.of(message, partition.id());
        }
        Numbered last = lastNumbered;
        if (last == null || last.partition() != partition) {
            int number = number(partition);
            last = new Numbered(partition, number < 0 ? partition.id() : number);
            lastNumbered = last;
        }
        return MessageLine.of(message, last.number());
    }

    int number(Partition stored) {
        Integer known = numbers.get(stored);
        if (known != null) {
            return known;
        }
        var shown = new Partition(NameEscaping.unescape(stored.topic()), stored.broker(), stored.id());
        try {
            return numbers.computeIfAbsent(
                    stored,
                    added -> admin.partitionNumbers(shown.topic()).getOrDefault(shown, NumberedPartition.UNKNOWN));
        } catch (TernMQException unavailable) {
            return NumberedPartition.UNKNOWN; // the message is still delivered
        }
    }

    /** A retried message shows its original topic, and a dead letter the dead-letter topic. */
    static MessageView view(StoredMessage message, ToIntFunction<Partition> numbers) {
        Partition partition = message.partition();
        Origin origin = Origin.find(message).orElse(null);
        Map<String, String> properties = properties(message, origin != null);
        String topic = partition.topic();
        int number = partition.id();
        if (origin != null) {
            number = origin.topic().equals(topic) ? numbers.applyAsInt(partition) : NumberedPartition.UNKNOWN;
            topic = Names.isRetryTopic(origin.topic()) ? topic : origin.topic();
        }
        String offsetId = origin == null ? "" : origin.offsetId();
        return message.view(
                properties.getOrDefault(PropertyNames.UNIQUE_KEY, offsetId),
                offsetId,
                NameEscaping.unescape(topic),
                origin == null ? partition.id() : origin.queueId(),
                number,
                properties);
    }

    private static Map<String, String> properties(StoredMessage message, boolean isFromServer) {
        if (isFromServer && message.properties().isEmpty()) {
            return message.reserved();
        }
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        message.reserved().forEach((name, value) -> {
            if (isFromServer || ReservedProperties.isContent(name)) {
                properties.put(name, value);
            }
        });
        if (!isFromServer) {
            properties.put(PropertyNames.UNIQUE_KEY, message.id());
        }
        return properties;
    }
}
