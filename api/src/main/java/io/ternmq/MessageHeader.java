package io.ternmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A header of a message, as in Kafka: a name, and a value of any bytes or null. Immutable, and compared by content. */
public final class MessageHeader {
    private final String name;
    private final byte @Nullable [] value;

    private MessageHeader(String name, byte @Nullable [] value) {
        this.name = Objects.requireNonNull(name, "name");
        this.value = value;
    }

    /**
     * Creates a header.
     *
     * @param name any name
     * @param value the bytes, which are copied; null differs from empty
     * @return the header
     */
    public static MessageHeader of(String name, byte @Nullable [] value) {
        return new MessageHeader(name, value == null ? null : value.clone());
    }

    /**
     * Creates a header whose value is text.
     *
     * @param name any name
     * @param text the value, which is sent as UTF-8
     * @return the header
     */
    public static MessageHeader ofText(String name, String text) {
        return new MessageHeader(name, text.getBytes(UTF_8));
    }

    /**
     * Returns the name.
     *
     * @return the name, which other headers of the message may have too
     */
    public String name() {
        return name;
    }

    /**
     * Returns the value.
     *
     * @return a copy of the bytes, or empty for a null value
     */
    public Optional<byte[]> value() {
        return Optional.ofNullable(value).map(byte[]::clone);
    }

    /**
     * Returns the value as text.
     *
     * @return the text, or empty if the value is null or not valid UTF-8
     */
    public Optional<String> text() {
        return Optional.ofNullable(value).flatMap(MessageHeader::decode);
    }

    static Optional<String> decode(byte[] bytes) {
        return Optional.of(new String(bytes, UTF_8)).filter(text -> Arrays.equals(text.getBytes(UTF_8), bytes));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MessageHeader header && name.equals(header.name) && Arrays.equals(value, header.value);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Arrays.hashCode(value);
    }

    @Override
    public String toString() {
        if (value == null) {
            return name;
        }
        Optional<String> printable = text().filter(text -> text.chars().noneMatch(Character::isISOControl));
        return name + "="
                + (printable.isPresent()
                        ? printable.get()
                        : "0x" + HexFormat.of().formatHex(value));
    }
}
