package io.ternmq.jdbc.outbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.admin.NameEscaping;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.message.MessageRow;
import io.ternmq.jdbc.message.PropertiesJson;
import io.ternmq.jdbc.send.KeyBarrier;
import io.ternmq.jdbc.send.WaitingKeys;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.runtime.message.EpochMillis;
import io.ternmq.runtime.message.OutgoingProperties;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The messages of an outbox. An envelope has the id, body and delay of its message. The other fields are in one
 * property, so that the database queue does not act on them. Its ordering key is the target topic and the routing key.
 */
public final class OutboxEnvelopes {

    private static final String TOPIC = "outbox.topic";
    private static final String FIELDS = "outbox.fields";
    private static final String RECALL = "outbox.recall";
    private static final String JOB = "outbox.job";

    /** The recall handle that stored keyed jobs have. No server accepts it. */
    private static final String NO_HANDLE = "(a keyed job, which needs TernMQ 0.4)";

    private OutboxEnvelopes() {}

    /** @throws InvalidRequestException if no server would accept the topic's name or a property */
    public static Message wrap(String outbox, OutgoingMessage outgoing) {
        Message message = outgoing.message();
        Map<String, String> fields = new LinkedHashMap<>();
        OutgoingProperties.forEachProperty(message, fields::put);
        fields.putAll(outgoing.reserved());
        JobRequest job = outgoing.job();
        if (job != null) { // it waits in the target, which has its key
            message.delay()
                    .ifPresent(delay ->
                            fields.put(PropertyNames.TIMER_DELAY_MS, Long.toString(Math.max(1, delay.toMillis()))));
            message.deliverAt()
                    .ifPresent(time -> fields.put(PropertyNames.TIMER_DELIVER_MS, Long.toString(EpochMillis.ms(time))));
            return EnvelopeFormat.KEYED_JOB
                    .addTo(to(outbox, message.topic(), job.key()))
                    .id(outgoing.id())
                    .withProperties(Map.of(FIELDS, PropertiesJson.write(fields), JOB, job.format(), RECALL, NO_HANDLE))
                    .body(outgoing.body());
        }
        Message envelope = to(outbox, message.topic(), message.routingKey())
                .id(outgoing.id())
                .property(FIELDS, PropertiesJson.write(fields))
                .body(outgoing.body());
        return message.delay()
                .map(envelope::delay)
                .or(() -> message.deliverAt().map(envelope::deliverAt))
                .orElse(envelope);
    }

    /** Returns the envelope that cancels a delayed message which waits in the target. */
    public static Message wrapRecall(String outbox, String topic, String handle) {
        return to(outbox, topic, handle).property(RECALL, handle);
    }

    private static Message to(String outbox, String topic, String key) {
        String stored = NameEscaping.escape(topic);
        try {
            Names.checkTopic(stored);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException(String.valueOf(e.getMessage()), e);
        }
        return Message.to(outbox).orderingGroup(orderingKey(topic, key)).property(TOPIC, topic);
    }

    private static String orderingKey(String topic, String key) {
        return NameEscaping.escape(topic) + ':' + key.hashCode();
    }

    /** Returns the keys of the envelopes that these messages must not overtake. */
    public static List<KeyBarrier.Key> keysBefore(List<OutgoingMessage> messages) {
        List<KeyBarrier.Key> keys = new ArrayList<>();
        for (OutgoingMessage each : messages) {
            JobRequest job = each.job();
            String key = job != null ? job.key() : each.message().routingKey();
            if (!key.isEmpty()) {
                String props = PropertiesJson.write(Map.of(
                        PropertyNames.SHARDING_KEY, orderingKey(each.message().topic(), key)));
                keys.add(new KeyBarrier.Key("", WaitingKeys.keyIn(props)));
            }
        }
        return keys;
    }

    /** Empty for a message that something other than an outbox has sent to the outbox's topic. */
    static Optional<String> topic(MessageRow envelope) {
        return Optional.ofNullable(envelope.all().get(TOPIC));
    }

    /** Returns the text that only the stored properties of envelopes for this topic contain. */
    static String topicField(String topic) {
        String object = PropertiesJson.write(Map.of(TOPIC, topic));
        return object.substring(1, object.length() - 1);
    }

    static Optional<String> recallHandle(MessageRow envelope) {
        return Optional.ofNullable(envelope.all().get(RECALL)).filter(handle -> !handle.equals(NO_HANDLE));
    }

    /** Returns the message in an envelope that the database queue has listed. */
    static StoredMessage content(ReceivedMessage envelope, byte[] body) {
        Map<String, String> fields =
                PropertiesJson.read(envelope.property(FIELDS).orElse("{}"));
        return new StoredMessage(
                new Partition(envelope.property(TOPIC).orElse(envelope.topic()), "", -1),
                -1,
                envelope.id(),
                body,
                StoredMessage.SenderHeaders.of(fields),
                Collections.unmodifiableMap(ofUser(fields)),
                1,
                envelope.sentAt(),
                envelope.storedAt(),
                new StoredFields.Plain(fields, 0));
    }

    /** Returns the message as the application has sent it, with the time of that send. */
    static OutgoingMessage unwrap(MessageRow envelope) {
        Map<String, String> fields = PropertiesJson.read(envelope.all().getOrDefault(FIELDS, "{}"));
        var original = new OutgoingMessage.Original(envelope.sentMs(), 0);
        String job = envelope.all().get(JOB);
        Message message = message(envelope, fields);
        return new OutgoingMessage(
                envelope.id(),
                job == null ? message : withDelay(message, fields),
                envelope.body(),
                OutgoingMessage.expiryIn(fields),
                0,
                original,
                job == null ? SendOptions.NONE : SendOptions.of(JobRequest.parse(job)));
    }

    private static Message withDelay(Message job, Map<String, String> fields) {
        String delayMs = fields.get(PropertyNames.TIMER_DELAY_MS);
        String timeMs = fields.get(PropertyNames.TIMER_DELIVER_MS);
        if (delayMs != null) {
            return job.delay(Duration.ofMillis(Long.parseLong(delayMs)));
        }
        return timeMs == null ? job : job.deliverAt(Instant.ofEpochMilli(Long.parseLong(timeMs)));
    }

    private static Map<String, String> ofUser(Map<String, String> fields) {
        Map<String, String> ofUser = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (!ReservedProperties.contains(name)) {
                ofUser.put(name, value);
            }
        });
        return ofUser;
    }

    private static Message message(MessageRow envelope, Map<String, String> fields) {
        String topic = topic(envelope)
                .orElseThrow(() -> new InvalidRequestException(TOPIC + ": none (expected: a message of an outbox)"));

        var headers = StoredMessage.SenderHeaders.of(fields);
        Map<String, String> ofUser = ofUser(fields);
        Message message =
                Message.to(topic).id(envelope.id()).body(envelope.body()).priority(headers.priority());
        message = ofUser.isEmpty() ? message : message.withProperties(ofUser);
        // Binary values such as the integer 1 are stored as text, which the methods for text reject.
        message = headers.keys().size() == 1
                        && BinaryProperties.hasSeparator(headers.keys().get(0))
                ? message.binaryKey(headers.keys().get(0).getBytes(UTF_8))
                : message.keys(headers.keys());
        if (!ofUser.isEmpty() && ofUser.values().stream().anyMatch(BinaryProperties::hasSeparator)) {
            message = message.headers(message.headers());
        }
        message = headers.tag().map(message::tag).orElse(message);
        message = headers.orderingGroup().map(message::orderingGroup).orElse(message);
        return BinaryProperties.restore(headers.lane().map(message::lane).orElse(message), fields);
    }
}
