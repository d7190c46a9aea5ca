package io.ternmq.protocol.remoting;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The ext fields of one header, stored as UTF-8 ranges of one array to avoid allocating per field. If a name occurs
 * twice, the later value wins, as in the clients' map.
 */
final class HeaderFields {
    private static final int INTS_PER_FIELD = 4;
    private static final int INITIAL_FIELD_COUNT = 16;

    private final byte[] text;
    private final int countMax;
    /** For each field: start and end of its name, then start and end of its value. */
    private int[] bounds = new int[INITIAL_FIELD_COUNT * INTS_PER_FIELD];

    private int count;

    HeaderFields(byte[] text, int countMax) {
        this.text = text;
        this.countMax = countMax;
    }

    void add(int nameBegin, int nameEnd, int valueBegin, int valueEnd) {
        if (count == countMax) {
            throw new MalformedFrameException("ext field count", "more than " + countMax, "at most " + countMax);
        }
        int at = count * INTS_PER_FIELD;
        if (at == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length);
        }
        bounds[at] = nameBegin;
        bounds[at + 1] = nameEnd;
        bounds[at + 2] = valueBegin;
        bounds[at + 3] = valueEnd;
        count++;
    }

    /** Returns a copy in which an existing field has another value. */
    HeaderFields with(int field, String value) {
        byte[] added = value.getBytes(StandardCharsets.UTF_8);
        HeaderFields copy = new HeaderFields(Arrays.copyOf(text, text.length + added.length), countMax);
        System.arraycopy(added, 0, copy.text, text.length, added.length);
        copy.count = count;
        copy.bounds = bounds.clone();
        copy.bounds[field * INTS_PER_FIELD + 2] = text.length;
        copy.bounds[field * INTS_PER_FIELD + 3] = copy.text.length;
        return copy;
    }

    int count() {
        return count;
    }

    byte[] text() {
        return text;
    }

    int nameBegin(int field) {
        return bounds[field * INTS_PER_FIELD];
    }

    int nameEnd(int field) {
        return bounds[field * INTS_PER_FIELD + 1];
    }

    int valueBegin(int field) {
        return bounds[field * INTS_PER_FIELD + 2];
    }

    int valueEnd(int field) {
        return bounds[field * INTS_PER_FIELD + 3];
    }

    /** Returns the field's index, or -1 if it is absent. */
    int find(String asciiName) {
        for (int field = count - 1; field >= 0; field--) {
            if (nameIs(field, asciiName)) {
                return field;
            }
        }
        return -1;
    }

    String name(int field) {
        return string(nameBegin(field), nameEnd(field));
    }

    String value(int field) {
        return string(valueBegin(field), valueEnd(field));
    }

    boolean nameIs(int field, String asciiName) {
        int begin = nameBegin(field);
        if (nameEnd(field) - begin != asciiName.length()) {
            return false;
        }
        for (int i = 0; i < asciiName.length(); i++) {
            if (text[begin + i] != asciiName.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    private String string(int begin, int end) {
        return new String(text, begin, end - begin, StandardCharsets.UTF_8);
    }
}
