package io.ternmq.protocol.message;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Iterates over encoded properties in place: {@code while (scanner.next()) …}. Entries without a name, value or
 * separator are skipped, as in RocketMQ clients. Reusable; not thread-safe.
 */
public final class PropertyScanner {
    private DirectBuffer buffer = new UnsafeBuffer(0, 0);
    private int next;
    private int end;
    private int nameIndex;
    private int valueIndex;
    private int valueEnd;

    public PropertyScanner wrap(DirectBuffer buffer, int index, int length) {
        buffer.boundsCheck(index, length);
        this.buffer = buffer;
        this.next = index;
        this.end = index + length;
        return this;
    }

    /** Advances to the next property; returns false if there is none. */
    public boolean next() {
        while (next < end) {
            int entryIndex = next;
            int entryEnd = indexOf(buffer, MessageProperties.ENTRY_SEPARATOR, entryIndex, end);
            next = entryEnd + 1;
            int separatorIndex = indexOf(buffer, MessageProperties.NAME_SEPARATOR, entryIndex, entryEnd);
            if (separatorIndex > entryIndex && separatorIndex < entryEnd - 1) {
                nameIndex = entryIndex;
                valueIndex = separatorIndex + 1;
                valueEnd = entryEnd;
                return true;
            }
        }
        return false;
    }

    public boolean nameIs(String asciiName) {
        if (nameLength() != asciiName.length()) {
            return false;
        }
        for (int i = 0; i < asciiName.length(); i++) {
            if (buffer.getByte(nameIndex + i) != asciiName.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    public int nameLength() {
        return valueIndex - 1 - nameIndex;
    }

    public int valueIndex() {
        return valueIndex;
    }

    /** Returns the value's length in bytes, which is never 0. */
    public int valueLength() {
        return valueEnd - valueIndex;
    }

    public String name() {
        return Utf8.decode(buffer, nameIndex, nameLength());
    }

    public String value() {
        return Utf8.decode(buffer, valueIndex, valueLength());
    }

    /** Returns the index of the first such byte, or {@code to} if there is none. */
    static int indexOf(DirectBuffer buffer, byte wanted, int from, int to) {
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            long found = EightBytes.equalTo(EightBytes.at(buffer, i), wanted);
            if (found != 0) {
                return i + EightBytes.first(found);
            }
        }
        while (i < to && buffer.getByte(i) != wanted) {
            i++;
        }
        return i;
    }

    /** Returns whether the current property holds a key that is not text. */
    public boolean isBinaryKey() {
        return nameIs(PropertyNames.BINARY_KEY);
    }

    /** Returns whether the property holds the headers of {@link BinaryFields}. */
    public boolean isBinaryHeaders() {
        return nameIs(PropertyNames.BINARY_HEADERS);
    }
}
