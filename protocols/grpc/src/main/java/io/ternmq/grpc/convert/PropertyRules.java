package io.ternmq.grpc.convert;

import apache.rocketmq.v2.Code;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.grpc.call.CallRejectedException;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.message.ReservedProperties;
import java.util.Map;

/**
 * Validates message properties, with the limits of RocketMQ's proxy, and separates user properties from system ones.
 */
public final class PropertyRules {
    public static final int COUNT_MAX = 128;
    /** Maximum total size of the user properties, tag and keys. */
    public static final int BYTES_MAX = 16 * 1024;
    /** Exclusive upper bound of a message group's size. */
    public static final int GROUP_BYTES_MAX = 64;

    private PropertyRules() {}

    /**
     * Returns whether the name is that of a user property. The property that selects the canary lane counts as a user
     * property, because gRPC clients have no other way to set it.
     */
    public static boolean isUserProperty(String name) {
        return name.equals(PropertyNames.LANE) || !ReservedProperties.contains(name);
    }

    /**
     * Returns whether consumers see this among the user properties. As in RocketMQ, that includes the sharding key and
     * transaction id.
     */
    static boolean isVisibleToConsumer(String name) {
        return isUserProperty(name) || isReceiveOnly(name);
    }

    /**
     * Returns whether the property only describes a received message. It is ignored on send, so applications can
     * forward all properties.
     */
    static boolean isReceiveOnly(String name) {
        return name.equals(PropertyNames.SHARDING_KEY) || name.equals(PropertyNames.TRANSACTION_ID);
    }

    /** Validates user properties and returns their total size in bytes. */
    static int checkUserProperties(Map<String, String> properties) {
        if (properties.size() > COUNT_MAX) {
            throw new CallRejectedException(
                    Code.MESSAGE_PROPERTIES_TOO_LARGE, "too many user properties, max is " + COUNT_MAX);
        }
        int bytes = 0;
        for (Map.Entry<String, String> property : properties.entrySet()) {
            checkUserProperties(property.getKey(), property.getValue());
            bytes += bytes(property.getKey()) + bytes(property.getValue());
        }
        return bytes;
    }

    private static void checkUserProperties(String name, String value) {
        if (!isVisibleToConsumer(name)) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "property is used by system: " + name);
        }
        if (name.isEmpty() || hasControlCharacter(name)) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the key of property cannot contain control character");
        }
        if (hasControlCharacter(value)) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_PROPERTY_KEY, "the value of property cannot contain control character");
        }
    }

    static void checkTag(String tag) {
        if (tag.isEmpty()) {
            return;
        }
        if (tag.isBlank()) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_TAG, "tag cannot be the char sequence of whitespace");
        }
        if (tag.contains("|")) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_TAG, "tag cannot contain '|'");
        }
        if (hasControlCharacter(tag)) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_TAG, "tag cannot contain control character");
        }
    }

    static void checkKey(String key) {
        if (!key.isEmpty() && key.isBlank()) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_KEY, "key cannot be the char sequence of whitespace");
        }
        if (hasControlCharacter(key)) {
            throw new CallRejectedException(Code.ILLEGAL_MESSAGE_KEY, "key cannot contain control character");
        }
    }

    static void checkGroup(String group) {
        if (group.isBlank()) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_GROUP, "message group cannot be the char sequence of whitespace");
        }
        if (bytes(group) >= GROUP_BYTES_MAX) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_GROUP, "message group exceed the max size " + GROUP_BYTES_MAX);
        }
        if (hasControlCharacter(group)) {
            throw new CallRejectedException(
                    Code.ILLEGAL_MESSAGE_GROUP, "message group cannot contain control character");
        }
    }

    static int bytes(String text) {
        return ByteBufUtil.utf8Bytes(text);
    }

    static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }
}
