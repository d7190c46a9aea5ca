package io.ternmq.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ternmq.Health;
import io.ternmq.InvalidRequestException;
import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class ServerOutboxTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @RegisterExtension
    static final RemoteServer SERVER = new RemoteServer();

    private static TernMQ open(TernMQBuilder queue, DatabaseKind kind, String name) {
        return PatientSends.of(queue.outbox(DatabaseServer.shared(kind).defaultUrl())
                .set("outbox.name", name)
                .open());
    }

    private static Connection begin(DatabaseKind kind) throws SQLException {
        Connection connection =
                DriverManager.getConnection(DatabaseServer.shared(kind).defaultUrl());
        connection.setAutoCommit(false);
        return connection;
    }

    @Test
    void joinedCallsAcceptAndRejectWhatTheServerDoes() throws SQLException {
        String topic = "华东区域电商平台订单支付成功通知"; // too long for a topic of the database
        try (TernMQ mq = open(SERVER.queue(), DatabaseKind.POSTGRESQL, "names");
                Connection connection = begin(DatabaseKind.POSTGRESQL)) {
            String id = mq.joining(connection).send(Message.to(topic)).id();
            assertThatThrownBy(() -> mq.joining(connection).recall(topic, "junk"))
                    .isInstanceOf(InvalidRequestException.class);
            ReservedSend timeout =
                    mq.joining(connection).reserve(Message.to(topic).delay(Duration.ofHours(1)));
            timeout.send();
            connection.commit();
            assertThat(mq.recall(timeout.receipt()))
                    .as("with the reservation's handle")
                    .isEqualTo(RecallResult.CANCELLED);
            await().atMost(PATIENCE)
                    .until(() -> mq.admin().messages(topic).find(id).isPresent());

            String handle = mq.send(Message.to("pending").delay(Duration.ofHours(1)))
                    .recallHandle()
                    .orElseThrow();
            assertThat(mq.recall(topic, handle)).as("with another topic").isEqualTo(RecallResult.UNKNOWN);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void sendsCommitWithoutAServerAndHaveOneEffectEachInOrder(DatabaseKind kind) throws Exception {
        String topic = "order.placed." + kind;
        Message order = Message.to(topic).orderingGroup("42");
        List<String> committed = new ArrayList<>();
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            try (TernMQ mq = open(TernMQ.at("tern://127.0.0.1:" + refusing.getLocalPort()), kind, "outage");
                    Connection connection = begin(kind)) {
                mq.joining(connection).send(order.body("rolled back"));
                connection.rollback();
                for (int i = 0; i < 40; i++) {
                    committed.add(mq.joining(connection).send(order).id());
                }
                mq.joining(connection).send(order.id(committed.get(0))); // as the relay repeats it after a crash
                committed.add(mq.joining(connection)
                        .send(order.delay(Duration.ofSeconds(1)))
                        .id());
                connection.commit();

                await().atMost(PATIENCE)
                        .until(() -> mq.admin().outboxLag().orElseThrow().messages() == 42);
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(mq.admin().health().reasons())
                                .anyMatch(reason -> reason.startsWith("outbox: 42 messages wait")));
                assertThat(problems(mq)).contains("outbox-backlog");
            }
        }

        try (TernMQ mq = open(SERVER.queue(), kind, "outage")) {
            for (String group : List.of("billing", "shipping")) {
                List<String> effects = new CopyOnWriteArrayList<>();
                mq.consumer(group + kind)
                        .on(
                                topic,
                                message -> mq.handleOnce(
                                        message, () -> begin(kind), connection -> effects.add(message.id())))
                        .ordered()
                        .start();
                await().atMost(PATIENCE).untilAsserted(() -> assertThat(effects).isEqualTo(committed));
            }
            await().until(() -> mq.admin().outboxLag().orElseThrow().messages() == 0);
            assertThat(problems(mq)).doesNotContain("outbox-backlog");
        }
    }

    @Test
    void healthReportsADatabaseThatDoesNotRespond() throws SQLException {
        try (TernMQ mq = open(SERVER.queue().set("outbox.prefix", "locked_"), DatabaseKind.POSTGRESQL, "locked");
                Connection connection = begin(DatabaseKind.POSTGRESQL);
                Statement statement = connection.createStatement()) {
            statement.execute("LOCK TABLE locked_part");

            assertThat(mq.admin().health().reasons()).contains("outbox: no response within 5 s");
            assertThat(problems(mq)).contains("outbox-unavailable");

            connection.rollback();
            await().atMost(PATIENCE).until(() -> !problems(mq).contains("outbox-unavailable"));
        }
    }

    private static List<String> problems(TernMQ mq) {
        return mq.admin().problems().stream().map(Health.Problem::kind).toList();
    }

    @Test
    void aRecallJoinsTheTransactionWhereverTheMessageWaits() throws SQLException {
        try (TernMQ mq = open(SERVER.queue(), DatabaseKind.POSTGRESQL, "recalls");
                Connection connection = begin(DatabaseKind.POSTGRESQL)) {
            Producer joined = mq.joining(connection);
            Message timeout = Message.to("timeouts").orderingGroup("42");
            SendReceipt onServer = mq.send(timeout.delay(Duration.ofHours(1)));
            assertThat(joined.recall(joined.send(timeout.delay(Duration.ofMillis(1)))))
                    .isEqualTo(RecallResult.CANCELLED);
            assertThat(joined.recall(onServer)).isEqualTo(RecallResult.UNKNOWN);
            SendReceipt kept = joined.send(timeout.delay(Duration.ofMillis(500)));
            connection.commit();

            await().untilAsserted(
                            () -> assertThat(mq.admin().messages("timeouts").browse(MessageSelection.ALL))
                                    .extracting(ReceivedMessage::id)
                                    .containsOnly(kept.id()));
            await().until(() -> mq.admin().delayed("timeouts").next(1).isEmpty());
            assertThat(mq.recall(kept)).isNotEqualTo(RecallResult.CANCELLED);
        }
    }

    @Test
    void aRelayedMessageHasTheFieldsOfADirectOne() throws SQLException {
        Message plain = Message.to("fields").body("text");
        byte[] one = {0, 0, 0, 1};
        try (TernMQ mq = open(SERVER.queue(), DatabaseKind.POSTGRESQL, "fields");
                Connection connection = begin(DatabaseKind.POSTGRESQL)) {
            for (Message message : List.of(
                    plain.keys(List.of("a b", "订单"))
                            .tag("paid")
                            .lane("blue")
                            .priority(3)
                            .property("outbox.topic", "\"x\""),
                    plain.binaryKey(one),
                    plain.header("n", one),
                    plain.binaryKey(new byte[] {-1})
                            .header("n", one)
                            .header("n", null)
                            .nullBody())) {
                String direct = mq.send(message).id();
                String relayed = mq.joining(connection).send(message).id();
                connection.commit();
                assertThat(fields(mq, relayed)).isEqualTo(fields(mq, direct));
            }
        }
    }

    private static List<Object> fields(TernMQ mq, String id) {
        ReceivedMessage found = await().until(
                        () -> mq.admin().messages("fields").find(id), Optional::isPresent)
                .orElseThrow();
        return List.of(
                found.text(),
                found.isBodyNull(),
                found.keys(),
                found.binaryKey().map(Arrays::toString),
                found.headers(),
                found.tag(),
                found.lane(),
                found.priority());
    }

    @Test
    void rejectionsAmongManyKeysLoseAndRepeatNothingElse() throws SQLException {
        try (TernMQ mq = open(SERVER.queue(), DatabaseKind.POSTGRESQL, "mixed");
                Connection connection = begin(DatabaseKind.POSTGRESQL)) {
            mq.admin().putTopic("stock", 1, Map.of("cleanup.policy", "COMPACTION"));
            var random = new Random(1);
            Map<String, List<String>> expected = new HashMap<>();
            for (int i = 0; i < 120; i++) {
                String shop = "shop" + random.nextInt(1 + random.nextInt(40));
                Message keyless = Message.to("stock").orderingGroup(shop).body("1");
                if (random.nextInt(10) == 0) {
                    mq.joining(connection).send(keyless);
                } else {
                    expected.computeIfAbsent(shop, any -> new ArrayList<>())
                            .add(mq.joining(connection)
                                    .send(keyless.key("item" + i))
                                    .id());
                }
            }
            connection.commit();

            await().atMost(PATIENCE).untilAsserted(() -> {
                Map<String, List<String>> relayed = mq.admin()
                        .messages("stock")
                        .browse(MessageSelection.ALL)
                        .sorted(Comparator.comparingLong(ReceivedMessage::offset))
                        .collect(Collectors.groupingBy(
                                each -> each.orderingGroup().orElseThrow(),
                                Collectors.mapping(ReceivedMessage::id, Collectors.toList())));
                assertThat(relayed).isEqualTo(expected);
            });
        }
    }

    @Test
    void aRejectedMessageWaitsAsADeadLetterUntilItIsRetried() throws SQLException {
        try (TernMQ mq = open(SERVER.queue(), DatabaseKind.POSTGRESQL, "rejections");
                TernMQ outbox = DatabaseQueue.of(DatabaseKind.POSTGRESQL, "tern_outbox_")
                        .open();
                Connection connection = begin(DatabaseKind.POSTGRESQL)) {
            mq.admin().putTopic("prices", 1, Map.of("cleanup.policy", "COMPACTION"));
            Message price = Message.to("prices").orderingGroup("shop").body("1");
            List<SendReceipt> sent = mq.joining(connection).send(List.of(price.key("a"), price, price.key("b")));
            connection.commit();

            await().until(() ->
                    mq.admin().messages("prices").find(sent.get(2).id()).isPresent());
            assertThat(mq.admin().health().reasons()).anyMatch(reason -> reason.startsWith("outbox: 1 rejected"));
            assertThat(problems(mq)).contains("outbox-rejected");

            mq.admin().deleteTopic("prices");
            mq.admin().putTopic("prices", 1);
            assertThat(outbox.admin().deadLetters("rejections").retryAll())
                    .as("as in release 0.3")
                    .isEqualTo(1);
            await().until(() ->
                    mq.admin().messages("prices").find(sent.get(1).id()).isPresent());
            await().atMost(PATIENCE).until(() -> !problems(mq).contains("outbox-rejected"));
        }
    }
}
