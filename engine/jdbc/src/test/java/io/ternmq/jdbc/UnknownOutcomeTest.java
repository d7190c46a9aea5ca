package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.jdbc.server.Queries;
import io.ternmq.jdbc.sql.SqlFailures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A proxy reports an error of its own, although the database may have stored the send. */
class UnknownOutcomeTest {

    private static final String TIMEOUT = "Max connect timeout reached";

    private final AtomicBoolean isArmed = new AtomicBoolean();

    private TernMQ open(DatabaseServer database, String failingText, boolean runsFirst) {
        SqlProxy proxy = new SqlProxy(database.url())
                .intercepting(
                        SqlProxy.failing(isArmed, failingText, runsFirst, new SQLException(TIMEOUT, "HY000", 9001)));
        return TernMQ.at("jdbc:")
                .using(proxy.dataSource())
                .set("prefix", "unknown_")
                .open();
    }

    private static Producer withoutRetries(TernMQ mq) {
        return mq.producer().timeout(Delivered.TIMEOUT).attempts(1).open();
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, plain, unknown_append_",
        "MARIADB, plain, unknown_append_",
        "MARIADB, deduplicated, unknown_append_unique_",
        "MARIADB, delayed, INSERT INTO `mysql`.unknown_waiting"
    })
    void aSendThatWasStoredSucceedsAndIsStoredOnce(DatabaseKind kind, String topic, String statement) throws Exception {
        DatabaseServer database = DatabaseServer.shared(kind);
        try (TernMQ mq = open(database, statement, true)) {
            mq.admin()
                    .putTopic(topic, 1, topic.equals("deduplicated") ? Map.of("deduplication.window", "1h") : Map.of());
            Message message = Message.to(topic).body("paid");
            boolean isDelayed = topic.equals("delayed");

            isArmed.set(true);
            SendReceipt receipt = withoutRetries(mq).send(isDelayed ? message.delay(Duration.ofHours(1)) : message);

            assertThat(isArmed).isFalse();
            assertThat(
                            isDelayed
                                    ? Queries.number(
                                            database.url(),
                                            "SELECT count(*) FROM unknown_waiting WHERE id = '" + receipt.id() + "'")
                                    : mq.admin().topic(topic).orElseThrow().messages())
                    .isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void aSendThatWasNotStoredFailsWithTheCause(DatabaseKind kind) {
        try (TernMQ mq = open(DatabaseServer.shared(kind), "unknown_append_", false)) {
            mq.admin().putTopic("absent", 1);

            isArmed.set(true);
            assertThatThrownBy(() -> withoutRetries(mq).send(Message.to("absent")))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining(TIMEOUT);

            assertThat(mq.admin().topic("absent").orElseThrow().messages()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            23505, 0,    false
            40001, 1213, false
            42501, 0,    false
            53100, 0,    false
            HY000, 1205, false
            HY000, 1114, false
            08S01, 1153, false
            08006, 0,    true
            40003, 0,    true
            57014, 0,    true
            70100, 1317, true
            XX000, 0,    true
            HY000, 2013, true
                 , 0,    true
            """)
    void onlyAKnownRejectionRulesOutACommit(String state, int code, boolean mayHaveCommitted) {
        assertThat(SqlFailures.mayHaveCommitted(new SQLException("failed", state, code)))
                .isEqualTo(mayHaveCommitted);
    }
}
