package io.ternmq.bench.responder;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Counts the messages sent to each queue and synthesizes that many records for a consumer. Each record carries the run
 * id of the most recent producer, and a unique sequence number derived from the record's queue and offset. Event loop
 * only.
 */
final class FakeQueues {
    private static final int MAGIC = 0xDAA320A7;
    private static final int BODY_BYTES_MIN = 24;
    private static final int RECORD_FIXED_BYTES = 91;
    private static final byte[] REGION = "MSG_REGION\1DefaultRegion\2".getBytes(StandardCharsets.UTF_8);

    private final long[] counts = new long[NullResponses.QUEUE_COUNT];
    private long runId;
    private int bodyBytes = BODY_BYTES_MIN;
    private byte[] properties = {};

    void count(int queueId, ByteBuf body) {
        counts[queueId]++;
        bodyBytes = body.readableBytes();
        runId = body.getLong(body.readerIndex());
    }

    /**
     * Sets the properties of all synthesized records. Adds the region property, so that consumers decode as much data
     * as they would from a real server.
     */
    void properties(byte[] ofEachMessage) {
        properties = Arrays.copyOf(REGION, REGION.length + ofEachMessage.length);
        System.arraycopy(ofEachMessage, 0, properties, REGION.length, ofEachMessage.length);
    }

    boolean knowsProperties() {
        return properties.length > 0;
    }

    /** Called for a new topic, which starts a new run. */
    void clear() {
        properties = new byte[0];
        Arrays.fill(counts, 0);
    }

    long count(int queueId) {
        return counts[queueId];
    }

    /** Returns records from {@code offset} on, in pull response format. */
    ByteBuf records(ByteBufAllocator allocator, String topic, int queueId, long offset, int count) {
        byte[] topicBytes = topic.getBytes(StandardCharsets.UTF_8);
        int recordBytes = RECORD_FIXED_BYTES + bodyBytes + topicBytes.length + properties.length;
        ByteBuf records = allocator.directBuffer(recordBytes * count);
        for (int i = 0; i < count; i++) {
            int start = records.writerIndex();
            records.writeInt(recordBytes).writeInt(MAGIC).writeInt(0);
            records.writeInt(queueId).writeInt(0).writeLong(offset + i);
            records.writeLong((offset + i) * NullResponses.QUEUE_COUNT + queueId);
            records.writeZero(Integer.BYTES + Long.BYTES);
            records.writeInt(0x7F000001).writeInt(1);
            records.writeZero(Long.BYTES);
            records.writeInt(0x7F000001).writeInt(1);
            records.writeZero(Integer.BYTES + Long.BYTES);
            records.writeInt(bodyBytes);
            records.writeLong(runId).writeLong((offset + i) * NullResponses.QUEUE_COUNT + queueId);
            records.writeZero(bodyBytes - Long.BYTES * 2);
            records.writeByte(topicBytes.length).writeBytes(topicBytes);
            records.writeShort(properties.length).writeBytes(properties);
            assert records.writerIndex() - start == recordBytes;
        }
        return records;
    }
}
