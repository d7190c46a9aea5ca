package io.ternmq.cluster.replica;

import io.ternmq.log.EntryLayout;
import io.ternmq.protocol.message.MessageRecordLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Random;

/** Batches with the layout of a producer's sends. Checksums and hashes are random. */
public final class SampleBatches {
    private static final int ROW_BYTES = 36;

    private SampleBatches() {}

    /** Returns the compact form of a batch of 100-byte messages. */
    public static byte[] compact(long seed, int count) {
        return new BatchCompactor().compact(1, entry(new Random(seed), count, 100, 0), ByteBuffer.allocate(0));
    }

    public static byte[] plain(long seed, int count) {
        return frame(1, entry(new Random(seed), count, 100, 0), ByteBuffer.allocate(0));
    }

    static byte[] frame(long term, ByteBuffer entries, ByteBuffer check) {
        return ByteBuffer.allocate(Long.BYTES + entries.remaining() + check.remaining())
                .putLong(term)
                .put(entries.duplicate())
                .put(check.duplicate())
                .array();
    }

    /** @param spread by how many bytes the bodies and the keys vary */
    static ByteBuffer entry(Random random, int count, int bodyBytes, int spread) {
        ByteBuffer entry = ByteBuffer.allocate(EntryLayout.HEADER_BYTES + count * (400 + bodyBytes + 2 * spread));
        entry.put("TERN".getBytes(StandardCharsets.US_ASCII)).position(EntryLayout.HEADER_BYTES);
        for (int i = 0; i < count; i++) {
            var body = new byte[bodyBytes + random.nextInt(spread + 1)];
            random.nextBytes(body);
            message(entry, i, body, "k".repeat(random.nextInt(spread + 1)), random);
        }
        entry.putInt(EntryLayout.TABLE_OFFSET, entry.position());
        for (int i = 0; i < count; i++) {
            int end = entry.position() + ROW_BYTES;
            entry.putInt(314).putInt(random.nextInt()).putInt(0x10100);
            entry.putInt(7).putLong(i).putInt(0).putLong(random.nextLong()).position(end);
        }
        return entry.putInt(EntryLayout.TOTAL_BYTES, entry.position())
                .putInt(EntryLayout.RECORD_COUNT, count)
                .flip();
    }

    private static void message(ByteBuffer entry, int offset, byte[] body, String key, Random random) {
        int at = entry.position();
        byte[] tail = ("_orders-of-the-northern-warehouse__KEYS\1" + key + "\2UNIQ_KEY\1AC110002000118B4AAC2"
                        + (100_000_000_000L + offset) + "\2CLUSTER\1DefaultCluster\2MSG_REGION\1DefaultRegion\2")
                .getBytes(StandardCharsets.US_ASCII);
        entry.putInt(at + MessageRecordLayout.MAGIC, MessageRecordLayout.MAGIC_V1)
                .putInt(at + MessageRecordLayout.BODY_CRC, random.nextInt())
                .putLong(at + MessageRecordLayout.QUEUE_OFFSET, offset)
                .putLong(at + MessageRecordLayout.PHYSICAL_OFFSET, at)
                .putLong(at + MessageRecordLayout.BORN_TIMESTAMP, 1_700_000_000_000L + offset / 100)
                .position(at + MessageRecordLayout.bodyLength(0));
        entry.putInt(body.length).put(body).put(tail).putInt(at, entry.position() - at);
    }
}
