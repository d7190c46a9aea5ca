package io.ternmq.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the zip with {@code tern.cmd} and a JDK for Windows, under Wine. */
@Tag("soak")
class WindowsTest {
    private static final String JDK = System.getenv("WINDOWS_JAVA_HOME");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> VARIABLES = new HashMap<>();

    @TempDir
    static Path directory;

    private static Path driveC;
    private static String home;

    @BeforeAll
    static void install() throws IOException {
        if (JDK == null || !Program.works(directory, "wine", "--version")) {
            return;
        }
        driveC = directory.resolve("wine/drive_c");
        VARIABLES.putAll(Map.of(
                "WINEPREFIX", directory.resolve("wine").toString(),
                "WINEDEBUG", "-all",
                "WINEDLLOVERRIDES", "mscoree,mshtml,winemenubuilder.exe=",
                "DISPLAY", "",
                "LC_ALL", "C.UTF-8",
                "JAVA_HOME", "Z:" + JDK));
        Files.createDirectory(directory.resolve("wine"));
        Program.start(directory, VARIABLES, List.of("wineserver", "-p60")).succeeds();
        Program.start(directory, VARIABLES, List.of("wine", "wineboot", "-i")).succeeds();
        Path unpacked = Packages.unpack(".zip", driveC.resolve("Program Files (x86)"));
        home = "C:\\Program Files (x86)\\" + unpacked.getFileName();
        VARIABLES.put(
                "TERN_JAVA_OPTS",
                "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote");
        VARIABLES.put("WINEPATH", home + "\\bin");
    }

    @BeforeEach
    void requireWine() {
        assumeTrue(home != null, "wine is not installed, or WINDOWS_JAVA_HOME names no JDK for Windows");
    }

    @AfterAll
    static void stopWine() throws IOException {
        if (driveC != null) {
            // Ends only the processes of this WINEPREFIX.
            Program.start(directory, VARIABLES, List.of("wineserver", "-k")).exitStatus();
            Program.start(directory, VARIABLES, List.of("wineserver", "-w")).exitStatus();
            // Links to the machine's directories, which the cleanup must not meet.
            Program.start(directory, List.of("find", "wine", "-type", "l", "-delete"))
                    .succeeds();
        }
    }

    private static Program tern(String words, String... more) throws IOException {
        List<String> command = new ArrayList<>(List.of("wine", "cmd", "/c", "tern"));
        command.addAll(List.of(words.split(" ", -1)));
        command.addAll(List.of(more));
        return Program.start(driveC, VARIABLES, command);
    }

    /** Raises the request timeout, so that the tests do not depend on the machine's speed. */
    private static String connectOptions(Program server) {
        return " --timeout " + TIMEOUT.toSeconds() + "s --connect " + server.awaitServer();
    }

    /** Sends a signal to the JVM that was started with this data directory; Wine turns INT into Ctrl-C. */
    private static void signal(String name, String data) throws IOException {
        String script = """
                for process in /proc/[0-9]*; do
                    if [ "$process/cwd" -ef . ] && grep -qsx java.exe "$process/comm" && grep -qszxF "$2" "$process/cmdline"
                    then kill -s "$1" "${process#/proc/}"; exit; fi
                done
                exit 1""";
        Program.start(driveC, List.of("bash", "-c", script, "-", name, data)).succeeds();
    }

    @Test
    void aServerKeepsMessagesOverAKillAndStopsOnCtrlC() throws IOException {
        String data = "C:\\my data";
        try (Program server = tern("server --port 0 --data", data)) {
            String connect = connectOptions(server);
            tern("pub orders --tag paid --key 42" + connect + " --body", "你好 & *")
                    .succeeds();
            assertThat(tern("server --port 0 --data", data).fails()).containsPattern("locked by process \\d+");
            signal("KILL", data);
            server.exitStatus();
        }
        try (Program server = tern("server --port 0 --data", data)) {
            String connect = connectOptions(server);
            assertThat(tern("sub orders --group billing --from earliest --count 1" + connect)
                            .succeeds())
                    .contains("你好 & *");
            tern("user create admin --role admin --save admin.credentials" + connect)
                    .succeeds();
            signal("INT", data);
            assertThat(server.succeeds()).contains("stopping").doesNotContain("ERROR");
        }
        // Wine stores access lists as POSIX permissions.
        for (String secret : List.of("my data", "my data/access.key", "admin.credentials")) {
            assertThat(Files.getPosixFilePermissions(driveC.resolve(secret)))
                    .as(secret)
                    .doesNotContain(PosixFilePermission.OTHERS_READ);
        }
    }

    @Test
    void aUrlThatWasCutAtAnAmpersandIsRejected() throws IOException {
        // PowerShell starts cmd in this way. Older versions of Wine do not set the variable themselves.
        String line = "tern backup list C:/backups?a=1&mkdir=rest";
        Map<String, String> variables = new HashMap<>(VARIABLES);
        variables.put("CMDCMDLINE", "cmd /c " + line);
        List<String> command = new ArrayList<>(List.of("wine", "cmd", "/c"));
        command.addAll(List.of(line.split(" ", -1)));
        Program cut = Program.start(driveC, variables, command);

        assertThat(cut.exitStatus()).as(cut::output).isEqualTo(2);
        assertThat(cut.output()).contains("has cut a URL");
        assertThat(driveC.resolve("rest")).doesNotExist();
    }

    @Test
    void aCommandStartsWithTheServersInitialHeap() throws IOException {
        Map<String, String> variables = new HashMap<>(VARIABLES);
        variables.put("TERN_JAVA_OPTS", "-Xms256m");
        Program version = Program.start(driveC, variables, List.of("wine", "cmd", "/c", "tern", "version"));

        assertThat(version.succeeds()).contains("feature level");
    }

    @Test
    void aServerDeletesOldSegments() throws IOException {
        String data = "short-lived";
        Files.writeString(driveC.resolve("large"), "x".repeat(300_000));
        String small = " --set log.segment-size=64KiB --set log.checkpoint-size=64KiB --set log.retention-time=1s";
        try (Program server = tern("server --port 0 --data " + data + small)) {
            String connect = connectOptions(server);
            for (int i = 0; i < 3; i++) {
                tern("pub large --key 42 --file C:\\large" + connect).succeeds();
            }
            Path first = driveC.resolve("short-lived/shard-0/log/00000000000000000000.log");
            await().atMost(TIMEOUT).untilAsserted(() -> assertThat(first).doesNotExist());
            signal("INT", data);
            assertThat(server.succeeds()).doesNotContain("ERROR");
        }
    }

    @Test
    void aBackupIsTakenAndRestored() throws IOException {
        try (Program server = tern("server --port 0 --data original")) {
            String connect = connectOptions(server);
            tern("pub orders --body hello" + connect).succeeds();
            tern("backup C:\\backups --keep 1" + connect).succeeds();
            tern("backup C:\\backups --keep 1" + connect).succeeds();
            Program doctor = tern("doctor --bundle bundle.zip" + connect);
            doctor.exitStatus(); // depends on the machine
            assertThat(driveC.resolve("bundle.zip")).as(doctor::output).isNotEmptyFile();
            signal("INT", "original");
            server.succeeds();
        }
        tern("backup verify C:\\backups").succeeds();
        tern("restore C:\\backups --data restored").succeeds();
        assertThat(tern("copy file:///C:/restored file:C:\\copied").succeeds()).contains("orders");
    }

    @Test
    void anEmbeddedQueueRebuildsItsIndexAndReleasesItsFiles() throws IOException {
        String classPath = home + "\\lib\\*;Z:" + Path.of("target/test-classes").toAbsolutePath();
        List<String> command = List.of(
                "wine",
                JDK + "/bin/java.exe",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath,
                EmbeddedApplication.class.getName());
        assertThat(Program.start(driveC, VARIABLES, command).succeeds()).contains("received 100");
    }

    @Test
    void rejectsAPathWhoseBackslashesAPropertiesFileWouldDrop() throws IOException {
        Files.writeString(
                driveC.resolve("tern.properties"), "# C:\\mq\r\ntls.key=C:\\\\key\r\ndata.dir=C:\\data\\mq\r\n");
        assertThat(tern("server --config tern.properties").fails()).contains("line 3 has a single backslash");
    }
}
