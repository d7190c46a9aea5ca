package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBuf;

/**
 * A packet's size and memory need, estimated from its first bytes.
 *
 * @param packetBytes the total size, or {@link #INCOMPLETE} or {@link #MALFORMED} if unknown
 * @param structuredBytes the number of bytes that are decoded into objects rather than kept as payload, as far as the
 *     received bytes show
 * @param copyCount the number of heap copies held until the response; 0 for a packet that is handled immediately
 */
record PacketSizeEstimate(int packetBytes, int structuredBytes, int copyCount) {
    static final int INCOMPLETE = -1;
    static final int MALFORMED = -2;

    /** A filter or property of four bytes on the wire takes more than a hundred bytes of heap once it is decoded. */
    private static final int HEAP_BYTES_PER_STRUCTURED_BYTE = 32;

    private static final int REQUEST_BYTES = 1_024;
    private static final int LENGTH_DIGITS_MAX = 4;
    private static final int DIGIT_BITS = 7;
    private static final int DIGIT_MASK = 0x7F;

    /** Inspects the packet at the reader index without consuming it. */
    static PacketSizeEstimate peek(ByteBuf in, boolean isV5) {
        int first = in.getUnsignedByte(in.readerIndex());
        int remainingBytes = variableInteger(in, in.readerIndex() + 1, in.writerIndex());
        if (remainingBytes < 0) {
            return new PacketSizeEstimate(remainingBytes, 0, 0);
        }
        int bodyIndex = in.readerIndex() + 2;
        while (in.getByte(bodyIndex - 1) < 0) {
            bodyIndex++;
        }
        int packetBytes = bodyIndex - in.readerIndex() + remainingBytes;
        PacketType type = PacketType.of(first);
        if (type != PacketType.PUBLISH) {
            boolean isHeld =
                    type == PacketType.CONNECT || type == PacketType.SUBSCRIBE || type == PacketType.UNSUBSCRIBE;
            return new PacketSizeEstimate(packetBytes, remainingBytes, isHeld ? 1 : 0);
        }
        int endIndex = (int) Math.min(in.writerIndex(), (long) bodyIndex + remainingBytes);
        int propertyBytes = 0;
        if (isV5 && bodyIndex + Short.BYTES <= endIndex) {
            int index = bodyIndex
                    + Short.BYTES
                    + in.getUnsignedShort(bodyIndex)
                    + ((first & PacketType.QOS_FLAGS) == 0 ? 0 : Short.BYTES);
            propertyBytes = Math.max(0, variableInteger(in, index, endIndex));
        }
        return new PacketSizeEstimate(packetBytes, propertyBytes, (first & PacketType.RETAIN_FLAG) == 0 ? 2 : 3);
    }

    private static int variableInteger(ByteBuf in, int index, int endIndex) {
        int value = 0;
        for (int digit = 0; digit < LENGTH_DIGITS_MAX; digit++) {
            if (index + digit >= endIndex) {
                return INCOMPLETE;
            }
            byte next = in.getByte(index + digit);
            value |= (next & DIGIT_MASK) << (DIGIT_BITS * digit);
            if (next >= 0) {
                return value;
            }
        }
        return MALFORMED;
    }

    /** Returns the estimated heap use until the response, or 0 for a packet that is handled immediately. */
    long heapBytes() {
        return copyCount == 0
                ? 0
                : REQUEST_BYTES
                        + (long) copyCount * packetBytes
                        + (long) HEAP_BYTES_PER_STRUCTURED_BYTE * structuredBytes;
    }
}
