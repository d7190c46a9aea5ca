package io.ternmq.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.BusyException;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.Schedule;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.SentMessage;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.server.PatientClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a server with three shards sends itself goes where a client would send it. */
@Tag("soak")
class OwnSendsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final List<String> KEYS =
            IntStream.range(0, 6).mapToObj(i -> "k" + i).toList();

    @TempDir
    private Path folder;

    @ParameterizedTest(name = "cluster: {0}")
    @ValueSource(booleans = {false, true})
    void everyOwnSendReachesThePartitionOfItsKey(boolean isCluster) throws Exception {
        try (KafkaSetup server = isCluster ? KafkaSetup.cluster(folder, 3) : KafkaSetup.server(folder, 3);
                TernMQ mq = open(server)) {
            ServerAdmin admin = EngineMQ.engineOf(mq).serverAdmin();
            Producer producer = mq.producer().timeout(PATIENCE).open();
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .untilAsserted(() -> admin.topics().createWithMap("failing", 1, "[0]"));
            admin.topics().createWithMap("uneven", 3, "[2,1,2]");
            admin.topics().createWithMap("grown", 1, "[1]");
            List<Transaction> prepared = new ArrayList<>();
            for (String key : KEYS) {
                producer.send(message("failing", key));
                producer.send(message("grown", key).delay(Duration.ofHours(1)));
                prepared.add(mq.prepare(message("grown", key)));
                mq.admin().schedules().put(Schedule.every(key, Duration.ofDays(365), message("uneven", key)));
            }
            admin.topics().growToTotal("grown", 5);

            prepared.forEach(Transaction::commit);
            assertThat(stored(mq, "grown")).as("when the commits return").hasSameSizeAs(KEYS);
            DelayedQueue delayed = mq.admin().delayed("grown");
            delayed.next(10).forEach(timer -> delayed.move(timer, Instant.now().plusSeconds(1)));
            KEYS.forEach(mq.admin().schedules()::run);
            for (String id : deadLetters(mq, KEYS.size())) {
                mq.admin().deadLetters("billing").redrive(id, dead -> dead.toTopic("uneven"));
                SentMessage resent =
                        admin.messages().resend("failing", id, new MessageAdmin.Edit("uneven", null, null));
                assertThat(stored(mq, "uneven"))
                        .anyMatch(message -> message.id().equals(resent.id())
                                && message.offset() == resent.offset()
                                && message.partition()
                                        .broker()
                                        .equals(admin.shards().get(resent.partitionNumber() == 1 ? 1 : 2)));
            }

            await().atMost(PATIENCE).until(() -> stored(mq, "grown").size() >= 2 * KEYS.size());
            assertAtTheirKeys(stored(mq, "grown"), 2, producer);
            assertAtTheirKeys(stored(mq, "uneven"), 3, producer);
        }
    }

    @Test
    void aRedriveReachesATopicInAnotherShard() throws Exception {
        try (KafkaSetup server = KafkaSetup.server(folder, 2);
                TernMQ mq = open(server)) {
            ServerAdmin admin = EngineMQ.engineOf(mq).serverAdmin();
            admin.topics().createWithTotal("single", 1, TopicAdmin.Change.NONE);
            mq.admin().putTopic("failing", 1);
            mq.producer()
                    .timeout(PATIENCE)
                    .selector((message, partitions) -> partitions.get(1))
                    .open()
                    .send(Message.to("failing").body("m"));
            String id = deadLetters(mq, 1).get(0);
            DeadLetterQueue dead = mq.admin().deadLetters("billing");

            await().atMost(PATIENCE)
                    .ignoreException(BusyException.class)
                    .untilAsserted(() -> dead.redrive(id, message -> message.toTopic("single")));

            assertThat(stored(mq, "single")).extracting(ReceivedMessage::id).containsExactly(id);
        }
    }

    private static void assertAtTheirKeys(List<ReceivedMessage> stored, int perKey, Producer producer) {
        assertThat(stored)
                .hasSize(perKey * KEYS.size())
                .allSatisfy(message -> assertThat(message.partition())
                        .isEqualTo(producer.send(message(message.topic(), message.text()))
                                .partition()));
        assertThat(stored.stream().map(message -> message.partition().broker()).distinct())
                .hasSizeGreaterThan(1);
    }

    private static List<String> deadLetters(TernMQ mq, int count) {
        DeadLetterQueue dead = mq.admin().deadLetters("billing");
        try (Receiver receiver = mq.receiver("billing", "failing").open()) {
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                receiver.receive(count, PATIENCE, Duration.ofSeconds(1)).forEach(Lease::deadLetter);
                return dead.unresolved() == count;
            });
        }
        return dead.browse(MessageSelection.ALL)
                .map(letter -> letter.message().id())
                .toList();
    }

    private static List<ReceivedMessage> stored(TernMQ mq, String topic) {
        return mq.admin().messages(topic).browse(MessageSelection.ALL).toList();
    }

    private static Message message(String topic, String key) {
        return Message.to(topic).key(key).body(key);
    }

    private static TernMQ open(KafkaSetup server) {
        return PatientClient.at(server.url())
                .transactions("shop", message -> TransactionChecker.Decision.UNKNOWN)
                .open();
    }
}
