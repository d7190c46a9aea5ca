package io.ternmq.client.message;

import org.agrona.DirectBuffer;

/** Caches a string that usually repeats between messages, to avoid allocating it again. Not thread-safe. */
final class RepeatedText {

    private String text = "";

    String read(DirectBuffer buffer, int index, int length) {
        if (!matches(buffer, index, length)) {
            text = buffer.getStringWithoutLengthUtf8(index, length);
        }
        return text;
    }

    /** Compares bytes with chars, so non-ASCII text never matches. */
    private boolean matches(DirectBuffer buffer, int index, int length) {
        if (length != text.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (buffer.getByte(index + i) != text.charAt(i)) {
                return false;
            }
        }
        return true;
    }
}
