package io.ternmq.protocol.remoting;

import io.netty.buffer.ByteBuf;
import org.agrona.concurrent.UnsafeBuffer;

/** Adapts a Netty buffer to an Agrona view. */
public final class FrameBody {
    private FrameBody() {}

    /**
     * Wraps the readable bytes, without copying if they are contiguous (as a frame's are). The view is valid until the
     * buffer is released.
     */
    public static void wrap(UnsafeBuffer view, ByteBuf body) {
        int length = body.readableBytes();
        if (length == 0) {
            view.wrap(0, 0);
        } else if (body.hasMemoryAddress()) {
            view.wrap(body.memoryAddress() + body.readerIndex(), length);
        } else if (body.hasArray()) {
            view.wrap(body.array(), body.arrayOffset() + body.readerIndex(), length);
        } else {
            byte[] copy = new byte[length];
            body.getBytes(body.readerIndex(), copy);
            view.wrap(copy);
        }
    }
}
