package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The official Node.js client, which shares no code with the Java one. Left out, and said so in the build's output, where there is no Node.js
 * or its packages cannot be had.
 */
@ExtendWith(GrpcServers.class)
class NodeJsTest {
    private static final File CHECK = Path.of("..", "nodejs").toFile();
    private static final long ENDS_SECONDS_MAX = 120;

    @TempDir
    private Path folder;

    @Test
    void theNodeJsClientGetsWhatItAndOthersSend(ServerProcess server) throws Exception {
        need(run("node", "--version"), "Node.js 16 or newer on the PATH");
        need(
                run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund", "--fetch-retries=1"),
                "npm, and a registry to install compatibility/nodejs/package.json from");
        try (var clients = new GrpcClients(server)) {
            Ended check = run("node", "check.js", server.grpcAddress(), clients.topic("nodejs"));

            assertThat(check.status()).as(check.output()).isZero();
        }
    }

    private static void need(Ended command, String needed) {
        if (command.status() != 0) {
            String reason = "needs " + needed + "\n" + command.output();
            System.err.println(reason);
            Assumptions.abort(reason);
        }
    }

    private Ended run(String... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile(folder, command[0], ".txt");
        try {
            Process process = new ProcessBuilder(List.of(command))
                    .directory(CHECK)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            if (!process.waitFor(ENDS_SECONDS_MAX, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor();
            }
            return new Ended(process.exitValue(), Files.readString(output));
        } catch (IOException e) {
            return new Ended(-1, String.valueOf(e.getMessage())); // there is no such program
        }
    }

    /** How a command ended, and what it said. */
    private record Ended(int status, String output) {}
}
