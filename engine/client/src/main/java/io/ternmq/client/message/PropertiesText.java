package io.ternmq.client.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.admin.MessageKeys;
import io.ternmq.engine.BinaryProperties;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import io.ternmq.runtime.message.EpochMillis;

/**
 * Encodes the properties of an outgoing message in the format of {@link io.ternmq.protocol.message.MessageProperties}.
 */
public final class PropertiesText {

    private static final char NAME_END = 1;
    private static final char VALUE_END = 2;
    private static final byte[] ID_NAME = (PropertyNames.UNIQUE_KEY + NAME_END).getBytes(UTF_8);
    private static final int INITIAL_CAPACITY = 256;
    private static final int BYTES_MAX = MessageRecordLayout.BODY_BYTES_MAX;

    private final StringBuilder text = new StringBuilder(INITIAL_CAPACITY);

    public PropertiesText() {}

    /**
     * Returns the message's system and user properties as UTF-8.
     *
     * @throws InvalidRequestException if a property is invalid, or if they are too long
     */
    public static byte[] encode(OutgoingMessage outgoing) {
        if (!hasOnlyId(outgoing)) {
            return new PropertiesText().add(outgoing).toBytes();
        }
        byte[] id = outgoing.id().getBytes(UTF_8);
        byte[] bytes = new byte[ID_NAME.length + id.length + 1];
        System.arraycopy(ID_NAME, 0, bytes, 0, ID_NAME.length);
        System.arraycopy(id, 0, bytes, ID_NAME.length, id.length);
        bytes[bytes.length - 1] = VALUE_END;
        return bytes;
    }

    private static boolean hasOnlyId(OutgoingMessage outgoing) {
        Message message = outgoing.message();
        String id = outgoing.id();
        return message.keys().isEmpty()
                && message.properties().isEmpty()
                && !message.hasBinaryFields()
                && message.tag().isEmpty()
                && message.orderingGroup().isEmpty()
                && message.lane().isEmpty()
                && message.priority() == 0
                && !message.isDelayed()
                && outgoing.reserved().isEmpty()
                && !id.isEmpty()
                && id.length() <= Message.ID_CHARS_MAX
                && id.indexOf(VALUE_END) < 0;
    }

    /**
     * Adds the message's system and user properties.
     *
     * @throws InvalidRequestException if a property is invalid
     */
    public PropertiesText add(OutgoingMessage outgoing) {
        Message message = outgoing.message();
        put(PropertyNames.UNIQUE_KEY, outgoing.id());
        if (!message.keys().isEmpty()) {
            put(PropertyNames.KEYS, MessageKeys.join(message.keys()));
        }
        message.tag().ifPresent(tag -> put(PropertyNames.TAGS, tag));
        message.orderingGroup().ifPresent(group -> put(PropertyNames.SHARDING_KEY, group));
        message.lane().ifPresent(lane -> put(PropertyNames.LANE, lane));
        if (message.priority() > 0) {
            put(PropertyNames.PRIORITY, Integer.toString(message.priority()));
        }
        message.delay().ifPresent(delay -> put(PropertyNames.TIMER_DELAY_MS, Long.toString(delay.toMillis())));
        message.deliverAt().ifPresent(time -> put(PropertyNames.TIMER_DELIVER_MS, Long.toString(EpochMillis.ms(time))));
        if (message.hasBinaryFields()) {
            BinaryProperties.of(message).forEach(this::put);
        } else {
            message.properties().forEach(this::putUserProperty);
        }
        if (!outgoing.reserved().isEmpty()) {
            outgoing.reserved().forEach(this::put);
        }
        return this;
    }

    private void putUserProperty(String name, String value) {
        if (ReservedProperties.contains(name)) {
            throw new InvalidRequestException("property: '" + name + "' (expected: a name that is not reserved)");
        }
        if (name.indexOf(NAME_END) >= 0) {
            throw new InvalidRequestException("property: '" + name + "' (expected: a name without separators)");
        }
        put(name, value);
    }

    /**
     * Adds a property.
     *
     * @throws InvalidRequestException if the value is empty, or if the name or the value contains the character that
     *     separates properties
     */
    public PropertiesText put(String name, String value) {
        if (value.isEmpty() || value.indexOf(VALUE_END) >= 0 || name.indexOf(VALUE_END) >= 0) {
            throw new InvalidRequestException(
                    "property " + name + ": '" + value + "' (expected: not empty, without separators)");
        }
        text.append(name).append(NAME_END).append(value).append(VALUE_END);
        return this;
    }

    /**
     * Returns the properties as UTF-8.
     *
     * @throws InvalidRequestException if they are too long
     */
    public byte[] toBytes() {
        byte[] bytes = text.toString().getBytes(UTF_8);
        if (bytes.length > BYTES_MAX) {
            throw new InvalidRequestException(
                    "properties: " + bytes.length + " bytes (expected: at most " + BYTES_MAX + ")");
        }
        return bytes;
    }
}
