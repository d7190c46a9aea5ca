package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.MessageType;
import io.ternmq.TernMQ;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonObject;
import io.ternmq.server.PatientClient;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every command against a server in this process; each test has topics and groups of its own. */
class ClientCommandsTest {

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
    void sendsAndConsumesAMessageWithEverythingOnIt() {
        tern.succeed("pub orders --tag paid --key 42 --key 43 --property colour=red --body hello");
        assertThat(tern.out()).matches("sent [0-9A-F]{32} to orders/broker-a/\\d at offset 0\n");
        tern.succeed("sub orders --group billing --from earliest --count 1 --json");
        JsonObject message = tern.json();
        assertThat(message.text("body", "")).isEqualTo("hello");
        assertThat(message.text("tag", "")).isEqualTo("paid");
        assertThat(message.text("keys", "")).isEqualTo("42 43");
        assertThat(message.object("properties").text("colour", "")).isEqualTo("red");
    }

    @Test
    void keepsBinaryFields() {
        DatabaseCommandsTest.keepsBinaryFields(tern, server.address());
        DatabaseCommandsTest.replacesAndCancelsAKeyedJob(tern);
        tern.misuse("pub binary --body x --binary-key 0xf");
        assertThat(tern.err()).contains("--binary-key: '0xf' (expected: two hexadecimal digits");
        tern.misuse("pub binary --body x --null-body");
        tern.misuse("pub binary --body x --key a --binary-key ff");
    }

    @Test
    void showsMessagesToPeopleOnALineEach() {
        tern.succeed("pub people --tag t --key k --body hello");
        tern.succeed("sub people --group readers --from earliest --count 1");
        assertThat(tern.out()).matches("\\d/0  20\\d\\d-.*Z  [0-9A-F]{32}  tag=t  keys=k  hello\n");
    }

    @Test
    void declaresTheKindOfMessagesThatATopicTakesAndKeepsItUntilAnotherIsSaid() {
        GrpcRoutes routes = new GrpcRoutes(server.server().grpcPort());
        tern.succeed("topic create typed --queues 2 --type fifo --json");
        assertThat(tern.json().text("type", "")).isEqualTo("fifo");
        assertThat(routes.takenBy("typed")).containsExactly(MessageType.FIFO);
        tern.succeed("topic create typed --queues 3");
        assertThat(tern.out()).isEqualTo("topic typed has 3 partitions\n");
        assertThat(routes.takenBy("typed")).containsExactly(MessageType.FIFO);
        tern.succeed("topic create typed --queues 3 --type Delay");
        assertThat(tern.out()).isEqualTo("topic typed has 3 partitions for delay messages\n");
        assertThat(routes.takenBy("typed")).containsExactly(MessageType.DELAY);
    }

    @Test
    void reportsTheQueueCountAfterAShrink() {
        DatabaseCommandsTest.reportsTheQueueCountAfterAShrink(tern);

        // The Java client keeps the removed queues readable by lowering only the number of write queues.
        try (TernMQ mq = PatientClient.open("tern://" + server.address())) {
            mq.admin().putTopic("shrunk-in-java", 8);
            mq.admin().putTopic("shrunk-in-java", 4);
        }
        tern.succeed("topic set shrunk-in-java --queues 8");
        assertThat(tern.out()).isEqualTo("topic shrunk-in-java: partitions 4 -> 8\n");
    }

    @Test
    void sendsEachLineOfStandardInput() {
        assertThat(tern.withInput("one\n\ntwo\nthree\n", "pub", "lines", "--connect", server.address(), "--json"))
                .isEqualTo(ExitStatus.OK);
        assertThat(tern.jsonLines())
                .extracting(line -> line.text("topic", ""))
                .containsOnly("lines")
                .hasSize(3);
        tern.succeed("sub lines --group g-lines --from earliest --count 3 --json");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("one", "two", "three");
    }

    @Test
    void manyLinesKeepTheirOrderAndTheirFields() {
        List<String> lines =
                IntStream.range(0, 5_000).mapToObj(i -> "line " + i).toList();
        tern.succeed("topic create many --partitions 1");
        String pub = "pub many --key k --tag t --property colour=red --timeout 60s --connect " + server.address();
        assertThat(tern.withInput(String.join("\n", lines), pub.split(" ", -1))).isEqualTo(ExitStatus.OK);
        assertThat(tern.out()).contains(" at offset 19\nsent 5,000 messages in ");

        tern.succeed("list many --max 6000 --json");
        assertThat(tern.bodies()).isEqualTo(lines);
        assertThat(tern.out().lines())
                .allMatch(line -> line.contains("\"tag\":\"t\",\"keys\":\"k\"") && line.contains("red"));
        tern.succeed("sub many --group g-many --count 1234 --json");
        assertThat(tern.bodies()).isEqualTo(lines.subList(0, 1_234));
        tern.succeed("sub many --group g-many --count 3766 --json");
        assertThat(tern.bodies()).isEqualTo(lines.subList(1_234, 5_000));

        tern.succeed("list many --max 6000 --key k --partition 0");
        List<String> browsed = tern.out().lines().toList();
        assertThat(browsed).hasSize(5_000);
        tern.succeed("list many --max 6000");
        assertThat(tern.out().lines().toList()).isEqualTo(browsed);
        tern.succeed("list many --from-offset 2345 --max 1500");
        assertThat(tern.out().lines().toList()).isEqualTo(browsed.subList(2_345, 3_845));
        tern.succeed("sub many --from earliest --count 5000");
        assertThat(tern.out().lines().toList()).isEqualTo(browsed);
    }

    @Test
    void manyLinesWithoutAKeyAreSpreadEvenlyAndListedWithTheirIds() {
        List<String> lines =
                IntStream.range(0, 30_000).mapToObj(i -> "line " + i).toList();
        tern.succeed("topic create spread --partitions 3");
        String pub = "pub spread --timeout 60s --connect " + server.address();
        assertThat(tern.withInput(String.join("\n", lines), pub.split(" ", -1))).isEqualTo(ExitStatus.OK);

        tern.succeed("list spread --max 40000");
        assertThat(tern.out()
                        .lines()
                        .map(line -> line.substring(line.indexOf("line ")))
                        .sorted()
                        .toList())
                .isEqualTo(lines.stream().sorted().toList());
        tern.succeed("list spread --partition 2 --from-offset 9999");
        List<String> last = tern.out().lines().toList();
        assertThat(last).hasSize(1);
        tern.succeed("list spread --id " + last.get(0).split("  ", -1)[2]);
        assertThat(tern.out().lines().toList()).isEqualTo(last);
    }

    @Test
    void manyMessagesKeepTheirDelay() {
        tern.succeed("pub many-delayed --size 10 --count 100 --delay 1h");
        tern.succeed("topic describe many-delayed");
        assertThat(tern.out()).contains(", 0 messages, 100 more are delayed");
    }

    @Test
    void sendsAFileAndManyMadeUpMessages() throws IOException {
        Path file = Files.writeString(folder.resolve("body.txt"), "from a file");
        tern.succeed("pub files --file " + file);
        tern.succeed("pub files --size 100 --count 500");
        assertThat(tern.out()).contains("sent 500 messages in ");
        tern.succeed("topic describe files --json");
        long messages = tern.json().objects("queues").stream()
                .mapToLong(queue -> queue.number("messages", 0))
                .sum();
        assertThat(messages).isEqualTo(501);
    }

    @Test
    void reportsTheNumberOfDelayedMessages() {
        tern.succeed("pub timed --size 10");
        tern.succeed("topic describe timed");
        assertThat(tern.out()).contains("1 messages\n").doesNotContain("wait");
        tern.succeed("pub timed --size 10 --count 3 --property TIMER_DELAY_SEC=3600");
        tern.succeed("topic describe timed");
        assertThat(tern.out()).contains(", 1 messages, 3 more are delayed");
        tern.succeed("topic describe timed --json");
        assertThat(tern.json().number("waiting", -1)).isEqualTo(3);
    }

    @Test
    void goesOnWhereTheGroupStopped() {
        tern.succeed("pub resumed --size 10 --count 6");
        tern.succeed("sub resumed --group g-resumed --from earliest --count 4 --json");
        List<String> first = ids();
        tern.succeed("sub resumed --group g-resumed --from earliest --count 2 --json");
        assertThat(ids()).hasSize(2).doesNotContainAnyElementsOf(first);
        tern.fail("sub resumed --group g-resumed --count 1 --wait 1s");
        assertThat(tern.err()).contains("0 messages within 1 s (expected: 1)");
    }

    @Test
    void selectsByTag() {
        tern.succeed("pub tagged --tag a --body 1");
        tern.succeed("pub tagged --tag b --body 2");
        tern.succeed("pub tagged --tag c --body 3");
        tern.succeed("sub tagged --group g-tagged --from earliest --count 2 --json", "--tag", "a || c");
        assertThat(tern.bodies()).containsExactlyInAnyOrder("1", "3");
    }

    @Test
    void aNewGroupFromTheEndSeesNothingOld() {
        tern.succeed("pub news --body old");
        tern.fail("sub news --group g-news --from latest --count 1 --wait 1s");
        assertThat(tern.out()).isEmpty();
    }

    @Test
    void deliversLaterWhatIsDelayed() {
        tern.succeed("pub delayed --body now");
        tern.succeed("pub delayed --body later --delay-level 1");
        tern.succeed("sub delayed --group g-delayed --from earliest --count 2 --wait 60s --json");
        assertThat(tern.bodies()).containsExactly("now", "later");
    }

    @Test
    void deliversNoExpiredMessage() {
        DatabaseCommandsTest.sendsWithAnExpiry(tern);
    }

    @Test
    void changesBetweenAllCleanupPolicies() {
        tern.succeed("topic create prices --cleanup compact,delete");
        tern.succeed("topic describe prices --json");
        assertThat(tern.json().text("cleanup", "")).isEqualTo("compact,delete");

        for (String policy : List.of("compaction", "compact,delete", "delete")) {
            tern.succeed("topic set prices --cleanup " + policy + " --json");
            assertThat(tern.json().text("cleanup", "")).isEqualTo(policy);
        }
    }

    @Test
    void looksAfterTopics() {
        tern.succeed("topic create invoices --queues 3");
        assertThat(tern.out()).isEqualTo("topic invoices has 3 partitions\n");
        tern.succeed("topic create invoices --queues 5 --json");
        assertThat(tern.json().number("queues", 0)).isEqualTo(5);
        tern.succeed("topic list");
        assertThat(tern.out()).contains("TOPIC", "invoices").doesNotContain("TBW102", "%RETRY%");
        tern.succeed("topic list --all --json");
        assertThat(tern.out()).startsWith("[").contains("\"topic\":\"invoices\",\"queues\":5");
        tern.succeed("topic describe invoices");
        assertThat(tern.out()).contains("topic invoices: 5 partitions, read-write, 0 messages", "BROKER");
        tern.succeed("topic set invoices --retention 90d --retention-size 10g");
        assertThat(tern.out()).contains("90d", "10g");
        tern.succeed("topic describe invoices");
        assertThat(tern.out()).contains("keeps messages for 90d, keeps 10g in each partition");
        tern.fail("topic set invoices --retention soon");
        assertThat(tern.err()).contains("retention.time: soon (expected: a time");
        tern.succeed("topic set invoices --retention default --retention-size off --json");
        assertThat(tern.out()).contains("\"retention\":\"default\"", "\"retentionSize\":\"off\"");
        tern.succeed("pub invoices --body paid");
        tern.succeed("topic purge invoices --yes");
        assertThat(tern.out()).isEqualTo("purged 1 messages of topic invoices\n");
        tern.succeed("topic delete invoices");
        tern.fail("topic describe invoices");
        assertThat(tern.err())
                .isEqualTo("tern topic describe: topic 'invoices' does not exist (expected: one that 'tern topic list'"
                        + " shows)\n");
        tern.fail("topic delete invoices --json");
    }

    @Test
    void describesAndResetsAGroup() {
        tern.succeed("pub ledger --size 10 --count 8");
        tern.succeed("sub ledger --group g-ledger --from earliest --count 8 --json");
        tern.succeed("group list --json");
        assertThat(tern.out()).contains("\"group\":\"g-ledger\",\"members\":0,\"lag\":0,\"retryMax\":16");
        tern.succeed("group describe g-ledger");
        assertThat(tern.out()).contains("group g-ledger: 0 members, lag 0", "ledger");
        tern.succeed("group reset g-ledger --topic ledger --to earliest --json");
        assertThat(tern.json().objects("queues")).allMatch(queue -> queue.number("offset", -1) == 0);
        tern.succeed("group describe g-ledger --json");
        long lag = tern.json().objects("queues").stream()
                .mapToLong(queue -> queue.number("lag", 0))
                .sum();
        assertThat(lag).isEqualTo(8);
        tern.succeed("group reset g-ledger --topic ledger --to latest --dry-run");
        assertThat(tern.err()).contains("would resume", "0 messages again, 8 skipped");
        tern.fail("group reset g-unknown --topic ledger --to 2020-01-01T00:00:00Z");
        assertThat(tern.err()).doesNotContain("resumes");
        tern.succeed("group reset g-ledger --topic ledger --to latest");
        assertThat(tern.err()).contains("resumes", "8 skipped");
        assertThat(tern.out())
                .contains("BROKER", "PARTITION", "PREVIOUS", "OFFSET")
                .doesNotContain("QUEUE");
        tern.fail("sub ledger --group g-ledger --count 1 --wait 1s");
        tern.fail("group describe g-unknown");
        assertThat(tern.err()).contains("group 'g-unknown' does not exist");
        tern.fail("group reset g-ledger --topic t-unknown --to latest");
        assertThat(tern.err()).contains("topic 't-unknown' does not exist");
    }

    @Test
    void browsesAQueueByOffsetAndByTime() {
        tern.succeed("topic create archive --queues 1");
        for (int i = 0; i < 5; i++) {
            tern.succeed("pub archive --body m" + i);
        }
        tern.succeed("list archive");
        assertThat(tern.out().lines()).hasSize(5).allMatch(line -> line.startsWith("0/"));
        tern.succeed("list archive --queue 0 --from-offset 2 --max 2 --json");
        assertThat(tern.bodies()).containsExactly("m2", "m3");
        long storedMs = tern.jsonLines().get(1).number("storedMs", 0);
        tern.succeed("list archive --json --from-time " + storedMs);
        assertThat(tern.bodies()).contains("m4").doesNotContain("m0", "m1");
        tern.succeed("list archive --from-time " + Instant.ofEpochMilli(storedMs + 3_600_000));
        assertThat(tern.out()).isEmpty();
        tern.succeed("list archive --hex --max 1");
        assertThat(tern.out()).endsWith("  0x6d30\n");
        tern.misuse("list archive --queue 7");
        assertThat(tern.err()).contains("--queue: '7' (expected: 0..0)");
    }

    @Test
    void theMessagesOfAKeyGoToOnePartition() {
        tern.succeed("pub keyed --key k --body m --count 3 --json");

        assertThat(tern.out().lines()).last().asString().contains("\"offset\":2");
    }

    @Test
    void findsMessagesByKeyAndById() {
        tern.succeed("pub found --key k1 --body first --json");
        String id = tern.json().text("id", "");
        String offsetId = tern.json().text("offsetId", "");
        tern.succeed("pub found --key k2 --body second");
        tern.succeed("list found --key k1 --json");
        assertThat(tern.bodies()).containsExactly("first");
        tern.succeed("list found --json --id " + id);
        assertThat(tern.bodies()).containsExactly("first");
        tern.succeed("list found --json --id " + offsetId);
        assertThat(tern.bodies()).containsExactly("first");
        tern.succeed("list found --key k3");
        assertThat(tern.out()).isEmpty();
        tern.fail("list found --id 00112233445566778899AABBCCDDEEFF");
        assertThat(tern.err()).contains("no message with id '00112233445566778899AABBCCDDEEFF' in topic found");
    }

    @Test
    void listsMoreMessagesOfAKeyThanOneSearchReturns() {
        tern.succeed("pub frequent --key other --body m");
        tern.succeed("pub frequent --key k --body m --count 1010");
        tern.succeed("list frequent --key k --max 2000 --json");
        assertThat(tern.bodies()).hasSize(1_010);

        tern.succeed("pub frequent --key wide --body m --count 150 --property note=" + "n".repeat(30_000));
        tern.succeed("list frequent --key wide --max 200 --json");
        assertThat(tern.bodies()).hasSize(150);
    }

    @Test
    void aKeyCombinesWithAPosition() {
        tern.succeed("pub placed --key k --body first --json");
        long queue = tern.json().number("queue", -1);
        tern.succeed("pub placed --key k --body second");

        tern.succeed("list placed --key k --json --from-offset 1 --partition " + queue);
        assertThat(tern.bodies()).containsExactly("second");
        tern.succeed("list placed --key k --partition " + (queue ^ 1));
        assertThat(tern.out()).isEmpty();
    }

    @Test
    void benchMeasuresSendsAndReceipts() {
        tern.succeed("bench --threads 2 --in-flight 10 --size 100 --warm-up 1 --seconds 2 --consume --json");
        JsonObject result = tern.json();
        assertThat(result.number("sent", 0)).isPositive();
        assertThat(result.number("errors", -1)).isZero();
        assertThat(result.number("consumed", 0)).isPositive();
        assertThat(result.object("sendUs").number("p99", 0)).isPositive();
        tern.succeed("bench --rate 50 --warm-up 0 --seconds 1");
        assertThat(tern.out()).contains("messages/s", "send        p50 ", "0 errors");
    }

    @Test
    void dumpsTheLogOfARunningServer() {
        tern.succeed("pub dumped --tag t --key k --body hello --json");
        String id = tern.json().text("id", "");
        String data = folder.resolve("data").toString();
        assertThat(tern.alone("log", "dump", data)).as(tern.out()).isEqualTo(ExitStatus.OK);
        assertThat(tern.out())
                .contains("entry  position=0  bytes=", "control  position=", "change=TopicPut", "queueNos=[0..")
                .contains("topic=dumped", "id=" + id + "  tag=t  keys=k  bodyBytes=5");
        assertThat(tern.alone("log", "dump", data, "--json", "--max", "3")).isEqualTo(ExitStatus.OK);
        assertThat(tern.jsonLines()).hasSize(3);
        assertThat(tern.jsonLines().get(0).text("type", "")).isEqualTo("entry");
    }

    @Test
    void saysWhatIsDamagedInALog() throws IOException {
        tern.succeed("pub dumped --body hello --json");
        long position = Long.parseLong(tern.json().text("offsetId", "").substring(16), 16);
        Path copy = folder.resolve("copy/shard-0/log");
        Files.createDirectories(copy);
        String segment = "00000000000000000000.log";
        byte[] bytes = Files.readAllBytes(folder.resolve("data/shard-0/log").resolve(segment));
        bytes[(int) position + 90] ^= 1;
        Files.write(copy.resolve(segment), bytes);
        assertThat(tern.alone("log", "dump", folder.resolve("copy").toString())).isEqualTo(ExitStatus.FAILED);
        assertThat(tern.err()).isEqualTo("tern log dump: the log is corrupt, first at position " + position + "\n");
    }

    @Test
    void namesAFolderThatHoldsNoLog() {
        assertThat(tern.alone("log", "dump", folder.toString())).isEqualTo(ExitStatus.USAGE);
        assertThat(tern.err()).contains("DATA_DIR: '" + folder + "' (expected: a server's data directory");
    }

    @Test
    void namesTheTopicThatIsNotThere() {
        tern.fail("list nowhere");
        assertThat(tern.err()).contains("tern list: topic 'nowhere' does not exist");
    }

    private List<String> ids() {
        return tern.jsonLines().stream().map(line -> line.text("id", "")).toList();
    }
}
