package io.ternmq.protocol.remoting;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/**
 * Decodes the bytes of one connection into {@link RemotingFrame}s. Big-endian:
 * <pre>
 *   0        4        5              8
 *   +--------+--------+--------------+------…-----+-----…-----+
 *   | length | format | header length|   header   |   body    |
 *   |    4   |    1   |       3      |            |           |
 *   +--------+--------+--------------+------…-----+-----…-----+
 *            |◄──────────────── length ──────────────────────►|
 * </pre>
 * Each length is checked against {@link WireLimits} as soon as it arrives, before any allocation. After a
 * {@link MalformedFrameException} all further input is discarded, and the next handler should close the connection.
 *
 * <p>The body of a moderately oversized frame is skipped as it arrives. The handler still gets the header, so it can
 * respond with an error and keep the connection open.
 */
public final class RemotingFrameDecoder extends ByteToMessageDecoder {
    private static final int LENGTH_BYTES = Integer.BYTES;
    private static final int HEADER_LENGTH_BYTES = Integer.BYTES;
    private static final int HEADER_LENGTH_MASK = 0xFFFFFF;
    private static final int FORMAT_SHIFT = 24;

    private final WireLimits limits;
    private final int skippedFrameBytesMax;
    private boolean malformed;
    private boolean keepsBytes;
    /** Remaining bytes of an oversized body. */
    private int toSkip;

    public RemotingFrameDecoder(WireLimits limits) {
        this(limits, limits.frameBytesMax());
    }

    /**
     * @param skippedFrameBytesMax an oversized frame up to this length has its body skipped instead of being treated
     *     as malformed
     */
    public RemotingFrameDecoder(WireLimits limits, int skippedFrameBytesMax) {
        this.limits = limits;
        this.skippedFrameBytesMax = Math.max(skippedFrameBytesMax, limits.frameBytesMax());
    }

    /** Makes frames keep their {@linkplain RemotingFrame#bytes bytes}, for forwarding. Returns this decoder. */
    public RemotingFrameDecoder keepingBytes() {
        keepsBytes = true;
        return this;
    }

    /** Returns the number of buffered bytes of an incomplete frame. Call only on the connection's event loop. */
    public int unparsedBytes() {
        return actualReadableBytes();
    }

    /** Returns whether the last frame has arrived whole, also a skipped body. Call only on the connection's event loop. */
    public boolean isBetweenFrames() {
        return toSkip == 0 && unparsedBytes() == 0;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (malformed) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (toSkip > 0) {
            int skipped = Math.min(toSkip, in.readableBytes());
            in.skipBytes(skipped);
            toSkip -= skipped;
            return;
        }
        try {
            if (isComplete(in)) {
                int start = in.readerIndex();
                RemotingFrame frame = readFrame(in);
                if (keepsBytes) {
                    frame.keep(in.retainedSlice(start, in.readerIndex() - start));
                }
                out.add(frame);
            }
        } catch (MalformedFrameException e) {
            malformed = true;
            in.skipBytes(in.readableBytes());
            throw e;
        }
    }

    /** Validates the lengths received so far and returns whether a frame can be decoded. */
    private boolean isComplete(ByteBuf in) {
        int readable = in.readableBytes();
        if (readable < LENGTH_BYTES) {
            return false;
        }
        int frameBytes = in.getInt(in.readerIndex());
        if (frameBytes < HEADER_LENGTH_BYTES || frameBytes > skippedFrameBytesMax) {
            throw new MalformedFrameException(
                    "frame length", frameBytes, HEADER_LENGTH_BYTES + ".." + skippedFrameBytesMax);
        }
        if (readable < LENGTH_BYTES + HEADER_LENGTH_BYTES) {
            return false;
        }
        int formatAndLength = in.getInt(in.readerIndex() + LENGTH_BYTES);
        int headerBytes = formatAndLength & HEADER_LENGTH_MASK;
        int headerBytesMax = Math.min(limits.headerBytesMax(), frameBytes - HEADER_LENGTH_BYTES);
        if (headerBytes > headerBytesMax) {
            throw new MalformedFrameException("header length", headerBytes, "0.." + headerBytesMax);
        }
        format(formatAndLength);
        int neededBytes = frameBytes > limits.frameBytesMax() ? HEADER_LENGTH_BYTES + headerBytes : frameBytes;
        return readable >= LENGTH_BYTES + neededBytes;
    }

    private RemotingFrame readFrame(ByteBuf in) {
        int frameBytes = in.readInt();
        int formatAndLength = in.readInt();
        byte[] headerBytes = new byte[formatAndLength & HEADER_LENGTH_MASK];
        in.readBytes(headerBytes);
        FrameHeader header =
                new FrameHeader(format(formatAndLength), new HeaderFields(headerBytes, limits.fieldCountMax()));
        if (header.format == HeaderFormat.JSON) {
            JsonHeaderReader.read(headerBytes, header);
        } else {
            BinaryHeaderReader.read(headerBytes, header);
        }
        int bodyBytes = frameBytes - HEADER_LENGTH_BYTES - headerBytes.length;
        if (frameBytes > limits.frameBytesMax()) {
            toSkip = bodyBytes;
            return new RemotingFrame(header, Unpooled.EMPTY_BUFFER, bodyBytes);
        }
        return new RemotingFrame(header, bodyBytes == 0 ? Unpooled.EMPTY_BUFFER : in.readRetainedSlice(bodyBytes), 0);
    }

    private static HeaderFormat format(int formatAndLength) {
        int code = formatAndLength >>> FORMAT_SHIFT;
        return switch (code) {
            case 0 -> HeaderFormat.JSON;
            case 1 -> HeaderFormat.BINARY;
            default -> throw new MalformedFrameException("header format", code, "0 (JSON) or 1 (binary)");
        };
    }
}
