package io.ternmq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.cli.terminal.UsageException;
import io.ternmq.server.settings.FlushMode;
import io.ternmq.server.settings.ServerConfig;
import io.ternmq.server.settings.ServerSetting;
import io.ternmq.server.settings.SettingException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerArgumentsTest {

    @TempDir
    private Path folder;

    @Test
    void listensOnTheClassicPortsOfLoopbackByDefault() {
        ServerConfig serverConfig = parse();
        assertThat(serverConfig.get(ServerSetting.NAME_SERVER_PORT)).isEqualTo(9876);
        assertThat(serverConfig.get(ServerSetting.BROKER_PORT)).isEqualTo(10911);
        assertThat(serverConfig.get(ServerSetting.HOST)).isEqualTo("127.0.0.1");
        assertThat(serverConfig.get(ServerSetting.DATA_DIR)).isEqualTo("data");
    }

    @Test
    void putsEverythingOnTheOnePortThatIsAskedFor() {
        ServerConfig serverConfig = parse("--port", "7000");
        assertThat(serverConfig.get(ServerSetting.NAME_SERVER_PORT)).isEqualTo(7000);
        assertThat(serverConfig.get(ServerSetting.BROKER_PORT)).isEqualTo(7000);
    }

    @Test
    void leavesPortsWhereTheyWereSet() {
        ServerConfig serverConfig = parse("--port", "7000", "--set", "mqtt.port=1883", "--set", "broker.port=7001");
        assertThat(serverConfig.get(ServerSetting.MQTT_PORTS).ports()).containsExactly(1883);
        assertThat(serverConfig.get(ServerSetting.MQTT_PORTS).allowsFallback()).isFalse();
        assertThat(serverConfig.get(ServerSetting.HTTP_PORTS).ports()).containsExactly(6997);
        assertThat(serverConfig.get(ServerSetting.BROKER_PORT)).isEqualTo(7000);
    }

    @Test
    void theListenAndAdvertisedAddressesCanDiffer() {
        ServerConfig serverConfig = parse("--host", "0.0.0.0", "--advertise", "127.0.0.2");
        assertThat(serverConfig.get(ServerSetting.HOST)).isEqualTo("0.0.0.0");
        assertThat(serverConfig.get(ServerSetting.ADVERTISE)).isEqualTo("127.0.0.2");
    }

    @Test
    void letsFlagsWinOverSetAndSetOverTheFileInAnyOrder() throws IOException {
        Path file =
                Files.writeString(folder.resolve("t.properties"), "flush.mode=async\ndata.dir=a\nbroker.name=file\n");
        ServerConfig serverConfig =
                parse("--data=c", "--set", "data.dir=b", "--set=broker.name=set", "--config", file.toString());
        assertThat(serverConfig.get(ServerSetting.DATA_DIR)).isEqualTo("c");
        assertThat(serverConfig.get(ServerSetting.BROKER_NAME)).isEqualTo("set");
        assertThat(serverConfig.get(ServerSetting.FLUSH)).isEqualTo(FlushMode.ASYNC);
    }

    @Test
    void namesAnUnknownFlag() {
        assertThatThrownBy(() -> parse("--prot", "1"))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining("unknown option '--prot' (expected: --data, --port,");
    }

    @Test
    void namesAFlagWithoutItsValue() {
        assertThatThrownBy(() -> parse("--port"))
                .isInstanceOf(UsageException.class)
                .hasMessage("--port: '' (expected: a value)");
    }

    @Test
    void namesASetWithoutAKey() {
        assertThatThrownBy(() -> parse("--set", "async"))
                .isInstanceOf(UsageException.class)
                .hasMessage("--set: 'async' (expected: key=value)");
    }

    @Test
    void namesTheFlagWhoseValueIsWrong() {
        assertThatThrownBy(() -> parse("--port", "70000"))
                .isInstanceOf(SettingException.class)
                .hasMessage(
                        "nameserver.port: '70000' (expected: a number, 3..65535, or 0 for the same as broker.port) in --port");
    }

    @Test
    void rejectsAPortWithNoRoomForThePortsBelowIt() {
        for (String port : List.of("1", "3", "4")) {
            assertThatThrownBy(() -> parse("--port", port))
                    .isInstanceOf(UsageException.class)
                    .hasMessage("--port: '" + port + "' (expected: a number, 5..65535, or 0 for any free port)");
        }
        assertThat(parse("--port", "5").get(ServerSetting.MQTT_PORTS).ports()).containsExactly(1);
    }

    @Test
    void helpListsEveryFlagAndSetting() {
        String help = ServerHelp.text();
        assertThat(ServerFlag.values()).allSatisfy(flag -> assertThat(help).contains(flag.flag()));
        assertThat(ServerSetting.all()).allSatisfy(setting -> assertThat(help).contains(setting.key()));
        assertThat(help.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(100));
    }

    private static ServerConfig parse(String... arguments) {
        return ServerArguments.parse(List.of(arguments)).settings();
    }
}
