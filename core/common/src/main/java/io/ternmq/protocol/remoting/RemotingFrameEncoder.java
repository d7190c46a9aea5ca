package io.ternmq.protocol.remoting;

import io.netty.buffer.ByteBuf;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes frames in the peer's header format:
 * <pre>{@code
 *   encoder.beginResponse(format, opaque, ResponseCode.SUCCESS, null)
 *          .field("queueOffset", offset)
 *          .end(out, bodyBytes);         // the caller then writes the body
 * }</pre>
 * The header is built in an internal array and copied to the buffer once its length is known. Field names must be
 * ASCII without quotes; values are unrestricted. Reusable; use one instance per thread.
 */
public final class RemotingFrameEncoder {
    private static final int FORMAT_SHIFT = 24;

    private final HeaderBuffer header = new HeaderBuffer();
    private final JsonHeaderWriter json = new JsonHeaderWriter();
    private final BinaryHeaderWriter binary = new BinaryHeaderWriter();
    private HeaderFormat format = HeaderFormat.JSON;
    private HeaderWriter writer = json;

    /** @param remark a human-readable reason, or null */
    public RemotingFrameEncoder beginResponse(HeaderFormat format, int opaque, int code, @Nullable String remark) {
        return begin(format, opaque, code, RemotingFrame.FLAG_RESPONSE, remark);
    }

    public RemotingFrameEncoder beginRequest(HeaderFormat format, int opaque, int code) {
        return begin(format, opaque, code, 0, null);
    }

    public RemotingFrameEncoder beginOneway(HeaderFormat format, int opaque, int code) {
        return begin(format, opaque, code, RemotingFrame.FLAG_ONEWAY, null);
    }

    private RemotingFrameEncoder begin(HeaderFormat format, int opaque, int code, int flag, @Nullable String remark) {
        this.format = format;
        writer = format == HeaderFormat.JSON ? json : binary;
        header.clear();
        writer.begin(header, code, opaque, flag, remark);
        return this;
    }

    public RemotingFrameEncoder field(String name, long value) {
        writer.field(header, name, value);
        return this;
    }

    public RemotingFrameEncoder field(String name, boolean value) {
        writer.field(header, name, value ? "true" : "false");
        return this;
    }

    /** Adds an ext field, unless the value is null. */
    public RemotingFrameEncoder field(String name, @Nullable String value) {
        if (value != null) {
            writer.field(header, name, value);
        }
        return this;
    }

    /** The value is UTF-8 in a buffer. */
    public RemotingFrameEncoder field(String name, DirectBuffer value, int index, int length) {
        writer.field(header, name, value, index, length);
        return this;
    }

    /** Finishes the header and appends everything except the body to {@code out}. */
    public void end(ByteBuf out, int bodyBytes) {
        writer.end(header);
        int headerBytes = header.end();
        out.ensureWritable(2 * Integer.BYTES + headerBytes);
        out.writeInt(Integer.BYTES + headerBytes + bodyBytes);
        out.writeInt(format.code() << FORMAT_SHIFT | headerBytes);
        out.writeBytes(header.bytes(), 0, headerBytes);
    }
}
