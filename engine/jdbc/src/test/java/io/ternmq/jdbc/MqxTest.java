package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** The statement in the docs takes messages of MQX along. */
class MqxTest {

    private static final Path DOCS = Path.of("../../docs/reference/other-queues.md");

    @Test
    void messagesOfMqxComeInTheirOrderWithKeyAndTag() throws IOException {
        DatabaseServer database = DatabaseServer.shared(DatabaseKind.MARIADB);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (TernMQ mq = TernMQ.open(database.url())) {
            mq.admin().putTopic("orders", 8);
            mq.consumer("billing")
                    .on(
                            "orders",
                            message -> handled.add(message.key().orElse("none") + " "
                                    + message.tag().orElse("none") + " " + message.text()))
                    .ordered()
                    .start();
            database.execute(
                    "CREATE TABLE mqx_messages_orders_0 (`offset` bigint AUTO_INCREMENT PRIMARY KEY, message_id varchar(64),"
                            + " tag varchar(256), `key` varchar(256), body blob, born_time datetime NOT NULL)",
                    "INSERT INTO mqx_messages_orders_0 VALUES (1234, 'a', 'paid', '42', 'done before', now()),"
                            + " (1235, 'b', 'paid', '42', 'first', now()), (1236, 'c', NULL, '', 'second', now())",
                    statement());
            await().atMost(Duration.ofSeconds(25))
                    .untilAsserted(() -> assertThat(handled).containsExactly("42 paid first", "none none second"));
        }
    }

    private static String statement() throws IOException {
        return Arrays.stream(Files.readString(DOCS).split("```sql\n", -1))
                .filter(block -> block.contains("mqx_messages_orders_0"))
                .findFirst()
                .map(block -> block.substring(0, block.indexOf(";\n")))
                .orElseThrow();
    }
}
