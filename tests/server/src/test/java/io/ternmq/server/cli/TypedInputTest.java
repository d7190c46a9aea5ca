package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ServerFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An argument is used as it was typed, or rejected by name. */
@Tag("slow")
class TypedInputTest {

    @TempDir
    private static Path folder;

    private static ServerFixture server;

    private final ServerCommands tern = new ServerCommands(server.address());

    @BeforeAll
    static void start() {
        server = ServerFixture.start(
                folder.resolve("data"), "grpc.enabled=false", "mqtt.enabled=false", "http.enabled=false");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void anArgumentIsNeverReplacedByAFile() throws IOException {
        List<String> texts = List.of("@@channel", "@" + Files.writeString(folder.resolve("token"), "secret"));
        tern.succeed("topic create chat --partitions 1");
        texts.forEach(text -> tern.succeed("pub chat --body", text));

        tern.succeed("list chat --json");
        assertThat(tern.bodies()).isEqualTo(texts);
    }

    @Test
    void aDurationNeedsAUnit() {
        for (String command : List.of("pub later --body x --delay 600", "group create slow --retry-delays 600")) {
            tern.misuse(command);
            assertThat(tern.err()).contains("write 600s or 600ms");
        }
        tern.fail("settings set log.retention-time 3600");
        assertThat(tern.err()).contains("the unit is missing");
    }

    @Test
    void anEmptyFilterIsRejected() {
        for (String command :
                List.of("dlq discard billing --text=", "list chat --text=", "sub chat --tag=", "token list --user=")) {
            tern.misuse(command);
            assertThat(tern.err()).contains("'' (expected: a text");
        }
    }

    @Test
    void anOrderingKeyIsSearchedFor() {
        tern.succeed("pub scans --body Hamburg --property __SHARDINGKEY=P1");
        tern.succeed("pub scans --body Bremen --property __SHARDINGKEY=P2");

        tern.succeed("list scans --ordering-key P1 --json");
        assertThat(tern.bodies()).containsExactly("Hamburg");
    }

    @Test
    void aWebhooksUrlComesFromAFileOrAVariable() throws IOException {
        Path hook = Files.writeString(folder.resolve("hook"), "http://127.0.0.1:9/hooks/key\n");

        tern.succeed("alert channel chat --kind webhook --json --url-file " + hook);
        assertThat(tern.out()).contains("http://127.0.0.1:9/");
        tern.misuse("alert channel chat --kind webhook --url-env TERN_NO_SUCH_HOOK");
        assertThat(tern.err()).contains("TERN_NO_SUCH_HOOK is not set");
    }
}
