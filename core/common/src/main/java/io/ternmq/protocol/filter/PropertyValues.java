package io.ternmq.protocol.filter;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The UTF-8 values of the properties that a filter references, for one message at a time. Reusable; not thread-safe.
 */
abstract class PropertyValues {
    private static final int MISSING = -1;

    /** Parsing takes quadratic time. The largest double has 309 digits. */
    private static final int NUMBER_CHARS_MAX = 400;

    /** So many digits always fit into a long. */
    private static final int SHORT_NUMBER_CHARS_MAX = 18;

    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);

    private final String[] names;
    private final int[] begins;
    private final int[] lengths;

    /** @param names distinct ASCII property names, by slot */
    PropertyValues(List<String> names) {
        this.names = names.toArray(String[]::new);
        this.begins = new int[this.names.length];
        this.lengths = new int[this.names.length];
    }

    /** Returns the byte at an index within a range passed to {@link #found}. */
    abstract byte byteAt(int index);

    final void clear() {
        Arrays.fill(begins, MISSING);
    }

    final String[] names() {
        return names;
    }

    /**
     * Records the location of a property's value; {@code slot} is the property's index. If a property occurs twice in a
     * message, the last value wins.
     */
    final void found(int slot, int begin, int length) {
        begins[slot] = begin;
        lengths[slot] = length;
    }

    boolean isMissing(int slot) {
        return begins[slot] == MISSING;
    }

    String text(int slot) {
        byte[] bytes = new byte[lengths[slot]];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = byteAt(begins[slot] + i);
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    boolean isText(int slot, byte[] text) {
        if (lengths[slot] != text.length) {
            return false;
        }
        for (int i = 0; i < text.length; i++) {
            if (byteAt(begins[slot] + i) != text[i]) {
                return false;
            }
        }
        return true;
    }

    boolean areEqual(int slot, int otherSlot) {
        if (lengths[slot] != lengths[otherSlot]) {
            return false;
        }
        for (int i = 0; i < lengths[slot]; i++) {
            if (byteAt(begins[slot] + i) != byteAt(begins[otherSlot] + i)) {
                return false;
            }
        }
        return true;
    }

    boolean isTrueWord(int slot) {
        if (lengths[slot] != TRUE.length) {
            return false;
        }
        for (int i = 0; i < TRUE.length; i++) {
            if ((byteAt(begins[slot] + i) | 0x20) != TRUE[i]) {
                return false;
            }
        }
        return true;
    }

    boolean has(int slot, TextTest.Place place, TextSearch search) {
        int begin = begins[slot];
        int length = lengths[slot];
        return switch (place) {
            case ANYWHERE -> search.isIn(this, begin, length);
            case BEGIN -> search.isAtBegin(this, begin, length);
            case END -> search.isAtEnd(this, begin, length);
        };
    }

    /** Returns the property's exact value, or null if it is not a number. */
    @Nullable
    BigDecimal number(int slot) {
        int length = lengths[slot];
        if (length > NUMBER_CHARS_MAX) {
            return null;
        }
        long digits = 0;
        boolean isPlain = length > 0 && length <= SHORT_NUMBER_CHARS_MAX;
        for (int i = 0; i < length; i++) {
            int c = byteAt(begins[slot] + i);
            if (c >= '0' && c <= '9') {
                digits = digits * 10 + (c - '0');
            } else if (c == '.' || c == '-' || c == '+' || c == 'e' || c == 'E') {
                isPlain = false;
            } else {
                return null;
            }
        }
        try {
            return isPlain ? BigDecimal.valueOf(digits) : new BigDecimal(text(slot));
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
