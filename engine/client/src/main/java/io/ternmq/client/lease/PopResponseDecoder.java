package io.ternmq.client.lease;

import io.ternmq.client.message.RecordReader;
import io.ternmq.engine.LeasedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.ReceiptHandle;
import io.ternmq.protocol.remoting.RemotingFrame;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/** Decodes one POP response into leased messages. */
final class PopResponseDecoder {

    private final String broker;
    private final long popTimeMs;
    private final long invisibleMs;
    private final int reviveQueueId;
    private final OffsetTable starts;
    private final OffsetTable attempts;
    private final Instant deadline;
    private char startMark;
    private int startQueueId;
    private OptionalLong start = OptionalLong.empty();

    private PopResponseDecoder(String broker, RemotingFrame response, long nowMs) {
        this.broker = broker;
        this.popTimeMs = response.getLong("popTime");
        this.invisibleMs = response.getLong("invisibleTime");
        this.reviveQueueId = response.getInt("reviveQid");
        this.starts = OffsetTable.parse(response.get("startOffsetInfo"));
        this.attempts = OffsetTable.parse(response.get("orderCountInfo"));
        this.deadline = Instant.ofEpochMilli(nowMs + invisibleMs);
    }

    /** @param nowMs when the response arrived */
    static List<LeasedMessage> read(String topic, String broker, RemotingFrame response, long nowMs) {
        PopResponseDecoder header = new PopResponseDecoder(broker, response, nowMs);
        var reader = new RecordReader(topic, broker);
        return RecordReader.each(topic, response.body(), record -> header.leased(reader, record));
    }

    private LeasedMessage leased(RecordReader reader, MessageRecord record) {
        String encoded = reader.property(record, PropertyNames.POP_CHECK);
        ReceiptHandle handle = encoded == null ? handle(reader.storedTopic(record), record) : parsed(encoded);
        return new LeasedMessage(withAttempt(reader.message(record), handle), deadline, handle);
    }

    private static ReceiptHandle parsed(String encoded) {
        ReceiptHandle handle = ReceiptHandle.parse(encoded);
        if (handle == null) {
            throw new IllegalArgumentException("handle: '" + encoded + "' (expected: " + ReceiptHandle.EXPECTED + ")");
        }
        return handle;
    }

    private ReceiptHandle handle(String storedTopic, MessageRecord record) {
        char mark = RetryTopics.markOf(storedTopic);
        return new ReceiptHandle(
                start(mark, record.queueId()).orElse(record.queueOffset()),
                popTimeMs,
                invisibleMs,
                reviveQueueId,
                mark,
                broker,
                record.queueId(),
                record.queueOffset());
    }

    /** Caches the last lookup, because messages of one queue are adjacent. */
    private OptionalLong start(char mark, int queueId) {
        if (mark != startMark || queueId != startQueueId) {
            startMark = mark;
            startQueueId = queueId;
            start = starts.ofQueue(mark, queueId);
        }
        return start;
    }

    /** Ordered messages are retried in place, so their attempt counts come from the response header. */
    private StoredMessage withAttempt(StoredMessage message, ReceiptHandle handle) {
        long before = attempts.ofMessage(handle.mark(), handle.queueId(), handle.offset())
                .orElse(attempts.ofQueue(handle.mark(), handle.queueId()).orElse(0));
        return before <= 0 ? message : message.withAttempt((int) before + 1);
    }
}
