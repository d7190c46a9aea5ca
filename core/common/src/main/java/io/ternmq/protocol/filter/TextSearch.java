package io.ternmq.protocol.filter;

import java.nio.charset.StandardCharsets;

/**
 * Knuth-Morris-Pratt substring search. It runs in linear time, which matters because clients control both the pattern
 * and the input. Immutable.
 */
final class TextSearch {
    private final byte[] text;
    private final int[] failureTable;

    TextSearch(String text) {
        this.text = text.getBytes(StandardCharsets.UTF_8);
        this.failureTable = fallbacks(this.text);
    }

    boolean isEmpty() {
        return text.length == 0;
    }

    boolean isAtBegin(PropertyValues values, int index, int length) {
        return length >= text.length && isAt(values, index);
    }

    boolean isAtEnd(PropertyValues values, int index, int length) {
        return length >= text.length && isAt(values, index + length - text.length);
    }

    /** Returns whether the bytes contain the text, which must not be empty. */
    boolean isIn(PropertyValues values, int index, int length) {
        int matched = 0;
        for (int i = index; i < index + length; i++) {
            byte next = values.byteAt(i);
            while (matched > 0 && text[matched] != next) {
                matched = failureTable[matched - 1];
            }
            if (text[matched] == next) {
                matched++;
            }
            if (matched == text.length) {
                return true;
            }
        }
        return false;
    }

    private boolean isAt(PropertyValues values, int index) {
        for (int i = 0; i < text.length; i++) {
            if (values.byteAt(index + i) != text[i]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Computes the KMP failure function: for each prefix, the length of its longest proper suffix that is also a
     * prefix.
     */
    private static int[] fallbacks(byte[] text) {
        int[] failureTable = new int[text.length];
        int matched = 0;
        for (int i = 1; i < text.length; i++) {
            while (matched > 0 && text[matched] != text[i]) {
                matched = failureTable[matched - 1];
            }
            if (text[matched] == text[i]) {
                matched++;
            }
            failureTable[i] = matched;
        }
        return failureTable;
    }
}
