package io.ternmq.compatibility.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.AllocationStrategies;
import io.ternmq.Message;
import io.ternmq.Reader;
import io.ternmq.ReceivedMessage;
import io.ternmq.Retry;
import io.ternmq.RetryLaterException;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.server.cli.Main;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@code tern copy} takes over from a broker, which in {@code against-rocketmq} is Apache RocketMQ. */
class CopyTest {
    @RegisterExtension
    static final TestServer SERVER = new TestServer();

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String LONG = "a long body ".repeat(1_000);

    @Test
    void aGroupContinuesInTheCopy(@TempDir Path directory) throws Exception {
        String topic = SERVER.name("orders");
        String group = SERVER.name("billing");
        var producer = new DefaultMQProducer(SERVER.name("producers"));
        producer.setNamesrvAddr(SERVER.hostPort());
        producer.setSendMsgTimeout((int) PATIENCE.toMillis());
        try (TernMQ mq = SERVER.open()) {
            mq.admin().putTopic(topic, 2);
            Stream.of("done", "dead", "retried")
                    .forEach(body -> mq.send(Message.to(topic).body(body)));
            Subscription consumer = mq.consumer(group)
                    .on(topic, message -> {
                        if (message.text().equals("retried")) {
                            throw new RetryLaterException(Duration.ofHours(1));
                        }
                        if (message.text().equals("dead")) {
                            throw new IllegalStateException("no");
                        }
                    })
                    .retry(Retry.every(Duration.ofSeconds(1)).attempts(2))
                    .allocate(AllocationStrategies.average())
                    .start();
            await().atMost(PATIENCE)
                    .until(() -> mq.admin()
                                    .topic(mq.admin().deadLetterTopic(group))
                                    .filter(dead -> dead.messages() == 1)
                                    .isPresent()
                            && mq.admin().lag(group, topic).messages() == 0);
            consumer.close();

            producer.start();
            producer.send(new org.apache.rocketmq.common.message.Message(topic, "paid", "42", LONG.getBytes(UTF_8)));
            var level = new org.apache.rocketmq.common.message.Message(topic, "level".getBytes(UTF_8));
            level.setDelayTimeLevel(18);
            producer.send(level);
            mq.send(Message.to(topic).body("timed").delay(Duration.ofHours(1)));
            mq.recall(mq.send(Message.to(topic).body("cancelled").delay(Duration.ofHours(1))));
            mq.send(Message.to(topic).body("soon").delay(Duration.ofSeconds(4)));
        } finally {
            producer.shutdown();
        }

        String to = "file:" + directory.resolve("copy");
        Path output = directory.resolve("output");
        Process copy = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "copy",
                        SERVER.hostPort(),
                        to,
                        "--topic",
                        topic,
                        "--retry-for",
                        "10s")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(copy.waitFor()).as(Files.readString(output)).isZero();
        assertThat(output).content().containsPattern("retries +" + group + " +1 +1");

        try (TernMQ mq = TernMQ.open(to)) {
            Queue<ReceivedMessage> received = new ConcurrentLinkedQueue<>();
            mq.consumer(group).on(topic, received::add).start();
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(received)
                            .extracting(ReceivedMessage::text)
                            .containsExactlyInAnyOrder(LONG, "soon"));
            assertThat(received)
                    .anyMatch(order ->
                            order.keys().equals(List.of("42")) && order.tag().equals(Optional.of("paid")));
            assertThat(mq.admin().topic(topic).orElseThrow().waiting()).isEqualTo(2);
            try (Reader dead = mq.reader(mq.admin().deadLetterTopic(group)).open()) {
                assertThat(dead.read(10, PATIENCE))
                        .extracting(letter -> letter.topic() + " " + letter.text())
                        .containsExactly(topic + " dead");
            }
        }
    }
}
