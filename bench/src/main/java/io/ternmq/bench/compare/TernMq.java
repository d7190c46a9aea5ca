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
 * @param distributionFolder holds {@code bin/tern}
 * @param workFolder for data and logs
 */
record TernMq(Path distributionFolder, Path workFolder) implements Contender {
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
        Folders.emptied(dataFolder());
        return restart(flush, settings);
    }

    /** Starts with the existing data. */
    Server restart(Flush flush, String... settings) throws IOException, InterruptedException {
        ServerProcesses server = new ServerProcesses(workFolder.resolve("logs"));
        List<String> command = new ArrayList<>(List.of(
                distributionFolder.resolve("bin/tern").toString(),
                "server",
                "--data",
                dataFolder().toString(),
                "--set",
                "flush.mode=" + flush.name().toLowerCase(Locale.ROOT)));
        for (String setting : settings) {
            command.addAll(List.of("--set", setting));
        }
        server.start("ternmq", command, Map.of(), Ports.BROKER);
        return server;
    }

    Path dataFolder() {
        return workFolder.resolve("ternmq-data");
    }

    @Override
    public List<Path> distribution() {
        return List.of(distributionFolder.resolve("bin"), distributionFolder.resolve("lib"));
    }
}
