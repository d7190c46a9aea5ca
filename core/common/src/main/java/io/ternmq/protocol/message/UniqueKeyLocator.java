package io.ternmq.protocol.message;

import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Locates the unique key in encoded properties. It first tries the previous message's offset, because consecutive
 * messages usually have the same properties. If the property is repeated, any of its values may be found. Not
 * thread-safe.
 */
public final class UniqueKeyLocator {
    /** The property's name, which has exactly eight bytes. */
    private static final long NAME =
            EightBytes.at(new UnsafeBuffer(PropertyNames.UNIQUE_KEY.getBytes(StandardCharsets.US_ASCII)), 0);

    private static final int VALUE = Long.BYTES + 1;

    private final PropertyScanner scanner = new PropertyScanner();
    private int lastOffset;
    private int keyIndex;
    private int keyLength;

    /** Returns whether the properties have a unique key. */
    public boolean locate(DirectBuffer buffer, int index, int length) {
        int at = index + lastOffset;
        if (lastOffset + VALUE < length
                && EightBytes.at(buffer, at) == NAME
                && buffer.getByte(at + Long.BYTES) == MessageProperties.NAME_SEPARATOR
                && (at == index || buffer.getByte(at - 1) == MessageProperties.ENTRY_SEPARATOR)) {
            keyIndex = at + VALUE;
            keyLength = PropertyScanner.indexOf(buffer, MessageProperties.ENTRY_SEPARATOR, keyIndex, index + length)
                    - keyIndex;
            if (keyLength > 0) {
                return true;
            }
        }
        return scan(buffer, index, length);
    }

    private boolean scan(DirectBuffer buffer, int index, int length) {
        scanner.wrap(buffer, index, length);
        while (scanner.next()) {
            if (scanner.nameIs(PropertyNames.UNIQUE_KEY)) {
                keyIndex = scanner.valueIndex();
                keyLength = scanner.valueLength();
                lastOffset = keyIndex - VALUE - index;
                return true;
            }
        }
        return false;
    }

    /** Returns the located key's index in the buffer. */
    public int keyIndex() {
        return keyIndex;
    }

    public int keyLength() {
        return keyLength;
    }
}
