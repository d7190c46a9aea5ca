package io.ternmq.stacks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ternmq.InvalidRequestException;
import io.ternmq.Lease;
import io.ternmq.Message;
import io.ternmq.ReceivedMessage;
import io.ternmq.Receiver;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.transaction.jdbc.JdbcTransactionFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** MyBatis commits when it closes a session in which it has seen no write, even after an exception. */
class MyBatisOnceTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Hides the origin of the connection from its callers. */
    private record UnitOfWork(SqlSession session) {
        Connection connection() {
            return session.getConnection();
        }
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, false, SIMPLE", "MARIADB, true, BATCH"})
    void onlyASessionThatCommitsRecordsItsMessageAndSends(DatabaseKind kind, boolean hasOutbox, ExecutorType executor) {
        try (var pool = new HikariDataSource()) {
            pool.setJdbcUrl(DatabaseServer.shared(kind).createDatabase("mybatis_once"));
            SqlSessionFactory sessions = new SqlSessionFactoryBuilder()
                    .build(new Configuration(new Environment("shop", new JdbcTransactionFactory(), pool)));
            TernMQBuilder queue = hasOutbox
                    ? TernMQ.at("mem:").outbox(pool)
                    : TernMQ.at("jdbc:").using(pool);
            try (TernMQ mq = queue.open()) {
                mq.producer().timeout(PATIENCE).open().send(Message.to("orders").body("42"));
                ReceivedMessage order = first(mq, "orders");

                for (String attempt : List.of("failed", "shipped")) {
                    try (SqlSession session = sessions.openSession(executor)) {
                        assertThatThrownBy(() -> mq.once(order, new UnitOfWork(session).connection()))
                                .isInstanceOf(InvalidRequestException.class)
                                .hasMessageContaining("the session itself");
                        assertThat(mq.once(order, session)).isTrue();
                        mq.joining(session)
                                .send(Message.to("parcels").orderingGroup("42").body(attempt));
                        if (attempt.equals("shipped")) {
                            session.commit();
                        }
                    }
                }

                try (SqlSession session = sessions.openSession(executor)) {
                    assertThat(mq.once(order, session)).isFalse();
                }
                assertThat(first(mq, "parcels").text()).isEqualTo("shipped");
            }
        }
    }

    private static ReceivedMessage first(TernMQ mq, String topic) {
        try (Receiver receiver = mq.receiver("shipping", topic).open()) {
            List<Lease> leases = receiver.receive(1, Duration.ofMinutes(5), PATIENCE);
            return leases.getFirst().message();
        }
    }
}
