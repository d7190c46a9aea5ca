package io.ternmq.client.message;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/** Caches a string that usually repeats between messages, to avoid allocating it again. Not thread-safe. */
final class RepeatedText {

    private String text = "";
    private byte[] encoded = new byte[0];
    private byte[] candidate = new byte[0];

    String read(DirectBuffer buffer, int index, int length) {
        if (candidate.length != length) {
            candidate = new byte[length];
        }
        buffer.getBytes(index, candidate);
        if (!Arrays.equals(candidate, encoded)) {
            encoded = candidate.clone();
            text = new String(encoded, StandardCharsets.UTF_8);
        }
        return text;
    }
}
