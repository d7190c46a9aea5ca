package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ternmq.server.ServerFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server that is closed by its first user, and used by commands all the same. */
class UserCommandsTest {

    @TempDir
    private Path folder;

    private ServerFixture server;
    private ServerCommands tern;
    private Path admin;

    @BeforeEach
    void startServer() {
        server = ServerFixture.start(folder.resolve("data"));
        tern = new ServerCommands(server.address());
        admin = folder.resolve("admin.credentials");
    }

    @AfterEach
    void stopServer() {
        server.close();
    }

    @Test
    void aSecretFileMayHaveAByteOrderMarkButNoTrailingSpace() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "admins-secret \r\n");
        String create = "user create admin --role admin --secret-file " + secret;
        tern.misuse(create);
        assertThat(tern.err()).contains("begins or ends with a space");

        Files.writeString(secret, "\uFEFFadmins-secret\r\n");
        tern.succeed(create);
        Files.writeString(admin, "user=admin\nsecret=admins-secret\n");
        tern.succeed("user list --credentials " + admin);
    }

    @Test
    void anImportStoresAllUsersOrNoneAndKeepsWhatItLeavesOut() throws Exception {
        String accounts = """
                accounts:
                  - {accessKey: admin, secretKey: admins-secret, admin: true}
                  - {accessKey: shop, secretKey: shops-secret, topicPerms: [%s=PUB], groupPerms: [billing=SUB]}
                """;
        Path file = Files.writeString(folder.resolve("plain_acl.yml"), accounts.formatted("no such name"));
        tern.fail("user import " + file);
        assertThat(tern.err()).contains("user shop");
        tern.succeed("user list --json");
        assertThat(tern.out()).doesNotContain("admin");

        Files.writeString(file, accounts.formatted("orders"));
        tern.succeed("user import " + file);
        String asAdmin = " --credentials " + Files.writeString(admin, "user=admin\nsecret=admins-secret\n");
        tern.succeed("user set shop --role reader" + asAdmin);
        Files.writeString(file, "accounts: [{accessKey: shop, secretKey: other-secret, topicPerms: [mail=PUB]}]");
        tern.succeed("user import " + file + asAdmin);
        assertThat(tern.out())
                .contains("reader", "topic:mail=send", "group:billing=receive")
                .doesNotContain("orders");
        tern.succeed("audit" + asAdmin);
        assertThat(tern.out()).contains("user import").doesNotContain("-secret");
    }

    @Test
    void aGrantOnAnMqttFilterGivesNothingToOtherClients() {
        tern.succeed("grant add --help");
        assertThat(tern.out()).contains("--publish 'devices/${user}/#'");
        tern.succeed("user create admin --role admin --save " + admin);
        String asAdmin = " --credentials " + admin;
        Path device = folder.resolve("device.credentials");
        tern.succeed("user create device --save " + device + asAdmin);
        tern.succeed("grant add device --publish a.b/${user}/# --subscribe a.b/${user}/# --publish #" + asAdmin);
        assertThat(tern.out()).isEqualTo("user device has mqtt:a.b/${user}/#=send,receive mqtt:#=send\n");

        tern.fail("pub a.b --tag device/x --body no --credentials " + device);
        assertThat(tern.err()).contains("may not send");
        tern.fail("grant add device --publish a/dev-${user}" + asAdmin);
        assertThat(tern.err()).contains("alone in a level");
        tern.succeed("grant remove device --mqtt a.b/${user}/#" + asAdmin);
        assertThat(tern.out()).isEqualTo("user device has mqtt:#=send\n");
    }

    @Test
    void theFirstUserClosesTheServerAndOthersGetWhatTheyAreGiven() throws Exception {
        tern.succeed("pub orders --body before");
        tern.fail("user create shop");
        assertThat(tern.err()).contains("user: shop, application (expected: at least one administrator");
        tern.succeed("user create admin --role admin --save " + admin);
        assertThat(tern.out()).isEqualTo("user admin is created, role admin\n");

        tern.fail("pub orders --body refused");
        assertThat(tern.err()).contains("no login", "--credentials FILE");

        String asAdmin = " --credentials " + admin;
        tern.succeed("user create shop --json" + asAdmin);
        String secret = tern.json().text("secret", "");
        assertThat(secret).hasSize(32);
        tern.succeed("grant add shop --send orders --receive orders --group billing" + asAdmin);
        assertThat(tern.out()).isEqualTo("user shop has topic:orders=send,receive group:billing=receive\n");

        Path shop = folder.resolve("tools.yml"); // as RocketMQ's own tools have it
        Files.writeString(shop, "accessKey: shop\nsecretKey: " + secret + "\n");
        String asShop = " --credentials " + shop;
        tern.succeed("pub orders --body paid" + asShop);
        tern.fail("pub payments --body paid" + asShop);
        assertThat(tern.err()).contains("the user 'shop' may not send to the topic 'payments'");
        tern.succeed("sub orders --group billing --from earliest --count 2 --json" + asShop);
        assertThat(tern.bodies()).containsExactlyInAnyOrder("before", "paid");
        tern.fail("sub orders --group reports --count 1 --wait 1s" + asShop);
        assertThat(tern.err()).contains("the user 'shop' may not consume as a member of the group 'reports'");
        tern.fail("user list" + asShop);
        tern.succeed("topic describe orders" + asShop);
        tern.fail("topic delete orders" + asShop);
        tern.fail("alert list" + asShop);
        tern.succeed("alert list" + asAdmin);

        tern.succeed("token create admin --label alerts --json" + asAdmin);
        String token = tern.json().text("secret", "");
        String http = "http://127.0.0.1:" + server.server().httpPorts().get(0);
        tern.succeedAlone("alert", "list", "--http", http, "--token", token);
        tern.succeed("token list" + asAdmin);
        assertThat(tern.out()).contains("alerts").doesNotContain(token);

        tern.succeed("grant remove shop --topic orders" + asAdmin);
        tern.fail("pub orders --body late" + asShop);
        tern.succeed("user delete shop" + asAdmin);
        tern.fail("pub orders --body late" + asShop);
        tern.fail("user delete admin" + asAdmin);

        await().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            tern.succeed("audit" + asAdmin);
            assertThat(tern.out())
                    .contains("user put shop", "user grant shop", "user delete shop", "login failed shop")
                    .doesNotContain(secret);
        });
    }

    @Test
    void aSecretThatCannotBeSavedIsPrintedAndFailsTheCommand() throws Exception {
        Path file = Files.createFile(folder.resolve("file")).resolve("admin");

        tern.fail("user create admin --role admin --save " + file);

        assertThat(tern.err()).contains("--save", "the user exists");
        assertThat(tern.out()).contains("it is not shown again");
    }

    @Test
    void secretsComeFromFilesAndMistakesAreNamed() {
        tern.misuse("user create admin --role admin --save " + folder); // is there already
        assertThat(tern.err()).contains("--save", "a file that does not exist yet");
        tern.misuse("topic list --credentials " + folder.resolve("missing"));
        assertThat(tern.err()).contains("--credentials: cannot read");
        tern.misuse("grant add shop");
        assertThat(tern.err()).contains("no rights (expected: --send");
        tern.fail("user create admin --role chief");
        assertThat(tern.err()).contains("role: chief (expected: application, reader, operator, admin)");
    }
}
