package io.ternmq.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.batch.BatchCompression;
import io.ternmq.protocol.batch.BatchLayout;
import io.ternmq.protocol.batch.BatchSummary;
import io.ternmq.protocol.batch.BatchValidator;
import io.ternmq.protocol.batch.ExtensionHeaders;
import io.ternmq.protocol.batch.ProducedBatch;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.message.MessageRecordEncoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.zip.GZIPOutputStream;
import org.agrona.concurrent.UnsafeBuffer;

/** Builds producers' batches, and the records that store them. */
public final class TestBatches {
    private static final HostAddress HOST = HostAddress.of(new byte[] {127, 0, 0, 1}, 10911);

    /** An empty body is a tombstone, and an empty tag is none. */
    public record Item(String key, String body, String tag) {}

    public record Encoded(UnsafeBuffer buffer, BatchSummary summary) {}

    private TestBatches() {}

    public static Encoded whole(String topic, int queueId, boolean isCompressed, List<Item> items) {
        return encode(topic, queueId, batch(items, isCompressed), ProducedBatch::whole);
    }

    public static Encoded single(String topic, Item item) {
        return encode(topic, 0, batch(List.of(item), false), ProducedBatch::next);
    }

    private static Encoded encode(
            String topic, int queueId, ByteBuffer bytes, BiConsumer<ProducedBatch, MessageFields> form) {
        var batch = new ProducedBatch(topic, bytes, BatchValidator.ofThread(), 1_700_000_000_000L);
        MessageFields fields = new MessageFields()
                .clear()
                .topic(topic.getBytes(UTF_8))
                .queueId(queueId)
                .bornHost(HOST)
                .storeHost(HOST);
        form.accept(batch, fields);
        var encoder = new MessageRecordEncoder();
        var buffer = new UnsafeBuffer(new byte[encoder.encodedLength(fields)]);
        encoder.encode(fields, buffer, 0);
        return new Encoded(buffer, batch.summary());
    }

    private static ByteBuffer batch(List<Item> items, boolean isCompressed) {
        var records = new ByteArrayOutputStream();
        for (int i = 0; i < items.size(); i++) {
            Item item = items.get(i);
            var record = new ByteArrayOutputStream();
            record.writeBytes(new byte[2]); // attributes and timestamp delta
            putVarint(record, i);
            putText(record, item.key);
            putText(record, item.body);
            putVarint(record, item.tag.isEmpty() ? 0 : 1);
            if (!item.tag.isEmpty()) {
                putText(record, ExtensionHeaders.TAG);
                putText(record, item.tag);
            }
            putVarint(records, record.size());
            records.writeBytes(record.toByteArray());
        }
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(new byte[BatchLayout.RECORDS]);
        try (OutputStream out = isCompressed ? new GZIPOutputStream(bytes) : bytes) {
            records.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer batch = ByteBuffer.wrap(bytes.toByteArray())
                .putInt(BatchLayout.LENGTH, bytes.size() - BatchLayout.LEADER_EPOCH)
                .put(BatchLayout.MAGIC, BatchLayout.VERSION)
                .putShort(
                        BatchLayout.ATTRIBUTES, (short) (isCompressed ? BatchCompression.GZIP : BatchCompression.NONE))
                .putInt(BatchLayout.LAST_OFFSET_DELTA, items.size() - 1)
                .putLong(BatchLayout.PRODUCER_ID, -1)
                .putInt(BatchLayout.COUNT, items.size());
        return batch.putInt(BatchLayout.CRC, BatchLayout.crc(batch));
    }

    private static void putText(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(UTF_8);
        putVarint(out, text.isEmpty() ? -1 : bytes.length);
        out.writeBytes(bytes);
    }

    private static void putVarint(ByteArrayOutputStream out, int value) {
        int rest = (value << 1) ^ (value >> 31);
        for (; rest > 0x7f; rest >>>= 7) {
            out.write(rest | 0x80);
        }
        out.write(rest);
    }
}
