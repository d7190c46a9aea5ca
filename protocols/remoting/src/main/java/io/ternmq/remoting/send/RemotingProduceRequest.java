package io.ternmq.remoting.send;

import io.ternmq.protocol.batch.ClientBatchWriter;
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
import io.ternmq.protocol.send.AutoCreation;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.protocol.send.SendOptions;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adapts a remoting send request to the broker's {@link ProduceRequest}. Reused; one instance per event loop. */
final class RemotingProduceRequest implements ProduceRequest {
    static final int SYS_FLAGS_KEPT = SysFlag.COMPRESSED | SysFlag.MULTI_TAGS | SysFlag.COMPRESSION_MASK;
    /**
     * Maximum messages per batch. The response header has a 32-digit id for each message, and clients accept headers
     * of at most 1 MB.
     */
    private static final int COUNT_MAX = 30_000;

    private static final int UNCOUNTED = -1;

    private final NameCache names;
    private final SendRequest send;
    private final UnsafeBuffer body = new UnsafeBuffer(0, 0);
    private final BatchBody batch = new BatchBody();
    private @Nullable RemotingFrame frame;
    private SendOptions options = SendOptions.NONE;
    private int count;
    private boolean hasBornTimes;
    private boolean isRecordBatch;

    RemotingProduceRequest(NameCache names) {
        this.names = names;
        this.send = new SendRequest(names);
    }

    /** Wraps the request without retaining its body, and returns this object. */
    RemotingProduceRequest read(RemotingFrame request) {
        frame = request;
        send.read(request);
        FrameBody.wrap(body, request.body());
        count = send.isBatch() ? UNCOUNTED : 1;
        options = SendOptions.parse(null, request.get(SendRequest.OPTIONS));
        hasBornTimes = send.isBatch() && request.get(SendRequest.BORN_TIMES) != null;
        isRecordBatch = send.isBatch() && request.get(ClientBatchWriter.FIELD) != null;
        return this;
    }

    /** Returns whether this is a transactional (half) message. */
    boolean isHalfMessage() {
        return (send.sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_PREPARED;
    }

    @Override
    public boolean retriesUnmarked() {
        return options.equals(SendOptions.NONE);
    }

    @Override
    public String topic() {
        return send.topic();
    }

    @Override
    public int queueId() {
        return Math.max(ANY_QUEUE, send.queueId());
    }

    @Override
    public int @Nullable [] queueIds() {
        String text =
                frame == null || send.queueId() != SendRequest.SEVERAL_QUEUES ? null : frame.get(SendRequest.QUEUE_IDS);
        try {
            return text == null
                    ? null
                    : Stream.of(text.split(",", COUNT_MAX))
                            .mapToInt(id -> Math.toIntExact(Integer.toUnsignedLong(Integer.parseUnsignedInt(id))))
                            .toArray();
        } catch (NumberFormatException | ArithmeticException malformed) {
            throw new RejectedException(
                    ErrorCode.BAD_MESSAGE, "queueIds: malformed (expected: queue numbers, separated by commas)");
        }
    }

    @Override
    public int routeSize() {
        return send.routeSize();
    }

    @Override
    public int count() {
        if (count == UNCOUNTED) {
            batch.wrap(body, 0, body.capacity());
            int counted = 0;
            while (batch.next()) {
                counted++;
            }
            count = counted;
            batch.wrap(body, 0, body.capacity());
        }
        return count;
    }

    @Override
    public int countMax() {
        return COUNT_MAX;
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
            boolean unused = batch.next();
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
    public boolean allowsWide() {
        return send.isBatch();
    }

    @Override
    public String producerGroup() {
        return send.producerGroup();
    }

    @Override
    public int retryMax() {
        return send.maxReconsumeTimes();
    }

    @Override
    public AutoCreation autoCreation() {
        return new AutoCreation(send.defaultTopic(), send.defaultTopicQueues());
    }

    @Override
    public SendOptions options() {
        return options;
    }

    @Override
    public ProduceRequest retain() {
        RemotingFrame kept = frame;
        if (kept == null) {
            throw new IllegalStateException("request: none (expected: a preceding call to read)");
        }
        RemotingProduceRequest copy = new RemotingProduceRequest(names).read(kept);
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
    public byte @Nullable [] clientBatch() {
        if (!isRecordBatch) {
            return null;
        }
        byte[] copy = new byte[body.capacity()];
        body.getBytes(0, copy);
        return copy;
    }
}
