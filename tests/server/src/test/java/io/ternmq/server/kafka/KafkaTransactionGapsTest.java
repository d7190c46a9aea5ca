package io.ternmq.server.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Lag;
import io.ternmq.Partition;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.StartAt;
import io.ternmq.TernMQ;
import io.ternmq.server.cli.CommandRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Markers and aborted records are neither lost messages nor lag. */
class KafkaTransactionGapsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    @Test
    void aCopyPassesGapsAndReportsAnOpenTransaction() throws Exception {
        var tern = new CommandRun();
        String target = "file:" + folder.resolve("copy");
        try (var setup = KafkaSetup.server(folder, 1);
                TernMQ mq = TernMQ.at(setup.url()).set("request.timeout", "60s").open();
                var producer = setup.producer("transactional.id=payments", "transaction.timeout.ms=600000")) {
            mq.admin().putTopic("orders", 1);
            producer.initTransactions();
            begin(producer, "aborted");
            producer.abortTransaction();
            begin(producer, "first");
            producer.commitTransaction();
            begin(producer, "second");
            assertThat(tern.run("copy", setup.url(), target)).isNotZero();
            assertThat(tern.out() + tern.err())
                    .contains("undecided transactions")
                    .doesNotContain("corrupt");

            producer.commitTransaction();
            try (Reader reader = mq.reader("orders").startAt(StartAt.EARLIEST).open()) {
                awaitBoth(reader);
                Partition partition = reader.partitions().get(0);
                reader.seek(partition, 5);
                assertThat(reader.lag()).as("at the last marker").isEqualTo(Lag.NONE);
            }
            assertThat(tern.run("copy", setup.url(), target))
                    .as(() -> tern.out() + tern.err())
                    .isZero();
        }
        try (TernMQ copy = TernMQ.open(target);
                Reader reader = copy.reader("orders").startAt(StartAt.EARLIEST).open()) {
            awaitBoth(reader);
        }
    }

    private static void awaitBoth(Reader reader) {
        List<ReceivedMessage> messages = new ArrayList<>();
        await().atMost(TIMEOUT).untilAsserted(() -> {
            messages.addAll(reader.read(10, Duration.ofMillis(100)));
            assertThat(messages).extracting(ReceivedMessage::text).containsExactly("first", "second");
        });
    }

    private static void begin(KafkaProducer<byte[], byte[]> producer, String body) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("orders", body.getBytes(UTF_8))).get();
    }
}
