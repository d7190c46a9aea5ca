package io.ternmq.server.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.NodePorts;
import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Definitions are applied from a file. */
@Tag("slow")
class ApplyCommandTest {
    private static final String DEFINITIONS = """
            owner: shop
            topics:
              - name: shop.orders
                totalPartitions: 3
                type: fifo
                attributes: {retention.time: 6mo, deduplication.window: PT10M}
              - name: ledger
                partitions: 2
                compacted: true
                writable: false
              - name: events
                attributes: {retention.ms: 86400000}
            groups:
              - name: billing
                retriesMax: 1
                retryDelays: [10s, 60s, 10m, 10m]
                attributes: {fair.header: tenant}
            schedules:
              - {name: nightly, cron: 0 3 * * *, form: unix, topic: events, body: {run: 1.10}}
              - {name: often, every: 24h, topic: events, tag: tick}
            alertChannels:
              - name: chat
                kind: webhook
                url: ${file:hook}
            alertRules:
              - {name: late, watch: lag-seconds, above: 60, channels: [chat], enabled: false}
            """;

    @TempDir
    private Path folder;

    private ServerFixture server;
    private ServerCommands tern;
    private Path file;

    @BeforeEach
    void start() throws IOException {
        server = ServerFixture.start(
                folder.resolve("data"),
                "server.shards=2",
                "broker.port=" + NodePorts.find(1).get(0),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false");
        tern = new ServerCommands(server.address());
        file = folder.resolve("definitions.yaml");
        Files.writeString(folder.resolve("hook"), "http://127.0.0.1:9/hooks/first\r\n");
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String apply(String text, String... options) throws IOException {
        Files.writeString(file, text);
        tern.succeed("apply " + file, options);
        return tern.out();
    }

    private String export() {
        tern.succeed("definitions export");
        return tern.out();
    }

    @Test
    void aGroupIsDeclaredForItsTopics() throws IOException {
        String text = "topics: [{name: shop.orders}]\ngroups: [{name: shipping, topics: [shop.orders, later]}]\n";
        apply(text);
        tern.succeed("pub shop.orders --body first");

        tern.succeed("group describe shipping --json");
        assertThat(tern.out()).contains("\"lag\":1", "\"topics\":\"later,shop.orders\"");
        assertThat(apply(text)).contains("nothing to change");
        assertThat(apply(export(), "--prune")).contains("nothing to change");
        tern.succeed("group set shipping --topics later");
        assertThat(tern.out()).contains("topics later,shop.orders -> later");
        apply("groups: [{name: shipping, topics: []}]");
        assertThat(export()).doesNotContain("later");
    }

    @Test
    void eachEditIsAppliedOnceAndOnlyPruningDeletes() throws IOException {
        String empty = export();
        assertThat(apply(DEFINITIONS, "--dry-run"))
                .contains("would create topic shop.orders", "8 changes, not applied");
        assertThat(export()).isEqualTo(empty);
        assertThat(apply(DEFINITIONS))
                .contains("created group billing", "8 changes applied")
                .doesNotContain("first");
        tern.succeed("group pause billing --for 1h");
        tern.succeed("group set-key billing acme --consuming off");
        tern.succeed("schedule pause often");

        assertThat(apply(DEFINITIONS, "--prune")).isEqualTo("nothing to change\n");
        assertThat(export()).doesNotContain("pause", "consumeEnabled", "first");
        assertThat(apply(export(), "--prune")).endsWith("nothing to change\n");
        tern.succeed("definitions export --owner shop --json");
        Files.write(file, ("\uFEFF" + tern.out().replace("\n", "\r\n").replace("  ", "\t")).getBytes(UTF_16LE));
        tern.succeed("apply " + file + " --prune");
        assertThat(tern.out()).isEqualTo("nothing to change\n");

        apply("owner: shop\ntopics: [{name: stray}]");
        tern.succeed("topic create of-a-client");
        tern.succeed("pub stray --body x --count 2");
        Files.writeString(folder.resolve("hook"), "http://127.0.0.1:9/hooks/second");
        String edited = DEFINITIONS
                .replace("totalPartitions: 3", "totalPartitions: 5")
                .replace("retention.ms: 86400000", "retention.ms: 3600000")
                .replace("every: 24h", "every: 12h")
                .replace("    retriesMax: 1\n", "");
        assertThat(apply(edited))
                .contains(
                        "updated topic shop.orders: totalPartitions 3 -> 5",
                        "updated alert channel chat: url (hidden) -> (hidden)",
                        "not in the file: group billing: retriesMax 1",
                        "not in the file: topic stray",
                        "4 changes applied");
        tern.fail("apply " + file + " --prune");
        assertThat(tern.err()).contains("delete 2 messages", "messages-max");
        assertThat(apply(edited, "--prune", "--yes")).isEqualTo("""
                        updated group billing: retriesMax 1 -> 16
                        deleted topic stray (deletes 2 messages)
                        2 changes applied
                        """);
        assertThat(apply("owner: shop", "--prune")).contains("not in the file: topic ledger", "nothing to change");
        assertThat(apply("topics: []", "--prune")).contains("names no owner", "nothing to change");
        tern.succeed("group describe billing");
        assertThat(tern.out()).contains("paused until 2");
        tern.succeed("group keys billing --json");
        assertThat(tern.out()).contains("acme");
        tern.succeed("schedule list --json");
        assertThat(tern.out()).contains("\"paused\":true");
    }

    @Test
    void aFileWithOneMistakeChangesNothing() throws IOException {
        String before = export();
        Map<String, String> mistakes = Map.of(
                "retriesMax: 1>retriesMax: -1", "group billing: retryMax: -1",
                "6mo>soon", "topic shop.orders: retention.time",
                "retention.ms: 86400000>retention.ms: 86400000, retention.time: 1h", "none beside",
                "0 3 * * *>0 33 * * *", "33",
                "channels: [chat]>channels: [mail]", "channel: mail",
                "${file:hook}>http://127.0.0.1:9/…", "the whole address");
        for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
            String[] edit = mistake.getKey().split(">", 2);
            Files.writeString(file, DEFINITIONS.replace(edit[0], edit[1]));
            tern.fail("apply " + file);
            assertThat(tern.err()).contains(mistake.getValue());
        }
        for (String edit : List.of(
                "retriesMax>retries",
                "name: ledger>name: events",
                "file:hook>env:TERN_NO_SUCH_HOOK",
                "file:hook>file:none")) {
            Files.writeString(file, DEFINITIONS.replace(edit.split(">", 2)[0], edit.split(">", 2)[1]));
            tern.misuse("apply " + file);
        }
        assertThat(export()).isEqualTo(before);
    }

    @Test
    void moreEntriesThanOneAdminCallTakesAreApplied() throws IOException {
        String text = IntStream.range(0, 1_200)
                .mapToObj(i -> "  - {name: group-" + i + ", retryDelays: [10s, 1m]}\n")
                .collect(Collectors.joining("", "owner: many\ngroups:\n", ""));

        assertThat(apply(text)).endsWith("1200 changes applied\n");
        assertThat(apply(text)).isEqualTo("nothing to change\n");
    }

    @Test
    void anExportOfTheLastReleaseIsApplied() throws IOException {
        String old = """
                {"version":1,"topics":[{"name":"orders","partitions":2,"permission":4,"attributes":{},"totalPartitions":3}],
                 "groups":[{"name":"billing","consumeEnabled":false,"broadcastEnabled":true,"ordered":false,"retriesMax":3,
                            "retryDelaysMs":[1000,2000,2000],"attributes":{}}],
                 "schedules":[],"alertChannels":[],"alertRules":[]}
                """;

        assertThat(apply(old)).contains("writable false", "[\"1s\",\"2s\"]", "a pause is no definition");
        assertThat(apply(old)).endsWith("nothing to change\n");
        Files.writeString(file, old.replace("\"partitions\":2", "\"partitions\":3"));
        assertThat(tern.alone("apply", file.toString(), "--connect", server.address()))
                .isNotZero();
    }

    @Test
    void usersGetTheirSecretsFromFilesAndKeepThemWhileTheyAreTheSame() throws IOException {
        Files.writeString(folder.resolve("admin"), "admins-secret\n");
        Files.writeString(folder.resolve("shop"), "shops-password");
        Path login = Files.writeString(folder.resolve("login"), "user=admin\nsecret=admins-secret\n");
        String[] asAdmin = {"--prune", "--credentials", login.toString()};
        String users = """
                owner: platform
                users:
                  - name: shop
                    password: ${file:shop}
                    grants:
                      - {kind: topic, pattern: shop.*, rights: [receive, send]}
                  - name: admin
                    role: admin
                    secret: ${file:admin}
                """;
        String quotas = "quotas: [{user: shop, connections: 5}, {user: '*', bytesIn: 1000000}]\n";
        assertThat(apply(users))
                .contains("created user shop", "password (hidden)")
                .doesNotContain("shops-password");
        assertThat(apply(users + quotas, asAdmin)).contains("created quota shop: connections 5", "2 changes applied");
        assertThat(apply(users + quotas, asAdmin)).isEqualTo("nothing to change\n");
        tern.succeed("definitions export --owner platform --credentials " + login);
        assertThat(apply(tern.out(), asAdmin)).isEqualTo("nothing to change\n");

        Files.writeString(folder.resolve("shop"), "another-password");
        assertThat(apply(users.replace("receive, ", "") + "quotas: []", asAdmin))
                .contains("grants.topic:shop.*", "password (hidden) -> (hidden)", "deleted quota shop", "3 changes");
        Files.writeString(file, "owner: platform\nusers: [{name: shop}]");
        tern.fail("apply " + file + " --dry-run --prune --credentials " + login);
        assertThat(tern.err()).contains("no enabled administrator");
        Files.writeString(file, users.replace("${file:shop}", "typed-into-git"));
        tern.misuse("apply " + file + " --credentials " + login);
        assertThat(tern.err()).contains("${env:NAME}").doesNotContain("typed-into-git");
    }

    @Test
    void theManualsExampleRuns() throws Exception {
        String page = Files.readString(Path.of("../../docs/operate/definitions.md"));
        String example = page.split("```yaml\\R", -1)[1].split("```", -1)[0];

        assertThat(apply(example)).contains("created topic orders");
        assertThat(apply(example)).isEqualTo("nothing to change\n");
        assertThat(export()).contains("totalPartitions: 6");
        assertThat(apply(example.replace("totalPartitions: 6", "totalPartitions: 8")))
                .contains("totalPartitions 6 -> 8");
        assertThat(apply(example.replace("topic: orders", "topic: ordres"), "--dry-run"))
                .contains("ordres is not defined");
        Files.writeString(file, example.replace("Berlin", "Berln"));
        tern.fail("apply " + file);
        assertThat(tern.err()).contains("schedule nightly: timeZone");
    }
}
