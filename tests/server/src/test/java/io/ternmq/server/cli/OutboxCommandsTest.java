package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Message;
import io.ternmq.MessageSelection;
import io.ternmq.ReceivedMessage;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The commands on an application's outbox, as an operator types them. */
class OutboxCommandsTest {

    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Test
    void rejectedAndDelayedMessagesAreListedRetriedAndCancelled() throws SQLException {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).createDatabase("outbox_commands");
        var tern = new ServerCommands(url);
        try (TernMQ mq = TernMQ.at("mem:").outbox(url).open();
                Connection connection = DriverManager.getConnection(url)) {
            mq.admin().putTopic("prices", 1, Map.of("cleanup.policy", "COMPACTION")); // rejects a message without a key
            connection.setAutoCommit(false);
            for (String id : new String[] {"wrong", "right"}) {
                mq.joining(connection).send(Message.to("prices").id(id).body("9.99"));
            }
            mq.joining(connection)
                    .send(Message.to("prices").id("later").key("a\u001b").delay(Duration.ofHours(1)));
            connection.commit();
            await().atMost(PATIENCE).until(() -> mq.admin().outbox().rejectedCount() == 2);

            tern.succeed("outbox status --json");
            assertThat(tern.out()).contains("\"sender\":\"outbox\"", "\"delayed\":1,\"rejected\":2");
            tern.succeed("outbox list");
            assertThat(tern.out())
                    .containsPattern("rejected .* outbox +prices +wrong .*key")
                    .containsPattern("delayed .* outbox +prices +later +a\\?\n");
            tern.succeed("outbox list --max 1 --json");
            assertThat(tern.out())
                    .contains("\"sender\":\"outbox\"", "\"body\":\"9.99\"")
                    .containsOnlyOnce("\"state\":\"rejected\"");

            tern.fail("outbox cancel wrong unknown --json");
            assertThat(tern.out()).isEqualTo("{\"cancelled\":1,\"missing\":[\"unknown\"]}\n");
            mq.admin().deleteTopic("prices");
            mq.admin().putTopic("prices", 1);
            tern.succeed("outbox retry --all-rejected --sender outbox");
            assertThat(tern.out()).isEqualTo("retried 1 messages\n");
            tern.succeed("outbox retry later");
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(mq.admin().messages("prices").browse(MessageSelection.ALL))
                                    .map(ReceivedMessage::id)
                                    .containsExactlyInAnyOrder("right", "later"));
            tern.succeed("outbox cancel --all-rejected --yes");
            assertThat(tern.out()).isEqualTo("cancelled 0 messages\n");
        }
        assertThat(tern.withInput("", "outbox", "list", "--sender", "shop", "--connect", url))
                .isEqualTo(2);
        assertThat(tern.err()).contains("--sender: 'shop' (expected: one of [outbox])");
        assertThat(tern.withInput("", "outbox", "retry", "--connect", url)).isEqualTo(2);
        assertThat(tern.err()).contains("either message ids or --all-rejected");
        assertThat(tern.withInput("", "outbox", "status", "--connect", "127.0.0.1:1"))
                .isEqualTo(2);
        assertThat(tern.err()).contains("the JDBC URL of the application's database");
    }
}
