package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.client.json.JsonObject;
import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics and groups with their settings, timed messages, and what is noted of all that. */
class SettingCommandsTest {

    @TempDir
    private static Path folder;

    private static ServerFixture server;

    private final ServerCommands tern = new ServerCommands(server.address());

    @BeforeAll
    static void startServer() {
        server = ServerFixture.start(folder.resolve("data"));
    }

    @AfterAll
    static void stopServer() {
        server.close();
    }

    @Test
    void creatingATopicThatExistsChangesOnlyWhatIsNamed() {
        tern.succeed("topic create wide --queues 8 --type fifo");
        tern.succeed("topic create wide");
        assertThat(tern.out()).isEqualTo("topic wide has 8 queues\n");
        assertThat(tern.err()).isEqualTo("topic wide already exists: nothing changed\n");
        tern.succeed("topic create wide --cleanup compaction --json");
        assertThat(tern.json().number("queues", 0)).isEqualTo(8);
        assertThat(tern.json().text("created", "")).isEqualTo("false");
        assertThat(tern.err()).isEqualTo("topic wide already exists: cleanup delete -> compaction\n");
        tern.succeed("topic describe wide --json");
        assertThat(tern.json().text("type", "")).isEqualTo("fifo");
        assertThat(tern.json().text("cleanup", "")).isEqualTo("compaction");
    }

    @Test
    void setsATopicAndNamesTheOneThatWasMeant() {
        tern.succeed("topic create invoices");
        tern.succeed("topic set invoices --queues 6 --permission read-only");
        assertThat(tern.out()).isEqualTo("topic invoices: queues 4 -> 6, permission read-write -> read-only\n");
        tern.succeed("topic set invoices --deduplicate 10m");
        assertThat(tern.out()).isEqualTo("topic invoices: deduplicate off -> 10m\n");
        tern.succeed("topic describe invoices");
        assertThat(tern.out()).contains("stores each id once within 10m");
        tern.succeed("topic set invoices --permission write-only");
        tern.succeed("topic list --json");
        assertThat(tern.out()).contains("{\"topic\":\"invoices\",\"queues\":0,\"permission\":\"write-only\"}");

        tern.fail("topic set invoicse --queues 6");
        assertThat(tern.err()).contains("topic 'invoicse' does not exist; did you mean 'invoices'?");
    }

    @Test
    void setsEverythingOfAGroup() {
        tern.succeed("group create billing --retries 5 --retry-delays 1s,10s,1m --rate 100 --byte-rate 1mb --json");
        assertThat(tern.json().text("created", "")).isEqualTo("true");
        tern.succeed("group describe billing --json");
        JsonObject settings = tern.json().object("settings");
        assertThat(settings.number("retries", 0)).isEqualTo(5);
        assertThat(settings.text("retry-delays", "")).isEqualTo("1s,10s,1m");
        assertThat(settings.number("rate", 0)).isEqualTo(100);
        assertThat(settings.number("byte-rate", 0)).isEqualTo(1 << 20);
        tern.succeed("group set billing --rate 0 --retry-delays 1s..10m --consuming off");
        assertThat(tern.out())
                .isEqualTo("group billing: retry-delays 1s,10s,1m -> 1s..10m, rate 100 -> 0, consuming on -> off\n");
        tern.succeed("group set billing --ordered on");
        assertThat(tern.out()).isEqualTo("group billing: ordered off -> on\n");
        tern.succeed("group delete billing");
        tern.fail("group set billing --rate 5");
    }

    @Test
    void listsMovesAndCancelsTimedMessages() {
        tern.succeed("pub reminders --body first --json", "--delay", "3 days");
        String first = tern.json().text("id", "");
        tern.succeed("pub reminders --body second --json", "--at", "in 1h");
        String second = tern.json().text("id", "");
        tern.succeed("timer list reminders");
        assertThat(tern.out()).containsSubsequence(second, first);
        tern.succeed("timer move reminders " + first + " --now");
        tern.succeed("sub reminders --group g-reminders --from earliest --count 1 --json");
        assertThat(tern.bodies()).containsExactly("first");
        tern.succeed("timer cancel reminders " + second);
        tern.succeed("timer list reminders --json");
        assertThat(tern.out()).isEqualTo("[]\n");
        tern.fail("timer cancel reminders " + second);
        assertThat(tern.err()).contains("no message with id '" + second + "' of topic reminders is pending");
    }

    @Test
    void notesWhoDidWhat() {
        tern.succeed("topic create noted");
        tern.succeed("topic delete noted");
        tern.succeed("audit --json");
        assertThat(tern.jsonLines())
                .filteredOn(line -> line.text("subject", "").equals("noted"))
                .allMatch(line -> line.text("who", "").startsWith(System.getProperty("user.name") + "@"))
                .extracting(line -> line.text("action", ""))
                .containsExactly("topic set", "topic delete");
        tern.succeed("topic list");
        assertThat(tern.out()).doesNotContain("TERN_AUDIT");
    }

    @Test
    void waitsForATopicThatDoesNotExistAndMissesNothingOfIt() {
        tern.succeed("topic create orders");
        tern.succeed("sub ordres --group g-orders --wait 1");
        assertThat(tern.err())
                .isEqualTo("tern sub: topic 'ordres' does not exist (did you mean 'orders'?); waiting for it\n");
    }
}
