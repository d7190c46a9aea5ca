package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.server.ServerFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SettingCommandsTest {
    private final CommandRun tern = new CommandRun();

    @Test
    void setsListsAndResetsOverEitherPort(@TempDir Path folder) {
        try (ServerFixture server = ServerFixture.start(folder, "log.retention-time=1h", "grpc.enabled=false")) {
            String http = "http://127.0.0.1:" + server.server().httpPorts().get(0);
            for (String address : new String[] {server.address(), http}) {
                String connect = "--connect=" + address;
                assertThat(tern.run("settings", "set", "log.retention-time", "7 days", connect, "--timeout=60s"))
                        .as(tern::err)
                        .isZero();
                assertThat(tern.out()).isEqualToIgnoringNewLines("log.retention-time = 7d (live)");

                assertThat(tern.run("settings", "list", "--live", connect)).isZero();
                assertThat(tern.out())
                        .containsPattern("log.retention-time +7d +live")
                        .doesNotContain("broker.port");

                assertThat(tern.run("settings", "set", "log.retention-time", "3600", connect))
                        .isNotZero();
                assertThat(tern.err()).contains("log.retention-time: '3600' ", "write 3600s");
                assertThat(tern.run("settings", "set", "log.retention-time", "7d", connect))
                        .isZero();
                assertThat(tern.out()).isEqualToIgnoringNewLines("log.retention-time = 7d (live)");
                assertThat(tern.err()).isEmpty();

                assertThat(tern.run("settings", "set", "connection.count-max", "0", connect))
                        .isNotZero();
                assertThat(tern.err()).contains("connection.count-max: '0' (expected: a number, 1..");

                assertThat(tern.run("settings", "reset", "log.retention-time", "--json", connect))
                        .isZero();
                assertThat(tern.out()).contains("\"value\":\"1h\"", "\"source\":\"test\"");
            }
        }
    }
}
