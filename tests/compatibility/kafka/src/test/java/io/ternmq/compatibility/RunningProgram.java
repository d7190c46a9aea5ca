package io.ternmq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A client that runs until it is killed. */
record RunningProgram(Process process, Path log) implements AutoCloseable {

    static RunningProgram start(ProcessBuilder program, Path log) throws IOException {
        return new RunningProgram(
                program.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    String output() throws IOException {
        return Files.readString(log);
    }

    void assertAlive() throws IOException {
        assertThat(process.isAlive()).as("%s: %s", log.getFileName(), output()).isTrue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
