package io.ternmq.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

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
        ServerProcesses server = new ServerProcesses(workDirectory.resolve("logs"));
        List<String> command = new ArrayList<>(List.of(
                distributionDirectory.resolve("bin/tern").toString(),
                "server",
                "--data",
                data.toString(),
                "--set",
                "flush.mode=" + flush.name().toLowerCase(Locale.ROOT)));
        for (String setting : settings) {
            command.addAll(List.of("--set", setting));
        }
        server.start("ternmq", command, environment, Ports.BROKER);
        return server;
    }

    Path dataDirectory() {
        return workDirectory.resolve("ternmq-data");
    }

    @Override
    public List<Path> distribution() {
        return List.of(distributionDirectory.resolve("bin"), distributionDirectory.resolve("lib"));
    }
}
