package io.ternmq.protocol.filter;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The UTF-8 values of the properties that a filter references, for one message at a time. Reusable; not thread-safe.
 */
abstract class PropertyValues {
    private static final int MISSING = -1;
    private static final int DECIMAL_CHARS_MAX = 64;
    private static final byte[] TRUE = "true".getBytes(StandardCharsets.US_ASCII);

    private final String[] names;
    private final int[] begins;
    private final int[] lengths;
    private long integerValue;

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

    /**
     * Parses an optionally signed integer into {@link #integerValue}.
     *
     * @return false if the value is malformed or overflows
     */
    boolean parseInteger(int slot) {
        int index = begins[slot];
        int end = index + lengths[slot];
        byte sign = byteAt(index);
        if (sign == '-' || sign == '+') {
            index++;
        }
        long negative = 0; // accumulate negatively, so that Long.MIN_VALUE fits
        boolean valid = index < end;
        while (valid && index < end) {
            int digit = byteAt(index++) - '0';
            valid = digit >= 0 && digit <= 9 && negative >= (Long.MIN_VALUE + digit) / 10;
            negative = negative * 10 - digit;
        }
        integerValue = sign == '-' ? negative : -negative;
        return valid && (sign == '-' || negative != Long.MIN_VALUE);
    }

    long integerValue() {
        return integerValue;
    }

    /** Parses the property as a number, or returns NaN. */
    double decimal(int slot) {
        if (lengths[slot] > DECIMAL_CHARS_MAX) {
            return Double.NaN;
        }
        for (int i = 0; i < lengths[slot]; i++) {
            int c = byteAt(begins[slot] + i);
            boolean valid = (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '+' || c == 'e' || c == 'E';
            if (!valid) {
                return Double.NaN;
            }
        }
        try {
            return Double.parseDouble(text(slot));
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
