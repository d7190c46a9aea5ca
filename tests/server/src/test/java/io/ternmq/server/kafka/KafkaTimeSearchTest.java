package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KafkaTimeSearchTest {
    @Test
    void findsTheFirstMatchAmongLargeAndSmallBatchesWithUnorderedTimestamps(@TempDir Path folder) throws Exception {
        var random = new Random(1);
        var partition = new TopicPartition("events", 0);
        long[] times =
                LongStream.range(0, 900).map(i -> 10 * i + random.nextInt(300)).toArray();
        try (var server = KafkaSetup.server(folder, 1);
                var producer = server.producer();
                var consumer = server.consumer();
                Admin admin = Admin.create(server.clientSettings())) {
            admin.createTopics(List.of(new NewTopic("events", 1, (short) 1)))
                    .all()
                    .get();
            for (int i = 0; i < times.length; i++) {
                var _ = producer.send(
                        new ProducerRecord<>("events", 0, times[i], null, new byte[i < 700 ? 5_000 : 10]));
            }
            producer.flush();

            for (long time : new long[] {3_000, 2_700, 0, 6_000, 8_500, 5_250, 100}) {
                assertThat(consumer.offsetsForTimes(Map.of(partition, time))
                                .get(partition)
                                .offset())
                        .isEqualTo(LongStream.of(times)
                                .takeWhile(each -> each < time)
                                .count());
            }
            assertThat(admin.listOffsets(Map.of(partition, OffsetSpec.maxTimestamp()))
                            .partitionResult(partition)
                            .get()
                            .timestamp())
                    .isEqualTo(LongStream.of(times).max().orElseThrow());
        }
    }
}
