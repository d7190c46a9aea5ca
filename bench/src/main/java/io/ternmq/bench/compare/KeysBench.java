package io.ternmq.bench.compare;

import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@link io.ternmq.bench.throughput.KeysLoad} against a new server.
 * <pre>
 *   --tern DIR   --work DIR   --count 1000000   --keys 1000   --rounds 3   --parts wait,rate,slow
 * </pre>
 */
public final class KeysBench {
    private final PrintStream out;
    private final Path tern;
    private final Path work;
    private final List<String> arguments;

    public KeysBench(Options options, PrintStream out) {
        this.out = out;
        tern = options.directory("tern");
        work = options.directory("work");
        arguments = List.of(
                "--count",
                options.text("count", "1000000"),
                "--keys",
                options.text("keys", "1000"),
                "--rounds",
                options.text("rounds", "3"),
                "--parts",
                options.text("parts", "wait,rate,slow"));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        Server server = new TernMq(tern, work).start(Flush.ASYNC);
        try (server) {
            List<String> all = new ArrayList<>(arguments);
            all.addAll(List.of("--pid", server.processes().commaSeparated(), "--work", work.toString()));
            out.println(new Tool(work).with(tern.resolve("lib"), "netty-").run("keys-load", all));
        }
        out.flush();
        return 0;
    }
}
