package io.ternmq.cli.database;

import io.ternmq.Message;
import io.ternmq.cli.client.CliMessage;
import io.ternmq.cli.client.MessageDetails;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.shard.delay.DelayLevels;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts between the engines' messages and the command line's RocketMQ-style messages. */
final class CliMessageConverter {

    private CliMessageConverter() {}

    static MessageDetails toDetails(StoredMessage message) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        StoredMessage.SenderHeaders senderHeaders = message.headers();
        properties.put(PropertyNames.UNIQUE_KEY, message.id());
        if (!senderHeaders.keys().isEmpty()) {
            properties.put(PropertyNames.KEYS, String.join(" ", senderHeaders.keys()));
        }
        senderHeaders.tag().ifPresent(tag -> properties.put(PropertyNames.TAGS, tag));
        senderHeaders.orderingGroup().ifPresent(group -> properties.put(PropertyNames.SHARDING_KEY, group));
        senderHeaders.lane().ifPresent(lane -> properties.put(PropertyNames.LANE, lane));
        return new MessageDetails(
                message.partition().topic(),
                message.partition().id(),
                message.offset(),
                "",
                message.sentAt().toEpochMilli(),
                message.storedAt().toEpochMilli(),
                message.attempt() - 1,
                properties,
                message.body(),
                new MessageDetails.Raw(0, 0, message.body()));
    }

    static Message toMessage(CliMessage outgoing) {
        Message message = Message.to(outgoing.topic()).body(outgoing.body());
        for (Map.Entry<String, String> each : outgoing.properties().entrySet()) {
            String value = each.getValue();
            message = switch (each.getKey()) {
                case PropertyNames.KEYS -> message.keys(List.of(value.split(" ", -1)));
                case PropertyNames.TAGS -> message.tag(value);
                case PropertyNames.DELAY_LEVEL -> message.delay(DelayLevels.delay(Integer.parseInt(value)));
                case PropertyNames.TIMER_DELIVER_MS -> message.deliverAt(Instant.ofEpochMilli(Long.parseLong(value)));
                default -> message.property(each.getKey(), value);
            };
        }
        return message;
    }

    /** Returns a dead letter as a new message, without its retry state. */
    static Message toRedriveMessage(StoredMessage dead, String topic) {
        StoredMessage.SenderHeaders senderHeaders = dead.headers();
        Message message =
                Message.to(topic).body(dead.body()).keys(senderHeaders.keys()).priority(senderHeaders.priority());
        for (Map.Entry<String, String> each : dead.properties().entrySet()) {
            message = message.property(each.getKey(), each.getValue());
        }
        if (senderHeaders.tag().isPresent()) {
            message = message.tag(senderHeaders.tag().get());
        }
        if (senderHeaders.orderingGroup().isPresent()) {
            message = message.orderingGroup(senderHeaders.orderingGroup().get());
        }
        return senderHeaders.lane().isPresent()
                ? message.lane(senderHeaders.lane().get())
                : message;
    }
}
