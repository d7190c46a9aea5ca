package io.ternmq.remoting.send;

import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.ClientBatchWriter;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.BatchBody;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.message.SysFlag;
import io.ternmq.protocol.remoting.FrameBody;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.MessageSource;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The messages of a remoting send request. Reused; one instance per event loop. */
final class RemotingMessageSource implements MessageSource {
    static final int SYS_FLAGS_KEPT = SysFlag.COMPRESSED | SysFlag.MULTI_TAGS | SysFlag.COMPRESSION_MASK;
    /**
     * Maximum messages per batch. The response header has a 32-digit id for each message, and clients accept headers
     * of at most 1 MB.
     */
    static final int COUNT_MAX = 30_000;

    private static final int UNCOUNTED = -1;

    private final NameCache names;
    private final SendRequest send;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);
    private final BatchBody batch = new BatchBody();
    private @Nullable RemotingFrame frame;
    private int count;
    private boolean hasBornTimes;
    private boolean isRecordBatch;

    RemotingMessageSource(NameCache names) {
        this.names = names;
        this.send = new SendRequest(names);
    }

    /** Wraps the request without retaining its body, and returns this object. */
    RemotingMessageSource read(RemotingFrame request) {
        frame = request;
        send.read(request);
        FrameBody.wrap(body, request.body());
        count = send.isBatch() ? UNCOUNTED : 1;
        hasBornTimes = send.isBatch() && request.get(SendRequest.BORN_TIMES) != null;
        isRecordBatch = send.isBatch() && request.get(ClientBatchWriter.FIELD) != null;
        return this;
    }

    /** Returns the request's header, which is valid until the next {@link #read}. */
    SendRequest header() {
        return send;
    }

    @Override
    public int count() {
        if (count == UNCOUNTED) {
            batch.wrap(body, 0, body.capacity());
            int counted = 0;
            while (batch.next()) {
                counted++;
            }
            if (counted > COUNT_MAX) {
                throw new RejectedException(
                        ErrorCode.TOO_LARGE, "messages: " + counted + " (expected: at most " + COUNT_MAX + " at once)");
            }
            count = counted;
            batch.wrap(body, 0, body.capacity());
        }
        return count;
    }

    @Override
    public long contentBytes() {
        return body.capacity();
    }

    @Override
    public void next(MessageFields message) {
        message.sysFlag(send.sysFlag() & SYS_FLAGS_KEPT)
                .bornTimestamp(send.bornTimestamp())
                .reconsumeTimes(send.reconsumeTimes());
        if (send.isBatch()) {
            var _ = batch.next();
            if (hasBornTimes) {
                message.bornTimestamp(batch.bornTimestamp());
            }
            message.flag(batch.flag())
                    .body(body, batch.bodyIndex(), batch.bodyLength())
                    .properties(body, batch.propertiesIndex(), batch.propertiesLength());
        } else if (send.properties().capacity() > MessageRecordLayout.PROPERTIES_BYTES_MAX) {
            throw new RejectedException(
                    ErrorCode.TOO_LARGE,
                    "properties: " + send.properties().capacity() + " bytes (expected: 0.."
                            + MessageRecordLayout.PROPERTIES_BYTES_MAX + " bytes)");
        } else {
            message.flag(send.flag())
                    .body(body, 0, body.capacity())
                    .properties(send.properties(), 0, send.properties().capacity());
        }
    }

    @Override
    public MessageSource retain() {
        RemotingFrame kept = frame;
        if (kept == null) {
            throw new IllegalStateException("request: none (expected: a preceding call to read)");
        }
        RemotingMessageSource copy = new RemotingMessageSource(names).read(kept);
        kept.body().retain();
        return copy;
    }

    @Override
    public void release() {
        if (frame != null) {
            frame.release();
        }
    }

    @Override
    public MessageSource validated(boolean needsBodyCrcs) {
        if (!isRecordBatch) {
            return this;
        }
        byte[] copy = new byte[body.capacity()];
        body.getBytes(0, copy);
        return new ProducedBatch(send.topic(), copy, BatchValidator.ofThread(), needsBodyCrcs);
    }
}
