package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Teams apply their own definitions, on servers with logins. */
@Tag("slow")
class TeamDefinitionsTest {

    @TempDir
    private Path folder;

    private final List<ServerFixture> servers = new ArrayList<>();
    private String manual;
    private ServerCommands tern;

    @BeforeEach
    void writeTheManualsFiles() throws IOException {
        manual = Files.readString(Path.of("../../docs/operate/definitions.md"));
        Matcher file = Pattern.compile("(?s)```yaml\\R# (\\S+)\\R(.*?)```").matcher(manual);
        while (file.find()) {
            write(file.group(1), file.group(2));
        }
        for (String user : List.of("admin", "shop", "tracking")) {
            setSecret(user, "the-secret-of-" + user);
        }
    }

    private void setSecret(String user, String secret) throws IOException {
        write("secrets/" + user, secret + "\n");
        write(user + ".credentials", "user=" + user + "\nsecret=" + secret + "\n");
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.writeString(folder.resolve(name), text);
    }

    private void edit(String name, String from, String to) throws IOException {
        String text = Files.readString(folder.resolve(name));
        assertThat(text).contains(from);
        write(name, text.replace(from, to));
    }

    private void start() throws IOException {
        servers.add(ServerFixture.start(
                folder.resolve("data" + servers.size()),
                "grpc.enabled=false",
                "mqtt.enabled=false",
                "http.enabled=false"));
        tern = new ServerCommands(servers.getLast().address());
        write("first.yaml", "owner: first\nusers: [{name: admin, role: admin, secret: '${file:secrets/admin}'}]");
        tern.succeed("apply " + folder.resolve("first.yaml"));
    }

    @AfterEach
    void stop() {
        servers.forEach(ServerFixture::close);
    }

    /** Returns a command line with the paths of the manual's files. */
    private String line(String words) {
        return Stream.of(words.split(" ", -1))
                .map(word -> Files.exists(folder.resolve(word))
                        ? folder.resolve(word).toString()
                        : word)
                .collect(Collectors.joining(" "));
    }

    private String as(String user, String command) {
        tern.succeed(line(command + " --credentials " + user + ".credentials"));
        return tern.out();
    }

    private String rejected(String user, String command) {
        String before = as("admin", "definitions export");
        tern.fail(line(command + " --credentials " + user + ".credentials"));
        String error = tern.err();
        assertThat(as("admin", "definitions export")).isEqualTo(before);
        return error;
    }

    private List<String> commandsFor(String environment) {
        List<String> commands = manual.lines()
                .dropWhile(text -> !text.equals("# " + environment))
                .skip(1)
                .takeWhile(text -> text.startsWith("tern "))
                .map(text -> line(text.substring("tern ".length())))
                .toList();
        assertThat(commands).hasSize(3);
        return commands;
    }

    @Test
    void theManualsTeamsPruneOnlyTheirOwnEntriesInBothEnvironments() throws IOException {
        for (String environment : List.of("staging", "production")) {
            start();
            as("admin", "pub shop-returns --body created-by-a-client");
            as("admin", "sub shop-returns --group shop-ad-hoc --from earliest --count 1");
            commandsFor(environment).forEach(tern::succeed);
            for (String command : commandsFor(environment)) {
                tern.succeed(command);
                assertThat(tern.out()).isEqualTo("nothing to change\n");
            }
            assertThat(as("shop", "definitions export --owner=shop"))
                    .contains("shop-carts", "shop-billing", "shop-reminders", "retention.time: 7d")
                    .contains(environment.equals("staging") ? "totalPartitions: 2" : "retention.time: 90d")
                    .doesNotContain("shop-returns", "tracking");
        }
        as("shop", "pub shop-orders --body first");
        edit("tracking.yaml", "  - {name: tracking-orders, topics: [shop-orders]}\n", "");
        edit("tracking.yaml", "tracking-scans", "tracking-parcels");

        assertThat(rejected("tracking", "apply tracking.yaml --prune"))
                .contains("delete 1 messages", "group tracking-orders");
        assertThat(as("tracking", "apply tracking.yaml --prune --messages-max 1"))
                .contains("3 changes applied");
        assertThat(as("admin", "definitions export"))
                .contains(
                        "shop-returns", "shop-ad-hoc", "shop-orders", "shop-billing", "tracking-parcels", "name: admin")
                .doesNotContain("tracking-scans", "tracking-orders");
    }

    @Test
    void aRunIsCheckedWholeBeforeItsFirstChange() throws IOException {
        start();
        commandsFor("staging").forEach(tern::succeed);
        String allowed = "owner: shop\ngroups: [{name: shop-new}]\n";
        Map<String, String> errors = Map.of(
                "topics: [{name: tracking-scans}]", "may not manage the topic 'tracking-scans'",
                "topics: [{name: shop-wide, totalPartitions: 97}]", "at most 100, its quota",
                "schedules: [{name: other, every: 1h, topic: tracking-scans}]", "may not manage",
                "alertRules: [{name: late, watch: lag-seconds}]", "the role operator",
                "users: [{name: shop, role: admin}]", "the role admin");
        for (Map.Entry<String, String> error : errors.entrySet()) {
            write("more.yaml", allowed + error.getKey());
            assertThat(rejected("shop", "apply more.yaml")).contains(error.getValue());
        }

        write("more.yaml", "owner: other\ntopics: [{name: shop-orders}]\n");
        assertThat(rejected("admin", "apply more.yaml")).contains("owned by shop");
        edit("more.yaml", "topics", "takeOver: [shop]\ntopics");
        assertThat(rejected("tracking", "apply more.yaml")).contains("may not manage");
        assertThat(as("admin", "apply more.yaml")).contains("owner \"shop\" -> \"other\"");
        assertThat(rejected("shop", "apply shop")).contains("owned by other");
    }

    @Test
    void aRunNeitherLocksItsCallerOutNorEndsARotation() throws IOException {
        start();
        as("admin", "apply platform.yaml");
        String second = "owner: first\nusers:\n  - {name: second, role: admin, secret: '${file:secrets/shop}'}\n";
        for (String own : List.of(
                "", "role: reader", "role: admin, enabled: false", "role: admin, secret: '${file:secrets/shop}'")) {
            write("first.yaml", second + (own.isEmpty() ? "" : "  - {name: admin, " + own + "}"));
            assertThat(rejected("admin", "apply first.yaml --prune")).contains("would lock out");
        }

        write("new", "the-new-secret-of-shop\n");
        tern.succeed("user rotate shop " + line("--overlap 1h --secret-file new --credentials admin.credentials"));
        assertThat(as("admin", "apply platform.yaml")).contains("a rotation has replaced", "nothing to change");
        write("secrets/shop", "a-third-secret-of-shop\n");
        assertThat(rejected("admin", "apply platform.yaml")).contains("end their rotation");
        as("shop", "topic list");
        tern.succeed("user rotate tracking " + line("--overlap 1s --secret-file new --credentials admin.credentials"));
        String oldLogin = line("topic list --credentials tracking.credentials");
        await().atMost(Duration.ofMinutes(1)).until(() -> tern.run(oldLogin) != 0);
        write("secrets/shop", "the-new-secret-of-shop\n");
        assertThat(as("admin", "apply platform.yaml"))
                .contains("user tracking", "a rotation has replaced", "nothing to change");

        edit("platform.yaml", "    secret: ${file:secrets/shop}\n", "");
        write(
                "platform.yaml",
                Files.readString(folder.resolve("platform.yaml")).replaceAll(".*pattern: shop-\\*.*\\R", ""));
        assertThat(as("admin", "apply platform.yaml")).contains("grants.topic:shop-*");
        rejected("shop", "pub shop-orders --body revoked");
    }
}
