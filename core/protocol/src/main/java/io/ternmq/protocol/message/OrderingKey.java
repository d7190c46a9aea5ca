package io.ternmq.protocol.message;

import io.ternmq.admin.MessageKeys;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Finds the key within which ordered consumers keep a message's order. It is empty if the message has none. */
public final class OrderingKey {
    private OrderingKey() {}

    public static String of(MessageRecord record) {
        return of(record.sysFlag(), record.buffer(), record.propertiesIndex(), record.propertiesLength());
    }

    public static String of(int sysFlag, DirectBuffer properties, int index, int length) {
        if ((sysFlag & SysFlag.ORDERED_BY_KEY) == 0) {
            return Objects.requireNonNullElse(
                    MessageProperties.find(properties, index, length, PropertyNames.SHARDING_KEY), "");
        }
        String text = MessageProperties.find(properties, index, length, PropertyNames.KEYS);
        return text != null
                ? MessageKeys.unescape(text)
                : Objects.requireNonNullElse(
                        MessageProperties.find(properties, index, length, PropertyNames.BINARY_KEY), "");
    }
}
