package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;

final class CopiedMessages {
    private CopiedMessages() {}

    /** Returns the metadata that the sender set, excluding the body and the marker of an earlier copy. */
    static Message headers(StoredMessage stored, String topic) {
        StoredMessage.SenderHeaders headers = stored.headers();
        Message message = Message.to(topic)
                .keys(headers.keys().stream().filter(key -> !key.isEmpty()).toList())
                .priority(headers.priority());
        message = with(message, headers.tag(), Message::tag);
        message = with(message, headers.orderingGroup(), Message::orderingGroup);
        message = with(message, headers.lane(), Message::lane);
        for (Map.Entry<String, String> property : stored.properties().entrySet()) {
            if (!property.getKey().equals(CopyMark.PROPERTY)
                    && !property.getValue().isEmpty()) {
                message = message.property(property.getKey(), property.getValue());
            }
        }
        return message;
    }

    private static Message with(Message message, Optional<String> value, BiFunction<Message, String, Message> setter) {
        return value.filter(text -> !text.isEmpty())
                .map(text -> setter.apply(message, text))
                .orElse(message);
    }

    static Message marked(Message message, StoredMessage stored, String source, long position) {
        return message.property(
                CopyMark.PROPERTY,
                new CopyMark(source, position, stored.sentAt().toEpochMilli()).toString());
    }

    /** Returns a checksum of the fields that a copy preserves. */
    static int checksum(StoredMessage stored) {
        Message message = headers(stored, "any");
        var body = new CRC32C();
        body.update(stored.body());
        return Objects.hash(
                stored.id(),
                body.getValue(),
                message.keys(),
                message.tag(),
                message.orderingGroup(),
                message.lane(),
                message.priority(),
                message.properties());
    }

    /** Converts a delayed message to a {@code StoredMessage}. A pending retry gets its original topic. */
    static StoredMessage stored(TimerAdmin.TimedMessage timer) {
        MessageView view = timer.message();
        Map<String, String> properties = new LinkedHashMap<>(view.properties());
        properties.keySet().removeIf(ReservedProperties::contains);
        return new StoredMessage(
                new Partition(view.properties().getOrDefault(PropertyNames.RETRY_TOPIC, timer.topic()), "", 0),
                view.offset(),
                view.id(),
                view.body(),
                StoredMessage.SenderHeaders.of(view.properties()),
                properties,
                view.attempts() + 1,
                view.sent(),
                view.stored(),
                view);
    }

    static StoredMessage inTopic(StoredMessage message, String topic) {
        return new StoredMessage(
                new Partition(topic, "", 0),
                message.offset(),
                message.id(),
                message.body(),
                message.headers(),
                message.properties(),
                message.attempt(),
                message.sentAt(),
                message.storedAt(),
                message.origin());
    }

    static InvalidRequestException codecMissing(String id, String topic) {
        return new InvalidRequestException("message " + id + " of '" + NameEscaping.unescape(topic)
                + "': its body cannot be decompressed; copy from a server, and put the jar of "
                + "at.yawk.lz4:lz4-java or com.github.luben:zstd-jni in the directory for drivers");
    }
}
