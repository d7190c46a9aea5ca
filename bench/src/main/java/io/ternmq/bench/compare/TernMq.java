package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The TernMQ server from its distribution, with default settings except for the flush mode.
 *
 * @param distributionDirectory holds {@code bin/tern}
 * @param workDirectory for data and logs
 * @param environment additional variables of the server process
 */
record TernMq(Path distributionDirectory, Path workDirectory, Map<String, String> environment) implements Contender {
    TernMq(Path distributionDirectory, Path workDirectory) {
        this(distributionDirectory, workDirectory, Map.of());
    }

    @Override
    public String name() {
        return "TernMQ";
    }

    @Override
    public Server start(Flush flush) throws IOException, InterruptedException {
        return start(flush, new String[0]);
    }

    /** Starts with additional {@code KEY=VALUE} settings. */
    Server start(Flush flush, String... settings) throws IOException, InterruptedException {
        Directories.recreate(dataDirectory());
        return restart(flush, settings);
    }

    /** Starts with the existing data. */
    Server restart(Flush flush, String... settings) throws IOException, InterruptedException {
        return start(dataDirectory(), flush, List.of(settings));
    }

    ServerProcesses start(Path data, Flush flush, List<String> settings) throws IOException, InterruptedException {
        return start("ternmq", server(data, flush, settings), Ports.BROKER);
    }

    /** Starts a further server, with an empty directory and {@code --port}. */
    ServerProcesses startBeside(String name, int port, Flush flush, String... settings)
            throws IOException, InterruptedException {
        List<String> command = server(Directories.recreate(dataDirectory(name)), flush, List.of(settings));
        command.addAll(List.of("--port", Integer.toString(port)));
        return start(name, command, port);
    }

    private ServerProcesses start(String name, List<String> command, int port)
            throws IOException, InterruptedException {
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs"));
        server.start(name, command, environment, port);
        return server;
    }

    private List<String> server(Path data, Flush flush, List<String> settings) {
        List<String> command = command(
                "server",
                "--data",
                data.toString(),
                "--set",
                "flush.mode=" + flush.name().toLowerCase(Locale.ROOT));
        for (String setting : settings) {
            command.addAll(List.of("--set", setting));
        }
        return command;
    }

    private List<String> command(String... arguments) {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, distributionDirectory.resolve("bin/tern").toString());
        return command;
    }

    /** Starts a command of {@code tern} with {@code --json}. */
    Process launch(String... arguments) throws IOException {
        List<String> command = command(arguments);
        command.add("--json");
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Runs {@code tern backup}, and returns its result. */
    JsonLine backUp(String... arguments) throws IOException, InterruptedException {
        return run(Stream.concat(Stream.of("backup", "--timeout", "30s"), Stream.of(arguments))
                .toArray(String[]::new));
    }

    /** Runs a command of {@code tern}, and returns its result. */
    JsonLine run(String... arguments) throws IOException, InterruptedException {
        Process command = launch(arguments);
        String result = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (command.waitFor() != 0) {
            throw new IOException("tern " + arguments[0] + " ended with status " + command.exitValue());
        }
        return JsonLine.parse(result);
    }

    Path dataDirectory() {
        return dataDirectory("ternmq");
    }

    Path dataDirectory(String name) {
        return workDirectory.resolve(name + "-data");
    }
}
