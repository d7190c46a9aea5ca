package io.ternmq.spring.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.TernMQ;
import io.ternmq.TransactionChecker;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.transaction.annotation.Transactional;

/** Messages and the row that they tell of: in one database, and with a queue elsewhere. */
@DirtiesContext // closed while its database is there
@SpringBootTest(
        classes = TransactionTest.Bookshop.class,
        properties = {
            "spring.application.name=bookshop",
            "ternmq.address=jdbc:",
            "ternmq.connections.later.address=mem:",
            "ternmq.connections.later.transactions=after-commit",
            "ternmq.connections.prepared.address=mem:",
            "ternmq.connections.prepared.transactions=prepared"
        })
class TransactionTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({Sales.class, Heard.class})
    static class Bookshop {

        @Bean
        TransactionChecker checker(JdbcTemplate jdbc) {
            return prepared -> jdbc.queryForList("SELECT id FROM sale WHERE id = ?", prepared.text())
                            .isEmpty()
                    ? TransactionChecker.Decision.ROLLBACK
                    : TransactionChecker.Decision.COMMIT;
        }
    }

    static class Heard {
        final BlockingQueue<String> sales = new LinkedBlockingQueue<>();

        @TernListener(topics = "sales", group = "joined")
        void joined(String id) {
            sales.add("joined " + id);
        }

        @TernListener(topics = "sales", group = "later", connection = "later")
        void later(String id) {
            sales.add("later " + id);
        }

        @TernListener(topics = "sales", group = "prepared", connection = "prepared")
        void prepared(String id) {
            sales.add("prepared " + id);
        }
    }

    static class Sales {
        private final JdbcTemplate jdbc;
        private final TernTemplate joined;
        private final TernTemplate later;
        private final TernTemplate prepared;

        Sales(
                JdbcTemplate jdbc,
                TernTemplate joined,
                @Qualifier("later") TernTemplate later,
                @Qualifier("prepared") TernTemplate prepared) {
            this.jdbc = jdbc;
            this.joined = joined;
            this.later = later;
            this.prepared = prepared;
            jdbc.execute("CREATE TABLE IF NOT EXISTS sale (id VARCHAR(20) PRIMARY KEY)");
        }

        @Transactional
        public void sell(String id, Runnable last) {
            jdbc.update("INSERT INTO sale VALUES (?)", id);
            joined.send("sales", id);
            later.send("sales", id);
            prepared.send("sales", id);
            last.run();
        }
    }

    private static DatabaseServer database;

    /** Runs outside Spring's startup, which would turn a missing PostgreSQL from a skip into a failure. */
    @BeforeAll
    static void startDatabase() {
        database = DatabaseServer.shared(DatabaseKind.POSTGRESQL);
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        properties.add("spring.datasource.url", database::url);
    }

    @Autowired
    private Sales sales;

    @Autowired
    private Heard heard;

    @Autowired
    private TernMQ queue;

    @Autowired
    @Qualifier("later")
    private TernMQ later;

    private String next() throws InterruptedException {
        return heard.sales.poll(20, TimeUnit.SECONDS);
    }

    @Test
    void aMessageIsSeenWhenItsRowIsAndNeverWithoutIt() throws InterruptedException {
        assertThat(queue).isNotSameAs(later);
        assertThatThrownBy(() -> sales.sell("undone", () -> {
                    throw new IllegalStateException("no money");
                }))
                .hasMessage("no money");
        sales.sell("done", () -> assertThat(heard.sales).isEmpty());
        assertThat(new String[] {next(), next(), next()})
                .containsExactlyInAnyOrder("joined done", "later done", "prepared done");
        assertThat(heard.sales).isEmpty();
    }
}
