package io.ternmq.cli.copy;

import io.ternmq.InvalidRequestException;
import io.ternmq.Partition;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

final class CopiedMessages {
    private CopiedMessages() {}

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
                new StoredFields.Plain(view.properties(), Objects.requireNonNullElse(timer.flag(), 0)));
    }

    static StoredMessage inTopic(StoredMessage message, String topic) {
        return message.shownIn(new Partition(topic, "", 0));
    }

    static InvalidRequestException codecMissing(String id, String topic) {
        return new InvalidRequestException("message " + id + " of '" + NameEscaping.unescape(topic)
                + "': its body cannot be decompressed; copy from a server, and put the jar of "
                + "at.yawk.lz4:lz4-java or com.github.luben:zstd-jni in the directory for drivers");
    }
}
