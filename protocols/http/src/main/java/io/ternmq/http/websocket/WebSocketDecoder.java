package io.ternmq.http.websocket;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * Decodes a client's WebSocket frames (RFC 6455, section 5) into a byte stream. Unlike Netty's decoder it does not
 * collect a frame, so a frame may have any size and costs no memory. Not thread-safe.
 */
final class WebSocketDecoder {
    static final int BINARY = 2;
    static final int CLOSE = 8;
    static final int PONG = 10;
    static final int FINAL = 0x80;
    static final int SHORT_LENGTH_MAX = 125;
    static final int NORMAL_CLOSURE = 1000;
    static final int PROTOCOL_ERROR = 1002;
    static final int UNSUPPORTED_DATA = 1003;

    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int PING = 9;
    private static final int RESERVED_BITS = 0x70;
    private static final int MASKED = 0x80;
    private static final int MASK_BYTES = 4;

    private final Listener listener;
    private final byte[] header = new byte[2 + Long.BYTES + MASK_BYTES];
    private int headerBytes;
    private boolean isInPayload;
    private long payloadBytes;
    private long payloadPosition;
    private byte[] control = new byte[0];
    private boolean isFragmented;
    private boolean isEnded;

    interface Listener {
        void onData(byte[] bytes);

        void onPing(byte[] payload);

        /**
         * Called last, when the stream ends.
         *
         * @param problem empty if the client has sent a close frame
         */
        void onEnd(int status, String problem);
    }

    WebSocketDecoder(Listener listener) {
        this.listener = listener;
    }

    /** Consumes the input, and passes all its data on in one call. */
    void decode(ByteBuf in) {
        byte[] data = new byte[in.readableBytes()];
        int length = 0;
        int status = 0;
        String problem = "";
        while (in.isReadable() && !isEnded) {
            if (isInPayload) {
                int count = (int) Math.min(in.readableBytes(), payloadBytes - payloadPosition);
                unmask(in, count, isControl() ? control : data, isControl() ? (int) payloadPosition : length);
                length += isControl() ? 0 : count;
            } else {
                header[headerBytes++] = in.readByte();
                problem = readHeader();
                isEnded = !problem.isEmpty();
                status = opcode() == TEXT ? UNSUPPORTED_DATA : PROTOCOL_ERROR;
            }
            if (isInPayload && payloadPosition == payloadBytes) {
                isInPayload = false;
                headerBytes = 0;
                if (opcode() == PING) {
                    listener.onPing(control);
                }
                isEnded = opcode() == CLOSE;
                status = NORMAL_CLOSURE;
            }
        }
        if (length > 0) {
            listener.onData(length == data.length ? data : Arrays.copyOf(data, length));
        }
        if (isEnded && status != 0) {
            listener.onEnd(status, problem);
        }
    }

    private int opcode() {
        return header[0] & 0x0F;
    }

    private boolean isControl() {
        return opcode() >= CLOSE;
    }

    /**
     * Starts reading the payload if the header is complete. Returns why the header is invalid; empty if it is valid.
     */
    private String readHeader() {
        if (headerBytes < 2) {
            return "";
        }
        int shortLength = header[1] & 0x7F;
        if (headerBytes == 2) {
            return validate(shortLength);
        }
        int lengthBytes =
                shortLength <= SHORT_LENGTH_MAX ? 0 : shortLength == SHORT_LENGTH_MAX + 1 ? Short.BYTES : Long.BYTES;
        if (headerBytes < 2 + lengthBytes + MASK_BYTES) {
            return "";
        }
        payloadBytes = lengthBytes == 0 ? shortLength : 0;
        for (int i = 0; i < lengthBytes; i++) {
            payloadBytes = (payloadBytes << Byte.SIZE) | (header[2 + i] & 0xFF);
        }
        if (payloadBytes < 0) {
            return "frame length: " + Long.toUnsignedString(payloadBytes) + " (expected: less than 2^63)";
        }
        if (isControl()) {
            control = new byte[shortLength];
        } else {
            isFragmented = (header[0] & FINAL) == 0;
        }
        payloadPosition = 0;
        isInPayload = true;
        return "";
    }

    private String validate(int shortLength) {
        if (opcode() == TEXT) {
            return "frame: text (expected: binary)";
        }
        if ((header[0] & RESERVED_BITS) != 0 || (header[1] & MASKED) == 0) {
            return "frame: reserved bits set or not masked (expected: masked, without extensions)";
        }
        if (opcode() == CLOSE || opcode() == PING || opcode() == PONG) {
            return (header[0] & FINAL) == 0 || shortLength > SHORT_LENGTH_MAX
                    ? "control frame: fragmented or too long (expected: one of at most 125 bytes)"
                    : "";
        }
        int expected = isFragmented ? CONTINUATION : BINARY;
        return opcode() == expected ? "" : "frame opcode: " + opcode() + " (expected: " + expected + ")";
    }

    private void unmask(ByteBuf in, int count, byte[] to, int index) {
        in.readBytes(to, index, count);
        int mask = headerBytes - MASK_BYTES;
        for (int i = 0; i < count; i++) {
            to[index + i] ^= header[mask + (int) ((payloadPosition + i) & 3)];
        }
        payloadPosition += count;
    }
}
