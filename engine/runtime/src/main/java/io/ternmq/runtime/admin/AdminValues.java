package io.ternmq.runtime.admin;

import io.ternmq.InvalidRequestException;
import io.ternmq.Lag;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import io.ternmq.runtime.message.OutgoingProperties;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts values between the API and the admin interface. The admin interface uses the wire names of properties. */
final class AdminValues {

    /** Later than any stored time, yet small enough not to overflow as epoch milliseconds. */
    static final Instant END = Instant.parse("9999-01-01T00:00:00Z");

    private AdminValues() {}

    static Instant clamp(Instant time) {
        return time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time.isAfter(END) ? END : time;
    }

    static Lag lag(long messages, long seconds) {
        return new Lag(messages, Duration.ofSeconds(seconds));
    }

    static Partition partition(ServerAdmin admin, String topic, @Nullable String broker, int id) {
        return new Partition(topic, broker != null ? broker : admin.shards().get(0), id);
    }

    /**
     * @param topic the topic that the message was sent to; a delayed message or dead letter is stored in another topic
     */
    static ReceivedMessage message(ServerAdmin admin, String topic, MessageView view, Converters converters) {
        Map<String, String> properties = new LinkedHashMap<>(view.properties());
        properties.keySet().removeIf(ReservedProperties::contains);
        return new EngineReceivedMessage(
                new StoredMessage(
                        partition(admin, topic, view.broker(), view.partition()),
                        view.offset(),
                        view.id(),
                        view.body(),
                        StoredMessage.SenderHeaders.of(view.properties()),
                        Collections.unmodifiableMap(properties),
                        view.attempts() + 1,
                        view.sent(),
                        view.stored(),
                        new StoredFields.Plain(view.properties(), 0)),
                converters);
    }

    static MessageQuery.Filter filter(MessageSelection selection) {
        return new MessageQuery.Filter(
                        selection.tag().orElse(null),
                        selection.sql().orElse(null),
                        selection.text().orElse(null),
                        selection.key().orElse(null))
                .withOrderingKey(selection.orderingGroup().orElse(null));
    }

    /** @throws InvalidRequestException if a property is reserved or cannot be stored */
    static Map<String, String> properties(Message message) {
        Map<String, String> properties = new LinkedHashMap<>();
        OutgoingProperties.forEachProperty(message, properties::put);
        return properties;
    }

    /** Returns the entries that differ, with an empty value for a removed one; null if there are none. */
    static @Nullable Map<String, String> changes(Map<String, String> before, Map<String, String> after) {
        Map<String, String> changes = new TreeMap<>(after);
        before.forEach((name, value) -> {
            changes.putIfAbsent(name, "");
            changes.remove(name, value);
        });
        return changes.isEmpty() ? null : changes;
    }

    /** Returns null if the value is unchanged. */
    static <T> @Nullable T changed(T before, T after) {
        return before.equals(after) ? null : after;
    }
}
