package io.ternmq.client.send;

import io.netty.buffer.ByteBuf;
import io.ternmq.client.wire.RequestWriter;
import java.util.List;
import java.util.function.Function;

/** Encodes the messages of a batch in the format of {@link io.ternmq.protocol.message.BatchBody}. */
final class BatchBodyWriter<T> implements RequestWriter.Body {

    private final List<T> all;
    private final Function<T, WireMessage> draftOf;
    private final int length;

    BatchBodyWriter(List<T> all, Function<T, WireMessage> draftOf, int length) {
        this.all = all;
        this.draftOf = draftOf;
        this.length = length;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public void writeTo(ByteBuf out) {
        for (int i = 0; i < all.size(); i++) {
            WireMessage encoded = draftOf.apply(all.get(i));
            out.writeInt(encoded.batchedBytes());
            out.writeInt(0); // magic
            out.writeInt(0); // checksum: computed by the broker
            out.writeInt(0); // flag
            out.writeInt(encoded.body().length);
            out.writeBytes(encoded.body());
            out.writeShort(encoded.properties().length);
            out.writeBytes(encoded.properties());
        }
    }
}
