package io.ternmq.client.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.wire.RequestWriter;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Encodes the messages of a batch in the format of {@link io.ternmq.protocol.message.BatchBody}.
 *
 * @param length the sum of their {@link WireMessage#batchedBytes}
 */
record BatchBodyWriter(List<WireMessage> messages, int length) implements RequestWriter.Body {

    @Override
    public void writeTo(ByteBuf out) {
        ByteBuffer bytes = out.ensureWritable(length).nioBuffer(out.writerIndex(), length);
        for (int i = 0; i < messages.size(); i++) {
            write(messages.get(i), bytes);
        }
        out.writerIndex(out.writerIndex() + length);
    }

    private static void write(WireMessage message, ByteBuffer out) {
        out.putInt(message.batchedBytes())
                .putLong(0) // magic, and the checksum, which the broker computes
                .putLong(message.body().length) // a flag of 0, and the length
                .put(message.body())
                .putShort((short) message.properties().length)
                .put(message.properties());
    }
}
