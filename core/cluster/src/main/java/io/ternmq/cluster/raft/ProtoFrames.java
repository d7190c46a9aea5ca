package io.ternmq.cluster.raft;

import io.ternmq.cluster.replica.ScratchBytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.SimpleChannelInboundHandler;
import org.jspecify.annotations.Nullable;

/**
 * The frames of an append connection: a length (4 bytes), then a protobuf message. A frame is assembled on the heap,
 * because Netty's decoders would allocate and copy a growing direct buffer for it. Confined to the event loop.
 */
abstract class ProtoFrames extends SimpleChannelInboundHandler<ByteBuf> {
    /** The maximum frame size: about twice the bytes of entries that Ratis puts into one request. */
    static final int FRAME_BYTES_MAX = 4 * 1024 * 1024;

    private final ScratchBytes scratch = new ScratchBytes();
    private int lengthBytesRead;
    private int length;
    private byte @Nullable [] frame;
    private int filled;
    private boolean hasFailed;

    ProtoFrames() {
        super(ByteBuf.class);
    }

    static ByteBuf encode(ByteBufAllocator allocator, MessageLite message) {
        int bytes = message.getSerializedSize();
        ByteBuf buffer = allocator.directBuffer(Integer.BYTES + bytes);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(buffer.nioBuffer(Integer.BYTES, bytes));
            message.writeTo(out);
            out.flush();
        } catch (IOException e) {
            buffer.release();
            throw new UncheckedIOException(e);
        }
        return buffer.setInt(0, bytes).writerIndex(Integer.BYTES + bytes);
    }

    /** @param bytes valid only during the call */
    abstract void onFrame(ChannelHandlerContext context, byte[] bytes, int count) throws IOException;

    /** Called before the connection is closed because of an error. */
    abstract void onFailure(ChannelHandlerContext context, Throwable cause);

    @Override
    protected final void channelRead0(ChannelHandlerContext context, ByteBuf in) throws IOException {
        while (!hasFailed && in.isReadable() && readLength(in)) {
            byte[] bytes = frame != null ? frame : scratch.atLeast(length);
            int count = Math.min(in.readableBytes(), length - filled);
            in.readBytes(bytes, filled, count);
            filled += count;
            frame = bytes;
            if (filled == length) {
                int frameBytes = length;
                frame = null;
                filled = 0;
                length = 0;
                lengthBytesRead = 0;
                onFrame(context, bytes, frameBytes);
            }
        }
    }

    private boolean readLength(ByteBuf in) throws IOException {
        for (; lengthBytesRead < Integer.BYTES; lengthBytesRead++) {
            if (!in.isReadable()) {
                return false;
            }
            length = length << Byte.SIZE | in.readUnsignedByte();
        }
        if (length < 0 || length > FRAME_BYTES_MAX) {
            throw new IOException("frame: " + length + " bytes (expected: 0.." + FRAME_BYTES_MAX + ")");
        }
        return true;
    }

    @Override
    public final void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!hasFailed) {
            hasFailed = true;
            onFailure(context, cause);
        }
        var unused = context.close();
    }
}
