package io.ternmq.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.ternmq.client.oauth.TokenRenewal;
import io.ternmq.protocol.remoting.HeaderFormat;
import io.ternmq.protocol.remoting.RemotingFrameEncoder;
import io.ternmq.protocol.remoting.SignedContent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Appends request frames to a growing buffer: {@code begin, field …, end}. Signs them if there are credentials.
 * Confined to one event loop.
 */
public final class RequestWriter {

    private static final byte[] NO_BODY = {};
    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int SPARE_BYTES_MAX = 64 * 1024;

    /** Holds the largest batch of sends. */
    private static final int REUSABLE_BYTES = 320 * 1024;

    private static final int REUSABLE_COUNT_MAX = 8;

    private final ByteBufAllocator allocator;
    private final @Nullable RequestSigner signer;
    private final @Nullable TokenRenewal tokens;
    private final RemotingFrameEncoder encoder = new RemotingFrameEncoder();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    /** The fields to sign; empty without a signer. */
    private final Map<String, String> signed = new TreeMap<>();

    /**
     * Large buffers, each with one reference of this writer. Netty caches only small buffers per thread, and allocates
     * the others under a lock that the whole process shares.
     */
    private final List<ByteBuf> reusable = new ArrayList<>();

    private @Nullable ByteBuf buffer;
    private int opaque;
    private boolean oneWay;

    /** A body that writes itself directly into the output buffer, avoiding a copy. */
    public interface Body {

        int length();

        /** Writes the whole body into a buffer that has enough space. */
        void writeTo(ByteBuf out);
    }

    RequestWriter(ByteBufAllocator allocator, @Nullable RequestSigner signer, @Nullable TokenRenewal tokens) {
        this.tokens = tokens;
        this.allocator = allocator;
        this.signer = signer;
    }

    void next(int nextOpaque, boolean isOneWay) {
        opaque = nextOpaque;
        oneWay = isOneWay;
    }

    /**
     * Begins a frame for a {@link io.ternmq.protocol.remoting.RequestCode}. Codes that do not fit the binary header's
     * two bytes use a JSON header.
     */
    public RequestWriter begin(int code) {
        HeaderFormat format = code > Short.MAX_VALUE ? HeaderFormat.JSON : HeaderFormat.BINARY;
        if (oneWay) {
            encoder.beginOneway(format, opaque, code);
        } else {
            encoder.beginRequest(format, opaque, code);
        }
        signed.clear();
        if (tokens != null) {
            encoder.field(SignedContent.SECURITY_TOKEN, tokens.current());
        }
        return this;
    }

    public RequestWriter field(String name, long value) {
        encoder.field(name, value);
        if (signer != null) {
            signed.put(name, Long.toString(value));
        }
        return this;
    }

    /**
     * Adds a field with an ASCII name. An empty value is omitted, because RocketMQ reads it as absent and would
     * compute a different signature.
     */
    public RequestWriter field(String name, String value) {
        if (value.isEmpty()) {
            return this;
        }
        encoder.field(name, value);
        if (signer != null) {
            signed.put(name, value);
        }
        return this;
    }

    /** Adds a field with a UTF-8 value. An empty value is omitted. */
    public RequestWriter field(String name, byte[] utf8) {
        if (utf8.length == 0) {
            return this;
        }
        view.wrap(utf8);
        encoder.field(name, view, 0, utf8.length);
        if (signer != null) {
            signed.put(name, view.getStringWithoutLengthUtf8(0, utf8.length));
        }
        return this;
    }

    public void end() {
        end(NO_BODY);
    }

    public void end(byte[] body) {
        if (signer != null) {
            sign(signer, body);
        }
        ByteBuf out = ensureBuffer(body.length);
        encoder.end(out, body.length);
        out.writeBytes(body);
    }

    public void end(Body body) {
        if (signer != null) {
            ByteBuf whole = Unpooled.buffer(body.length());
            body.writeTo(whole);
            byte[] bytes = new byte[whole.readableBytes()];
            whole.readBytes(bytes);
            end(bytes);
            return;
        }
        int length = body.length();
        ByteBuf out = ensureBuffer(length);
        encoder.end(out, length);
        out.ensureWritable(length);
        body.writeTo(out);
    }

    int bufferedBytes() {
        return buffer == null ? 0 : buffer.readableBytes();
    }

    /** Transfers ownership of the buffered bytes to the caller; null if there are none. */
    @Nullable
    @SuppressWarnings("ReferenceEquality") // a buffer's equals compares the content
    ByteBuf detach() {
        ByteBuf taken = buffer;
        buffer = null;
        if (taken != null && taken.capacity() > REUSABLE_BYTES && reusable.removeIf(kept -> kept == taken)) {
            taken.release(); // it has grown too large to keep
        }
        return taken;
    }

    void release() {
        ByteBuf rest = detach();
        if (rest != null) {
            rest.release();
        }
        releaseReusable();
    }

    /** Gives up the buffers kept for reuse. One that is still being written is freed when its write ends. */
    void releaseReusable() {
        reusable.forEach(ByteBuf::release);
        reusable.clear();
    }

    private void sign(RequestSigner by, byte[] body) {
        encoder.field(RequestSigner.ACCESS_KEY, by.accessKey());
        signed.put(RequestSigner.ACCESS_KEY, by.accessKey());
        encoder.field(RequestSigner.SIGNATURE, by.signature(signed.values(), body));
    }

    /**
     * Returns the buffer, allocating it if needed. For a large body it gets spare capacity for the next body, because
     * growing the buffer would copy it.
     */
    private ByteBuf ensureBuffer(int bodyBytes) {
        ByteBuf out = buffer;
        if (out == null) {
            out = bodyBytes < BUFFER_BYTES / 2 ? allocator.directBuffer(BUFFER_BYTES) : largeBuffer(bodyBytes);
            buffer = out;
        }
        return out;
    }

    private ByteBuf largeBuffer(int bodyBytes) {
        if (!oneWay && BUFFER_BYTES + bodyBytes <= REUSABLE_BYTES) {
            for (ByteBuf kept : reusable) {
                if (kept.refCnt() == 1) { // the channel has written it
                    return kept.clear().retain();
                }
            }
            if (reusable.size() < REUSABLE_COUNT_MAX) {
                ByteBuf added = allocator.directBuffer(REUSABLE_BYTES);
                reusable.add(added);
                return added.retain();
            }
        }
        return allocator.directBuffer(BUFFER_BYTES + bodyBytes + Math.min(bodyBytes, SPARE_BYTES_MAX));
    }
}
