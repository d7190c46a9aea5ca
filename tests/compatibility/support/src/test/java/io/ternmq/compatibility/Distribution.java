package io.ternmq.compatibility;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The server as it is shipped, which the build has put together before these tests. */
final class Distribution {

    private static final Set<Jdk> PREPARED = new HashSet<>();

    private Distribution() {}

    /**
     * Prepares its fast start, once for all who wait here, in other processes too.
     *
     * @return how its launcher is called, or nothing where only classes were built
     */
    static synchronized Optional<List<String>> launcher(Jdk jdk) throws IOException {
        String folder = System.getProperty("ternmq.server.dist", "");
        Path launcher = Path.of(folder, "bin", "tern").toAbsolutePath().normalize();
        if (folder.isEmpty() || !Files.exists(launcher)) {
            return Optional.empty();
        }
        if (!PREPARED.contains(jdk)) {
            prepare(launcher, jdk);
            PREPARED.add(jdk);
        }
        return Optional.of(List.of(launcher.toString()));
    }

    private static void prepare(Path launcher, Jdk jdk) throws IOException {
        Path lockFile = launcher.resolveSibling("../built").normalize();
        try (var channel = FileChannel.open(lockFile, StandardOpenOption.WRITE)) {
            FileLock unusedLock = channel.lock(); // ends with the channel
            var prepare = new ProcessBuilder(launcher.toString(), "prepare")
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD);
            prepare.environment().put("JAVA_HOME", jdk.home().toString());
            prepare.environment().put("TERN_JAVA_OPTS", ServerProcess.QUICK_COMPILER);
            prepare.start().onExit().join();
        }
    }
}
