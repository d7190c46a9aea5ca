package io.ternmq.bench.responder;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Scans a JSON header for fields without parsing it, which suffices for headers from the official Java client. From a
 * binary header, which TernMQ's client writes, it reads only the request code and the opaque value. Event loop only;
 * one instance is reused for all requests.
 */
final class RequestHeader {
    private static final byte[] CODE = key("\"code\":");
    private static final byte[] OPAQUE = key("\"opaque\":");
    private static final int HEADER_LENGTH_MASK = 0xFF_FFFF;
    private static final int HEADER_LENGTH_BITS = 24;

    /**
     * The position of the opaque value in a binary header. It follows the code (2 bytes), the language (1 byte) and
     * the version (2 bytes), and is 4 bytes long.
     */
    private static final int BINARY_OPAQUE = 5;

    private byte[] bytes = new byte[1_024];
    private int length;
    private boolean binary;

    /** Consumes the header, leaving the body in the frame. */
    void read(ByteBuf frame) {
        int word = frame.readInt();
        binary = word >>> HEADER_LENGTH_BITS != 0;
        length = word & HEADER_LENGTH_MASK;
        if (length > bytes.length) {
            bytes = new byte[length];
        }
        frame.readBytes(bytes, 0, length);
    }

    int code() {
        if (binary) {
            return ByteBuffer.wrap(bytes).getShort(0);
        }
        return (int) numberAt(indexAfter(CODE, 0));
    }

    /** Searches backwards, because the field is near the end, after the properties. */
    int opaque() {
        if (binary) {
            return ByteBuffer.wrap(bytes).getInt(BINARY_OPAQUE);
        }
        for (int i = length - OPAQUE.length; i >= 0; i--) {
            if (matches(OPAQUE, i)) {
                return (int) numberAt(i + OPAQUE.length);
            }
        }
        return 0;
    }

    /** Returns a numeric field; request fields are encoded as strings. */
    long number(String name) {
        return numberAt(indexAfter(key("\"" + name + "\":\""), 0));
    }

    /** Returns a string field without unescaping, up to the next quotation mark. */
    String text(String name) {
        int start = indexAfter(key("\"" + name + "\":\""), 0);
        int end = start;
        while (end < length && bytes[end] != '"') {
            end++;
        }
        return new String(bytes, start, end - start, StandardCharsets.UTF_8);
    }

    /** Returns the properties of a send, with the separators unescaped. */
    byte[] properties() {
        return text("i").replace("\\u0001", "\1").replace("\\u0002", "\2").getBytes(StandardCharsets.UTF_8);
    }

    static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Returns the queue id of a send. The caller passes the field's key as bytes, to avoid an allocation per message.
     */
    int queueOfSend(byte[] key) {
        return (int) numberAt(indexAfter(key, 0));
    }

    private int indexAfter(byte[] key, int from) {
        for (int i = from; i <= length - key.length; i++) {
            if (matches(key, i)) {
                return i + key.length;
            }
        }
        return length;
    }

    private boolean matches(byte[] key, int at) {
        for (int i = 0; i < key.length; i++) {
            if (bytes[at + i] != key[i]) {
                return false;
            }
        }
        return true;
    }

    private long numberAt(int at) {
        boolean negative = at < length && bytes[at] == '-';
        long number = 0;
        for (int i = negative ? at + 1 : at; i < length && bytes[i] >= '0' && bytes[i] <= '9'; i++) {
            number = number * 10 + (bytes[i] - '0');
        }
        return negative ? -number : number;
    }
}
