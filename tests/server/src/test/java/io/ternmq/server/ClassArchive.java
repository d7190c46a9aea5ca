package io.ternmq.server;

import io.ternmq.server.cli.CommandRun;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A class data sharing archive, which makes the start of a child JVM cheaper. One test process creates it in the
 * background, so that no test's deadline includes that time.
 */
final class ClassArchive {
    private static final Path DIRECTORY = Path.of("target", "cds").toAbsolutePath();
    private static final List<String> JARS = Stream.of(ChildJvm.CLASS_PATH.split(File.pathSeparator))
            .takeWhile(entry -> entry.endsWith(".jar"))
            .toList();
    private static final Path FILE = DIRECTORY.resolve(Runtime.version() + ".jsa");

    static {
        var creator = new Thread(ClassArchive::createIfOutdated, "class-archive");
        creator.setDaemon(true);
        creator.start();
    }

    private ClassArchive() {}

    /** Returns the options for a JVM on {@link ChildJvm#CLASS_PATH}, or none while the archive is not ready. */
    static List<String> options() {
        return isCurrent() ? List.of("-XX:SharedArchiveFile=" + FILE, "-Xlog:cds*=off") : List.of();
    }

    private static boolean isCurrent() {
        long createdMs = FILE.toFile().lastModified();
        return JARS.stream().allMatch(jar -> new File(jar).lastModified() < createdMs);
    }

    private static void createIfOutdated() {
        try (var lock = FileChannel.open(
                Files.createDirectories(DIRECTORY).resolve("lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null || isCurrent()) {
                return;
            }
            Path work = Files.createTempDirectory(DIRECTORY, "training");
            run(work, "-XX:DumpLoadedClassList=classes", "-cp", ChildJvm.CLASS_PATH, Training.class.getName());
            run(
                    work,
                    "-Xshare:dump",
                    "-XX:SharedClassListFile=classes",
                    "-XX:SharedArchiveFile=archive",
                    "-cp",
                    String.join(File.pathSeparator, JARS));
            Files.move(work.resolve("archive"), FILE, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void run(Path work, String... arguments) throws IOException {
        List<String> command = ChildJvm.java("256m");
        command.addAll(List.of(arguments));
        Path log = work.resolve("log");
        Process process = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("cannot create " + FILE + "; see " + log);
        }
    }

    /** Loads the classes of a server and of common commands. */
    static final class Training {
        private Training() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (var fixture = ServerFixture.start(Path.of("data"))) {
                var api = new HttpApi(fixture.server().httpPorts().get(0), "");
                api.text("PUT", "topics/t", "{\"partitions\":1}");
                api.text("POST", "topics/t/messages", "{\"body\":\"m\"}");
                var tern = new CommandRun();
                for (String command :
                        List.of("pub t --body m", "sub t --group g --from earliest --count 1", "topic list")) {
                    if (tern.run((command + " --connect " + fixture.address()).split(" ")) != 0) {
                        throw new IOException(command + ": " + tern.err());
                    }
                }
            }
            System.exit(0);
        }
    }
}
