package io.ternmq;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A message delivered to a consumer. Immutable. */
public interface ReceivedMessage {

    /**
     * Returns the original topic, also for retries and dead letters.
     *
     * @return the topic name
     */
    String topic();

    /**
     * Returns the message id, which stays the same across retries.
     *
     * @return the id from the send receipt
     */
    String id();

    /**
     * Returns the body.
     *
     * @return the bytes, which the caller may modify
     */
    byte[] body();

    /**
     * Returns whether the body, which is then empty, stands for null.
     *
     * @return true if it was sent with {@link Message#nullBody}, or as a null value by a Kafka producer
     */
    default boolean isBodyNull() {
        return false;
    }

    /**
     * Returns the body decoded as UTF-8.
     *
     * @return the text
     */
    String text();

    /**
     * Deserialises the body with the first {@link BodyConverter} that supports the type.
     *
     * @param type the target class
     * @param <T> the target type
     * @return the object
     * @throws BodyConversionException if conversion fails or no converter supports the type
     */
    <T> T as(Class<T> type);

    /**
     * Deserialises the body to a generic type, such as a list of orders, with the first {@link BodyConverter} that
     * supports its raw class.
     *
     * @param type the target type
     * @return the object
     * @throws BodyConversionException if conversion fails or no converter supports the type
     */
    default Object asType(Type type) {
        if (type instanceof Class<?> simple) {
            return as(simple);
        }
        throw new BodyConversionException(type.getTypeName() + " (expected: a class without parameters)");
    }

    /**
     * Returns the keys.
     *
     * @return the keys, possibly empty
     */
    List<String> keys();

    /**
     * Returns the first key.
     *
     * @return the key, or empty
     */
    Optional<String> key();

    /**
     * Returns the key as bytes.
     *
     * @return a copy of the binary key, or else the first key in UTF-8, or empty
     */
    default Optional<byte[]> binaryKey() {
        return key().map(key -> key.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns the headers, which include the properties.
     *
     * @return an unmodifiable list, in the order of sending; names may repeat
     */
    default List<MessageHeader> headers() {
        return properties().entrySet().stream()
                .map(each -> MessageHeader.ofText(each.getKey(), each.getValue()))
                .toList();
    }

    /**
     * Returns the tag.
     *
     * @return the tag, or empty
     */
    Optional<String> tag();

    /**
     * Returns the user properties: the last header of each name that is not reserved, if its value is non-empty text.
     *
     * @return the properties by name
     */
    Map<String, String> properties();

    /**
     * Returns one user property.
     *
     * @param name the property name
     * @return the value, or empty
     */
    Optional<String> property(String name);

    /**
     * Returns the ordering group.
     *
     * @return the ordering group, or empty
     */
    Optional<String> orderingGroup();

    /**
     * Returns the canary lane to which the message was sent.
     *
     * @return the lane, or empty
     */
    Optional<String> lane();

    /**
     * Returns the priority.
     *
     * @return 0 or more
     */
    int priority();

    /**
     * Returns when the message {@linkplain Message#expireAt(Instant) expires}.
     *
     * @return the time, to the millisecond; empty if the message does not expire
     */
    default Optional<Instant> expiresAt() {
        return Optional.empty();
    }

    /**
     * Returns the number of this delivery attempt within the group.
     *
     * @return 1 for the first delivery
     */
    int attempt();

    /**
     * Returns the partition that stores the message.
     *
     * @return the partition
     */
    Partition partition();

    /**
     * Returns the message's offset in its partition.
     *
     * @return 0 or more
     */
    long offset();

    /**
     * Returns when the message was sent.
     *
     * @return the time by the producer's clock
     */
    Instant sentAt();

    /**
     * Returns when the message was stored or, if it was delayed, when it became due.
     *
     * @return the time
     */
    Instant storedAt();
}
