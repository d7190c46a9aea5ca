package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs {@link io.ternmq.bench.throughput.GrowthLoad} against five nodes, three of which store the only shard.
 *
 * <pre>
 *   --tern DIR   --work DIR   --mb 1000   --threads 64   --warmup 20   --seconds 10
 * </pre>
 */
public final class GrowthBench {
    private final PrintStream out;
    private final Path tern;
    private final Path work;
    private final List<String> arguments;

    public GrowthBench(Options options, PrintStream out) {
        this.out = out;
        tern = options.directory("tern");
        work = options.directory("work");
        arguments = List.of(
                "--mb", options.text("mb", "1000"),
                "--threads", options.text("threads", "64"),
                "--warmup", options.text("warmup", "20"),
                "--seconds", options.text("seconds", "10"));
        options.rejectUnknown();
    }

    /** Returns 1 if a target is missed. */
    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        var cluster = new TernMqCluster(tern, work, 1);
        try (ServerProcesses servers = cluster.start("cluster.replicas=3")) {
            cluster.join(servers, 2);
            JsonLine result = new Tool(work).with(tern.resolve("lib"), "netty-").run("growth-load", arguments);
            out.println(result);
            out.flush();
            return result.text("targets").equals("met") ? 0 : 1;
        }
    }
}
