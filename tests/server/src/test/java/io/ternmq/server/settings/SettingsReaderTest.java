package io.ternmq.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SettingsReaderTest {

    @TempDir
    private Path folder;

    private final SettingsReader reader = new SettingsReader();

    @Test
    void hasADefaultForEverything() {
        ServerConfig serverConfig = reader.settings();
        assertThat(ServerSetting.all())
                .allSatisfy(setting ->
                        assertThat((Object) serverConfig.get(setting)).isNotNull());
        assertThat(serverConfig.get(ServerSetting.HOST)).isEqualTo("127.0.0.1");
        assertThat(serverConfig.get(ServerSetting.FLUSH)).isEqualTo(FlushMode.SYNC);
    }

    @Test
    void laterSourcesOverrideEarlierOnes() throws IOException {
        reader.file(write("broker.port = 1000\nflush.mode=async\n")).text("broker.port", " 2000 ", "--set");
        assertThat(reader.settings().get(ServerSetting.BROKER_PORT)).isEqualTo(2000);
        assertThat(reader.settings().get(ServerSetting.FLUSH)).isEqualTo(FlushMode.ASYNC);
    }

    @Test
    void readsAFileThatAnEditorSavedWithAByteOrderMark() throws IOException {
        reader.file(write("\uFEFFflush.mode=async\r\nbroker.port=1000\r\n"));
        assertThat(reader.settings().get(ServerSetting.FLUSH)).isEqualTo(FlushMode.ASYNC);
        assertThat(reader.settings().get(ServerSetting.BROKER_PORT)).isEqualTo(1000);
    }

    @Test
    void listsTheUnitsWhereAValueWithOneIsWrong() {
        assertThatThrownBy(() -> reader.text("log.segment-size", "64 megs", "--set"))
                .hasMessage("log.segment-size: '64 megs' (expected: a size, 64KiB..1GiB;"
                        + " units: B, KiB, MiB, GiB, TiB) in --set");
    }

    @Test
    void namesTheNearestKeyWhenOneIsMisspelt() {
        assertThatThrownBy(() -> reader.text("broker.prot", "1", "--set"))
                .isInstanceOf(SettingException.class)
                .hasMessage("unknown setting 'broker.prot' in --set (did you mean 'broker.port'?)");
    }

    @Test
    void guessesNothingWhereNoKeyIsNear() {
        assertThatThrownBy(() -> reader.text("brokerRole", "1", "--set"))
                .isInstanceOf(SettingException.class)
                .hasMessage("unknown setting 'brokerRole' in --set ('tern server --help' lists all)");
    }

    @Test
    void namesKeyValueExpectationAndFileOfAWrongValue() throws IOException {
        Path file = write("broker.port=seventy\n");
        assertThatThrownBy(() -> reader.file(file))
                .isInstanceOf(SettingException.class)
                .hasMessage("broker.port: 'seventy' (expected: a number, 3..65535, or 0 for any free port) in " + file);
    }

    @Test
    void namesAFileThatCannotBeRead() {
        Path missing = folder.resolve("missing.properties");
        assertThatThrownBy(() -> reader.file(missing))
                .isInstanceOf(SettingException.class)
                .hasMessageStartingWith("--config: '" + missing + "' (expected: a properties file in UTF-8)");
    }

    @ParameterizedTest
    @ValueSource(strings = {" # nightly", "\t#nightly", "# nightly", " ; nightly", " // nightly", " #"})
    void rejectsACommentAfterAValue(String comment) throws IOException {
        Path file = write("# backups\nbackup.destination=/mnt/backups" + comment + "\n");
        assertThatThrownBy(() -> reader.file(file)).hasMessageContaining("line 2 has a comment after its value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mnt/disk #2", "/mnt/a#b", "/mnt/a \\# b"})
    void keepsAHashThatBelongsToAValue(String path) throws IOException {
        reader.file(write("backup.destination=" + path + "\nmqtt.topic-map=a/# = first, \\\n  #=rest\n"));
        assertThat(reader.settings().get(ServerSetting.BACKUP_DESTINATION)).isEqualTo(path.replace("\\", ""));
    }

    @Test
    void rejectsTwoValuesForOneKeyInAFile() throws IOException {
        reader.file(write("log.retention-time=30d\nlog.retention-time = 30d\n"));
        Path file = write("log.retention-time=30d\nflush.mode=async\nlog.retention-time: 1d\n");
        assertThatThrownBy(() -> reader.file(file)).hasMessageContaining("lines 1 and 3 give the same key different");
    }

    @Test
    void rejectsAnUpperCaseMOnlyWhereItCouldMeanMonths() {
        assertThatThrownBy(() -> reader.text("log.retention-time", "6M", "--set"))
                .hasMessageContaining("write 6m for minutes or 6mo for months");
        reader.text("backup.interval", "30M", "--set").text("registry.time-to-live", "1M", "--set");
        assertThat(reader.settings().get(ServerSetting.BACKUP_INTERVAL)).isEqualTo(30 * 60_000L);
    }

    @Test
    void aStoredSettingKeepsItsMeaningAcrossVersions() {
        var live = new LiveSettings(reader.settings(), true);
        var table = new StateTable();
        table.apply(LiveSettings.storedKey(ServerSetting.RETENTION_TIME).id(), StateValue.ofText("30M"));
        live.load(table);

        assertThat(live.current().get(ServerSetting.RETENTION_TIME)).isEqualTo(30 * 60_000L);
        assertThat(ServerSetting.RETENTION_TIME.type().portable("6mo")).isEqualTo("180d");
    }

    @Test
    void knowsEveryKeyOnlyOnce() {
        assertThat(ServerSetting.keys()).doesNotHaveDuplicates();
    }

    private Path write(String text) throws IOException {
        return Files.writeString(folder.resolve("tern.properties"), text);
    }
}
