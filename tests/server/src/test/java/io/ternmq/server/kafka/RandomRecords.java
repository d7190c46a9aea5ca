package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Records with every kind of key, value, header and timestamp. */
final class RandomRecords {
    private static final List<String> NAMES = List.of("z", "a", "trace id", "é", "", "KEYS", "DELAY", "__TERN_NULL");
    private static final List<String> TEXTS = List.of("", " ", "a b", " a  b ", "a\tb", "\1", "a\2b", "订单", "\"\\");

    private final Random random;

    RandomRecords(long seed) {
        random = new Random(seed);
    }

    /** @param added the last headers of each record */
    List<ProducerRecord<byte[], byte[]>> next(String topic, int count, Header... added) {
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<Header> headers = new ArrayList<>();
            boolean isPlain = random.nextBoolean();
            for (int left = random.nextInt(4); left > 0; left--) {
                headers.add(
                        isPlain
                                ? new RecordHeader("h" + random.nextInt(99), new byte[] {'v'})
                                : new RecordHeader(NAMES.get(random.nextInt(NAMES.size())), bytes()));
            }
            if (random.nextInt(10) == 0) {
                headers.add(new RecordHeader("stack", new byte[10_000]));
            }
            if (random.nextInt(4) == 0) {
                headers.add(new RecordHeader("tern-tag", new byte[] {'t'}));
            }
            if (i == 1) { // a wide record
                byte[] large = new byte[70_000];
                new Random(i).nextBytes(large);
                headers.add(new RecordHeader("large", large));
            }
            headers.addAll(List.of(added));
            byte[] value = random.nextInt(10) == 0 ? new byte[9_000] : bytes();
            records.add(
                    new ProducerRecord<>(topic, null, random.nextLong(1_700_000_000_000L), bytes(), value, headers));
        }
        return records;
    }

    private byte[] bytes() {
        return switch (random.nextInt(5)) {
            case 0 -> null;
            case 1 -> TEXTS.get(random.nextInt(TEXTS.size())).getBytes(UTF_8);
            case 2 -> ("text-" + random.nextInt(20)).getBytes(UTF_8);
            case 3 ->
                ByteBuffer.allocate(Long.BYTES).putLong(random.nextInt(12)).array();
            default ->
                ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array();
        };
    }
}
