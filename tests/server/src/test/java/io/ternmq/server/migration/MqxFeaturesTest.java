package io.ternmq.server.migration;

import static io.ternmq.server.migration.Features.assertConsumed;
import static io.ternmq.server.migration.Features.await;
import static io.ternmq.server.migration.Features.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.AllocationStrategies;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** MQX's description, feature by feature, against a MySQL or MariaDB server. */
@SuppressWarnings("try") // a subscription works while it is open, without being referenced
@Tag("soak")
class MqxFeaturesTest {
    private static String url;
    private static TernMQ mq;

    @BeforeAll
    static void open() {
        url = DatabaseServer.shared(DatabaseKind.MYSQL.isInstalled() ? DatabaseKind.MYSQL : DatabaseKind.MARIADB)
                .createDatabase("mqx");
        mq = TernMQ.at(url)
                .set("partitions", "16")
                .set("retention.time", "168h")
                .set("beat", "1s")
                .set("poll", "100ms")
                .open();
    }

    @AfterAll
    static void close() {
        if (mq != null) {
            mq.close();
        }
    }

    @Test
    void producerAndConsumerExamples() {
        List<String> bodies =
                numbers(100).stream().map(i -> "test message " + i).toList();
        for (int i = 0; i < bodies.size(); i++) {
            assertThat(mq.send(Message.to("test-topic").key(Integer.toString(i)).body(bodies.get(i)))
                            .id())
                    .isNotEmpty();
        }
        assertThat(mq.admin().topic("test-topic").orElseThrow().partitions()).hasSize(16);
        assertConsumed(mq, "test-topic", "test-group", bodies);
    }

    @Test
    void asynchronousSendsAndLookupByKeyAndTag() {
        mq.sendAsync(Message.to("indexed").key("42").tag("paid").body("found")).join();
        mq.sendAsync(List.of(Message.to("indexed").key("43").body("other"))).join();
        assertThat(mq.admin().messages("indexed").withKey("42", 10))
                .extracting(ReceivedMessage::text)
                .containsExactly("found");
        assertThat(mq.admin().messages("indexed").browse(MessageSelection.ALL.tag("paid")))
                .hasSize(1);
    }

    @Test
    void sendsAreReliableByTheDatabasesTransactions() throws Exception {
        mq.admin().putTopic("outbox", 1);
        try (Connection connection = DriverManager.getConnection(url)) {
            connection.setAutoCommit(false);
            mq.joining(connection).send(Message.to("outbox").body("rolled back"));
            connection.rollback();
            mq.joining(connection).send(Message.to("outbox").body("committed"));
            connection.commit();
        }
        assertConsumed(mq, "outbox", "relay", List.of("committed"));
    }

    @Test
    void tagFilters() {
        Features.filtersSelectByTagAndProperty(mq);
    }

    @Test
    void orderedMessages() {
        Features.messagesOfOneKeyStayInOrder(mq, 4);
    }

    @Test
    void delayedMessages() {
        Features.delayedMessagesWaitFromASecondToAYear(mq);
    }

    @Test
    void consumerGroupsAndBroadcast() {
        Features.eachGroupGetsEachMessageOnce(mq);
        Features.broadcastReachesEveryMember(mq);
    }

    @Test
    void threeRetriesAndThenADeadLetter() {
        Features.failuresAreRetriedAndThenDeadLettered(mq, 4);
    }

    @Test
    void partitionsAreRebalancedWhenAnInstanceJoinsAndLeaves() {
        mq.admin().putTopic("scaled", 4);
        Map<String, Integer> owned = new ConcurrentHashMap<>();
        try (var _ = member(mq, "first", owned)) {
            try (TernMQ second = TernMQ.at(url).set("beat", "1s").open();
                    var unusedSecond = member(second, "second", owned)) {
                await().untilAsserted(() -> assertThat(owned).isEqualTo(Map.of("first", 2, "second", 2)));
            }
            await().untilAsserted(() -> assertThat(owned).containsEntry("first", 4));
        }
    }

    private static Subscription member(TernMQ queue, String name, Map<String, Integer> owned) {
        return queue.consumer("scaling")
                .allocate(AllocationStrategies.average())
                .membership((members, partitions) -> owned.put(name, (int) partitions.stream()
                        .filter(partition -> partition.topic().equals("scaled"))
                        .count()))
                .on("scaled", message -> {})
                .start();
    }
}
