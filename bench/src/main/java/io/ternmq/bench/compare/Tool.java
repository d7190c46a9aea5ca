package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts this module's tools in separate processes, so that each run has a fresh client.
 *
 * @param workDirectory for the client's files and error output
 * @param classPath the tools' class path
 */
record Tool(Path workDirectory, String classPath) {

    private static final List<String> USUAL_HEAP = List.of("-Xms512m", "-Xmx512m");

    Tool(Path workDirectory) {
        this(workDirectory, System.getProperty("java.class.path"));
    }

    /**
     * Returns a copy with a changed class path: the libraries whose names start with the prefix are replaced by the
     * matching libraries in the directory. TernMQ's client needs a different Netty version than RocketMQ's client, and
     * finds no native transport if both versions are on the class path.
     */
    Tool with(Path directory, String prefix) throws IOException {
        try (Stream<Path> libraries = Files.list(directory)) {
            Stream<String> others = Arrays.stream(classPath.split(File.pathSeparator))
                    .filter(library -> !isNamed(Path.of(library), prefix));
            Stream<String> wanted =
                    libraries.filter(library -> isNamed(library, prefix)).map(Path::toString);
            return new Tool(
                    workDirectory, Stream.concat(wanted, others).collect(Collectors.joining(File.pathSeparator)));
        }
    }

    /** Returns a copy in which the directory's libraries with the prefix come first on the class path. */
    Tool preferring(Path directory, String prefix) throws IOException {
        try (Stream<Path> libraries = Files.list(directory)) {
            Stream<String> wanted =
                    libraries.filter(library -> isNamed(library, prefix)).map(Path::toString);
            return new Tool(
                    workDirectory,
                    Stream.concat(wanted, Stream.of(classPath)).collect(Collectors.joining(File.pathSeparator)));
        }
    }

    private static boolean isNamed(Path library, String prefix) {
        return library.getFileName().toString().startsWith(prefix);
    }

    List<String> command(String tool, List<String> arguments) {
        return command(tool, arguments, USUAL_HEAP);
    }

    private List<String> command(String tool, List<String> arguments, List<String> heapOptions) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Duser.home=" + workDirectory.resolve("home"),
                "-Drocketmq.client.logLevel=WARN",
                "-Dio.netty.tryReflectionSetAccessible=true",
                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-cp",
                classPath,
                "io.ternmq.bench.BenchMain",
                tool));
        command.addAll(1, heapOptions);
        command.addAll(arguments);
        return command;
    }

    Running start(String tool, List<String> arguments) throws IOException {
        return start(tool, arguments, USUAL_HEAP);
    }

    Running start(String tool, List<String> arguments, List<String> heapOptions) throws IOException {
        Process process = new ProcessBuilder(OwnSession.of(command(tool, arguments, heapOptions)))
                .redirectError(Files.createDirectories(workDirectory.resolve("logs"))
                        .resolve(tool + ".err")
                        .toFile())
                .start();
        return new Running(tool, process);
    }

    /** Runs a tool to completion and returns its last result line. */
    JsonLine run(String tool, List<String> arguments) throws IOException {
        try (Running running = start(tool, arguments)) {
            return running.lastLine();
        }
    }

    interface ResultHandler {
        void accept(JsonLine line) throws IOException;
    }

    /** A running tool. Closing it kills the process. */
    static final class Running implements AutoCloseable {
        private final String tool;
        private final Process process;
        private final BufferedReader lines;

        private Running(String tool, Process process) {
            this.tool = tool;
            this.process = process;
            lines = process.inputReader(StandardCharsets.UTF_8);
        }

        /** Writes one byte to the tool's input. */
        void signal() throws IOException {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        }

        /** Blocks until the next result line. */
        JsonLine nextLine() throws IOException {
            String line = nextResult();
            if (line == null) {
                throw new IOException(tool + " ended without a result; see its .err file in the work directory");
            }
            return JsonLine.parse(line);
        }

        /**
         * Returns the next JSON line, or null at the end of the output. Other lines, which client libraries print, are
         * skipped.
         */
        private @Nullable String nextResult() throws IOException {
            String line = lines.readLine();
            while (line != null && !line.startsWith("{")) {
                line = lines.readLine();
            }
            return line;
        }

        /** Ends the tool's input, passes on each remaining result as it comes, and requires the exit status 0. */
        void forEachResult(ResultHandler handler) throws IOException, InterruptedException {
            process.getOutputStream().close();
            for (String line = nextResult(); line != null; line = nextResult()) {
                handler.accept(JsonLine.parse(line));
            }
            if (process.waitFor() != 0) {
                throw new IOException(tool + " ended with the status " + process.exitValue()
                        + "; see its .err file in the work directory");
            }
        }

        /** Like {@link #forEachResult}, but collects them. */
        List<JsonLine> results() throws IOException, InterruptedException {
            List<JsonLine> results = new ArrayList<>();
            forEachResult(results::add);
            return results;
        }

        JsonLine lastLine() throws IOException {
            JsonLine last = nextLine();
            for (String line = nextResult(); line != null; line = nextResult()) {
                last = JsonLine.parse(line);
            }
            return last;
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
