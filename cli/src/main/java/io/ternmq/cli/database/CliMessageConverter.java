package io.ternmq.cli.database;

import io.ternmq.Message;
import io.ternmq.admin.MessageKeys;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.client.lease.RetryDelayLevels;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts between the engines' messages and the command line's RocketMQ-style messages. */
final class CliMessageConverter {

    private CliMessageConverter() {}

    static MessageDetails toDetails(StoredMessage message) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        StoredMessage.SenderHeaders senderHeaders = message.headers();
        properties.put(PropertyNames.UNIQUE_KEY, message.id());
        if (!senderHeaders.keys().isEmpty()) {
            properties.put(PropertyNames.KEYS, MessageKeys.join(senderHeaders.keys()));
        }
        senderHeaders.tag().ifPresent(tag -> properties.put(PropertyNames.TAGS, tag));
        senderHeaders.orderingGroup().ifPresent(group -> properties.put(PropertyNames.SHARDING_KEY, group));
        senderHeaders.lane().ifPresent(lane -> properties.put(PropertyNames.LANE, lane));
        if (senderHeaders.priority() > 0) {
            properties.put(PropertyNames.PRIORITY, Integer.toString(senderHeaders.priority()));
        }
        message.reserved().forEach((name, value) -> {
            if (BinaryProperties.NAMES.contains(name)) {
                properties.put(name, value);
            }
        });
        return new MessageDetails(
                message.partition().topic(),
                message.partition().id(),
                message.offset(),
                "",
                message.sentAt().toEpochMilli(),
                message.storedAt().toEpochMilli(),
                message.attempt() - 1,
                properties,
                message.body());
    }

    static Message toMessage(CliMessage outgoing) {
        Message message = Message.to(outgoing.topic()).body(outgoing.body());
        for (Map.Entry<String, String> each : outgoing.properties().entrySet()) {
            String value = each.getValue();
            message = switch (each.getKey()) {
                case PropertyNames.KEYS -> message.keys(MessageKeys.split(value));
                case PropertyNames.TAGS -> message.tag(value);
                case PropertyNames.UNIQUE_KEY -> message.id(value);
                case PropertyNames.SHARDING_KEY -> message.orderingGroup(value);
                case PropertyNames.LANE -> message.lane(value);
                case PropertyNames.PRIORITY -> message.priority(Integer.parseInt(value));
                case PropertyNames.DELAY_LEVEL -> message.delay(RetryDelayLevels.delay(Integer.parseInt(value)));
                case PropertyNames.TIMER_DELIVER_MS -> message.deliverAt(Instant.ofEpochMilli(Long.parseLong(value)));
                default ->
                    BinaryProperties.NAMES.contains(each.getKey()) ? message : message.property(each.getKey(), value);
            };
        }
        return BinaryProperties.restore(message, outgoing.properties());
    }
}
