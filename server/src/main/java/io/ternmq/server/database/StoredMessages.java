package io.ternmq.server.database;

import io.ternmq.Message;
import io.ternmq.broker.delay.DelayLevels;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.server.client.OutgoingMessage;
import io.ternmq.server.client.ReceivedMessage;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts between the engines' messages and the command line's RocketMQ-style messages. */
final class StoredMessages {

    private StoredMessages() {}

    static ReceivedMessage shown(StoredMessage message) {
        Map<String, String> properties = new LinkedHashMap<>(message.properties());
        StoredMessage.Marks marks = message.marks();
        properties.put(PropertyNames.UNIQUE_KEY, message.id());
        if (!marks.keys().isEmpty()) {
            properties.put(PropertyNames.KEYS, String.join(" ", marks.keys()));
        }
        marks.tag().ifPresent(tag -> properties.put(PropertyNames.TAGS, tag));
        marks.orderingGroup().ifPresent(group -> properties.put(PropertyNames.SHARDING_KEY, group));
        marks.lane().ifPresent(lane -> properties.put(PropertyNames.LANE, lane));
        return new ReceivedMessage(
                message.partition().topic(),
                message.partition().id(),
                message.offset(),
                "",
                message.sentAt().toEpochMilli(),
                message.storedAt().toEpochMilli(),
                message.attempt() - 1,
                properties,
                message.body(),
                new ReceivedMessage.Stored(0, 0, message.body()));
    }

    static Message draft(OutgoingMessage outgoing) {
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
    static Message again(StoredMessage dead, String topic) {
        StoredMessage.Marks marks = dead.marks();
        Message message = Message.to(topic).body(dead.body()).keys(marks.keys()).priority(marks.priority());
        for (Map.Entry<String, String> each : dead.properties().entrySet()) {
            message = message.property(each.getKey(), each.getValue());
        }
        if (marks.tag().isPresent()) {
            message = message.tag(marks.tag().get());
        }
        if (marks.orderingGroup().isPresent()) {
            message = message.orderingGroup(marks.orderingGroup().get());
        }
        return marks.lane().isPresent() ? message.lane(marks.lane().get()) : message;
    }
}
