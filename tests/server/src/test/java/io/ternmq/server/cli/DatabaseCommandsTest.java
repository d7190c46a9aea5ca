package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.Lease;
import io.ternmq.Receiver;
import io.ternmq.Retry;
import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import io.ternmq.protocol.message.PropertyNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The commands on a queue in a database, as an operator types them. */
class DatabaseCommandsTest {

    @Test
    void topicsMessagesGroupsAndDeadLetters() throws IOException {
        String url = DatabaseServer.shared(DatabaseKind.POSTGRESQL).url();
        var tern = new ServerCommands(url);

        tern.fail("topic list"); // who only looks makes no tables
        assertThat(tern.err()).contains("schema postgresql");
        tern.succeed("topic create orders --queues 2 --json");
        assertThat(tern.out()).isEqualTo("{\"topic\":\"orders\",\"queues\":2,\"created\":true}\n");
        tern.succeed("health");
        assertThat(tern.out()).isEqualTo("up\n");
        tern.succeed("doctor");
        assertThat(tern.out())
                .containsPattern("ok +health")
                .containsPattern("skip +node")
                .containsPattern("ok +groups");

        tern.succeed("pub orders --tag paid --key 42 --property colour=red --body hello");
        assertThat(tern.out()).matches("sent [0-9A-F]{32} to orders/database/\\d at offset 0\n");
        tern.succeed("pub orders --body later --delay 1h --json");
        assertThat(tern.json().text("recallHandle", "")).isNotEmpty();
        tern.succeed("topic describe orders");
        assertThat(tern.out()).contains("topic orders: 2 partitions, 1 messages, 1 more are delayed");
        tern.succeed("list orders --key 42 --json");
        assertThat(tern.json().object("properties").text("colour", "")).isEqualTo("red");
        tern.succeed("sub orders --group billing --from earliest --count 1 --wait 30s --json");
        assertThat(tern.json().text("body", "")).isEqualTo("hello");
        assertThat(tern.json().text("tag", "")).isEqualTo("paid");

        tern.succeed("group describe billing");
        assertThat(tern.out()).startsWith("group billing: 0 members, lag 0\n");
        tern.succeed("group reset billing --topic orders --to earliest");
        tern.succeed("definitions export");
        String exported = tern.out();
        Path file = Files.createTempFile("definitions", ".yaml");
        Files.writeString(file, exported.replace("retriesMax: 16", "retriesMax: 15"));
        tern.succeed("apply " + file);
        assertThat(tern.out()).isEqualTo("updated group billing: retriesMax 16 -> 15\n1 change applied\n");
        Files.writeString(file, Files.readString(file) + "users: [{name: shop}]\n");
        tern.succeed("apply " + file);
        assertThat(tern.out()).contains("note: users: not applied");
        Files.delete(file);
        tern.succeed("group list --json");
        assertThat(tern.out()).contains("{\"group\":\"billing\",\"members\":0,\"lag\":1,\"paused\":\"no\"}");
        redrivesADeadLetterOnce(tern, url);
        reschedulesAndCancelsDelayedMessages(tern);
        changesSettingsAndSchedules(tern);
        sendsWithAPriorityAndAnId(tern);
        namesADuplicateAndStoresARepairedDeadLetter(tern, url);
        searchesAndTraces(tern);
        sendsWithAnExpiry(tern);
        keepsBinaryFields(tern, url);
        replacesAndCancelsAKeyedJob(tern);
        reportsTheQueueCountAfterAShrink(tern);
        tern.succeed("topic delete orders");
        tern.fail("topic delete orders");
        assertThat(tern.err()).contains("topic 'orders' does not exist");
    }

    static void keepsBinaryFields(ServerCommands tern, String address) {
        String binary = """
                "binary":{"key":"AP8=","nullBody":true,"headers":[{"name":"a","encoding":"text","value":"1"},\
                {"name":"b","encoding":"text"},{"name":"a","encoding":"base64","value":"AAE="}]}""";
        tern.succeed("pub binary --binary-key 0x00ff --header a=1 --header b --header a=0x0001 --null-body");
        tern.succeed("list binary --binary-key 00ff");
        assertThat(tern.out()).endsWith("  keys=0x00ff  (null)\n");
        tern.succeed("sub binary --group binary-readers --from earliest --count 1 --wait 60s --json");
        assertThat(tern.out()).contains(binary);

        assertThat(tern.withInput(tern.out(), "pub", "binary-imported", "--connect", address, "--json"))
                .isZero();
        tern.succeed("list binary-imported --json");
        assertThat(tern.out()).contains(binary);
    }

    static void reportsTheQueueCountAfterAShrink(ServerCommands tern) {
        tern.succeed("topic create shrunk --queues 8");
        tern.succeed("topic set shrunk --queues 4");
        assertThat(tern.out()).isEqualTo("topic shrunk: partitions 8 -> 4\n");
        tern.succeed("topic set shrunk --queues 4");
        assertThat(tern.out()).isEqualTo("topic shrunk: nothing changed\n");
        tern.succeed("topic set shrunk --queues 8");
        assertThat(tern.out()).isEqualTo("topic shrunk: partitions 4 -> 8\n");
        tern.succeed("topic delete shrunk");
    }

    static void sendsWithAnExpiry(ServerCommands tern) {
        tern.succeed("topic create codes --queues 1");
        tern.succeed("pub codes --expire-after 1ms --body stale");
        tern.succeed("pub codes --expire-after 1h --body fresh");
        tern.succeed("sub codes --group g-codes --from earliest --count 1 --wait 60s --json");
        assertThat(tern.bodies()).containsExactly("fresh");
        tern.misuse("pub codes --expire-after 0s --body x");
        tern.misuse("pub codes --expire-after 1s --expire-at 2999-01-01 --body x");
    }

    static void namesADuplicateAndStoresARepairedDeadLetter(ServerCommands tern, String address) {
        tern.succeed("topic create payments --partitions 1");
        tern.succeed("topic set payments --deduplicate 1d");
        tern.succeed("pub payments --id p1 --body EURO");
        tern.succeed("pub payments --id p1 --body again");
        assertThat(tern.out()).matches("not stored: p1 is a duplicate of the message in \\S+ at offset 0\n");
        tern.succeed("pub payments --id p1 --body again --json");
        assertThat(tern.out()).contains("\"duplicate\":true");
        try (TernMQ mq = TernMQ.open(address);
                Receiver receiver = mq.receiver("payer", "payments").open()) {
            await().atMost(Duration.ofSeconds(30)).pollInSameThread().until(() -> {
                receiver.receive(1, Duration.ofHours(1), Duration.ofMillis(200)).forEach(Lease::deadLetter);
                return mq.admin().deadLetters("payer").unresolved() == 1;
            });
        }

        tern.succeed("dlq export payer");
        assertThat(tern.withInput(tern.out().replace("EURO", "EUR"), "pub", "payments", "--connect", address, "--json"))
                .isZero();

        tern.succeed("list payments --json");
        assertThat(tern.bodies()).containsExactly("EURO", "EUR");
        tern.succeed("dlq purge payer --yes");
    }

    static void searchesAndTraces(ServerCommands tern) {
        tern.succeed("topic create searched --partitions 1");
        tern.succeed("pub searched --id first --key k --body {\"customer\":{\"id\":42}}");
        tern.succeed("pub searched --key k --body {\"customer\":{\"id\":420},\"note\":\"late\"}");
        tern.succeed("list searched --field customer.id=42 --json");
        assertThat(tern.json().text("id", "")).isEqualTo("first");
        tern.succeed("list searched --text late --key k");
        assertThat(tern.out().lines()).singleElement().asString().contains("420");
        tern.succeed("list searched --to-time 2020-01-01");
        assertThat(tern.out()).isEmpty();
        tern.succeed("list searched --key k --to-time", "in 1h");
        assertThat(tern.out().lines()).hasSize(2);
        tern.misuse("list searched --field customer");
        tern.misuse("list searched --id first --text late");

        tern.succeed("sub searched --group searcher --from earliest --count 2 --wait 30s");
        await().atMost(Duration.ofSeconds(30)).pollInSameThread().untilAsserted(() -> {
            tern.succeed("trace searched first");
            assertThat(tern.out()).contains("\"id\":42").containsPattern("searcher +done");
        });
        tern.succeed("trace payments p1 --json");
        assertThat(tern.out()).contains("\"group\":\"payer\"");
        tern.fail("trace searched missing");
    }

    static void sendsWithAPriorityAndAnId(ServerCommands tern) {
        tern.succeed("topic create urgent --queues 4 --type priority --deduplicate 10m");
        for (int i = 0; i < 2; i++) {
            tern.succeed("pub urgent --priority 2 --id order-42 --body hello");
            assertThat(tern.out())
                    .matches((i == 0 ? "sent order-42 to" : "not stored: order-42 .* in")
                            + " urgent/.*/2 at offset 0\n");
        }
        tern.succeed("list urgent --json");
        assertThat(tern.json().object("properties").text(PropertyNames.PRIORITY, ""))
                .isEqualTo("2");
        tern.misuse("pub urgent --priority -1 --body hello");
        tern.misuse("pub urgent --id order-42 --body hello --count 2");
        tern.misuse("pub urgent --id order-42");
    }

    private static void changesSettingsAndSchedules(ServerCommands tern) {
        tern.succeed("topic set orders --deduplicate 10m");
        assertThat(tern.out()).isEqualTo("topic orders: deduplicate off -> 10m\n");
        tern.succeed("topic set orders --permission read-only");
        assertThat(tern.out()).isEqualTo("topic orders: permission read-write -> read-only\n");
        tern.succeed("topic set orders --permission read-write");
        tern.succeed("group create billing");
        assertThat(tern.out()).isEqualTo("group billing already exists\n");
        tern.succeed("group set billing --consuming off --retries 3");
        assertThat(tern.out()).isEqualTo("group billing: retries 15 -> 3, consuming on -> off\n");
        tern.succeed("group describe billing");
        assertThat(tern.out()).endsWith("settings: retries 3, consuming off\n");
        tern.misuse("group set billing --rate 5");

        tern.succeed("schedule put nightly --topic orders --every 24h --body tick");
        tern.succeed("schedule list --json");
        assertThat(tern.out()).contains("\"schedule\":\"nightly\"");
        tern.succeed("schedule delete nightly");
    }

    private static void redrivesADeadLetterOnce(ServerCommands tern, String url) {
        try (TernMQ mq = TernMQ.open(url)) {
            mq.consumer("failing")
                    .on("orders", order -> {
                        throw new IllegalStateException("no");
                    })
                    .retry(Retry.every(Duration.ofMillis(10)).attempts(1))
                    .start();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> mq.admin().groups().contains("failing")
                            && mq.admin()
                                    .topic(mq.admin().deadLetterTopic("failing"))
                                    .isPresent());
        }
        tern.succeed("dlq show failing --json");
        assertThat(tern.json().text("originTopic", "")).isEqualTo("orders");
        tern.succeed("dlq redrive failing --all");
        assertThat(tern.out()).isEqualTo("redrove 1 dead letters of group failing, 0 left\n");
        tern.succeed("dlq redrive failing --all");
        assertThat(tern.out()).startsWith("redrove 0 dead letters");
        tern.succeed("dlq list --json");
        assertThat(tern.out()).contains("\"group\":\"failing\",\"deadLetters\":1,\"redriven\":1,\"left\":0");
        tern.succeed("sub orders --group after --from earliest --count 2 --wait 30s --json");
        assertThat(tern.out()).contains("REDRIVEN_FROM");
        sendsADeadLetterWithChanges(tern);
        tern.succeed("dlq retry failing --offset 0");
        assertThat(tern.out()).isEqualTo("retried 1 dead letters of group failing, 0 left\n");
        tern.succeed("dlq purge failing --yes");
        tern.succeed("dlq list --json");
        assertThat(tern.out()).isEqualTo("[]\n");
    }

    private static void sendsADeadLetterWithChanges(ServerCommands tern) {
        tern.fail("dlq edit failing --offset 0 --body mended --to missing");
        assertThat(tern.err()).contains("topic 'missing' does not exist");
        tern.succeed("dlq edit failing --offset 0 --body mended --tag checked --property colour=blue --json");
        String id = tern.json().text("id", "");
        assertThat(tern.json().text("topic", "")).isEqualTo("orders");
        tern.succeed("dlq edit failing --id " + id + " --key 43");
        assertThat(tern.out()).isEqualTo("sent dead letter 0 of group failing, changed, to orders\n");
        tern.fail("dlq edit failing --id " + id + "0 --key 43");
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            tern.succeed("list orders --key 42 --json");
            assertThat(tern.out()).contains("\"body\":\"mended\"", "\"tag\":\"checked\"", "\"colour\":\"blue\"");
            tern.succeed("list orders --key 43 --json");
            assertThat(tern.json().text("body", "")).isEqualTo("hello");
        });
    }

    private static void reschedulesAndCancelsDelayedMessages(ServerCommands tern) {
        tern.succeed("timer list orders --json");
        assertThat(tern.out()).startsWith("[{\"topic\":\"orders\",\"id\":\"").contains("\"recallHandle\":\"");
        String moved = tern.out().split("\"", -1)[7];
        tern.succeed("pub orders --body never --delay 2h --json");
        String cancelled = tern.json().text("id", "");
        tern.succeed("timer cancel orders " + cancelled);
        assertThat(tern.out()).isEqualTo("cancelled " + cancelled + "\n");
        tern.fail("timer cancel orders " + cancelled);
        assertThat(tern.err()).contains("no message with id '" + cancelled + "'");
        tern.succeed("timer move orders " + moved + " --now");
        assertThat(tern.out()).startsWith(moved + " is due ");
        tern.succeed("sub orders --group late --from earliest --count 5 --wait 30s --json");
        assertThat(tern.out()).contains("\"body\":\"later\"").doesNotContain("never");
        tern.succeed("timer list");
        assertThat(tern.out()).doesNotContain(moved);
    }

    @Test
    void serverOnlyCommandsAreRejectedByNameWithoutTheAddress() {
        var tern = new ServerCommands("jdbc:postgresql://127.0.0.1:1/shop?password=secret");
        tern.misuse("topic create orders --cleanup compaction");
        assertThat(tern.err()).contains("tern topic create: '--cleanup compaction' is only for a server");
        for (String command : new String[] {"audit", "user list", "bench"}) {
            tern.misuse(command);
            assertThat(tern.err()).startsWith("tern " + command.split(" ", 2)[0] + ": only for a server");
        }
        tern.fail("health --json");
        assertThat(tern.json().text("status", "")).isEqualTo("DOWN");
        assertThat(tern.out() + tern.err()).doesNotContain("secret");
        tern = new ServerCommands("jdbc:oracle:thin:shop/secret");
        tern.misuse("topic list");
        assertThat(tern.err()).contains("no driver for jdbc:oracle").doesNotContain("secret");
    }

    @Test
    void theScriptForADbaIsPrintedWithoutADatabase() {
        var tern = new CommandRun();
        assertThat(tern.run("schema", "mysql", "--prefix", "shop_")).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).contains("CREATE TABLE IF NOT EXISTS shop_part");
        assertThat(tern.run("schema", "oracle")).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains("expected: schema and one of [mysql, postgresql]");
    }

    static void replacesAndCancelsAKeyedJob(ServerCommands tern) {
        tern.succeed("pub keyed --body 1 --replacing doc-42 --delay 1h");
        assertThat(tern.out()).isEqualTo("added job doc-42\n");
        tern.succeed("pub keyed --body 2 --replacing doc-42 --delay 1h --at-most 2h --id two --json");
        assertThat(tern.json().text("result", "")).isEqualTo("replaced");
        tern.succeed("pub keyed --body 3 --unless-pending doc-42 --delay 1h");
        assertThat(tern.out()).isEqualTo("skipped job doc-42\n");
        tern.succeed("timer list keyed");
        assertThat(tern.out()).contains("JOB", "doc-42");
        tern.succeed("timer cancel keyed --job doc-42");
        tern.fail("timer cancel keyed --job doc-42");
        assertThat(tern.out()).isEqualTo("no job doc-42 is pending\n");
        tern.succeed("topic delete keyed");
    }
}
