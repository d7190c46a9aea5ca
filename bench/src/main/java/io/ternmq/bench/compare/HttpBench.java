package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Measures 1 KB sends over HTTP against TernMQ and, with the same client, against a no-op server.
 * <pre>
 *   --tern DIR   --work DIR   --seconds 10 each   --warmup 15   --runs 3   --connections 64
 * </pre>
 */
public final class HttpBench {
    private static final int HTTP_PORT = 8_080;

    private final PrintStream out;
    private final Path work;
    private final Path tern;
    private final int runs;
    private final List<String> load;

    public HttpBench(Options options, PrintStream out) {
        this.out = out;
        this.work = options.directory("work");
        this.tern = options.directory("tern");
        this.runs = options.count("runs", 3);
        this.load = List.of(
                "--connections",
                Integer.toString(options.count("connections", 64)),
                "--warmup",
                Double.toString(options.secondsAsMs("warmup", 15) / 1e3),
                "--seconds",
                Double.toString(options.secondsAsMs("seconds", 10) / 1e3));
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        Tool tool = new Tool(work);
        double[] rate = new double[runs];
        double[] nullRate = new double[runs];
        for (int run = 0; run < runs; run++) {
            try (Server server = new TernMq(tern, work).start(Flush.ASYNC)) {
                rate[run] = load(tool, "TernMQ", server, HTTP_PORT);
            }
            int port = HTTP_PORT + 1;
            ServerProcesses responder = new ServerProcesses(work.resolve("logs"));
            responder.start(
                    "http-responder",
                    tool.command("http-responder", List.of("--port", Integer.toString(port))),
                    Map.of(),
                    port);
            try (responder) {
                nullRate[run] = load(tool, "fixed answers", responder, port);
            }
        }
        out.println(new JsonLine()
                .put("tool", "http")
                .put("msg_s", Median.of(rate))
                .put("share_of_fixed_answers", Median.of(rate) / Median.of(nullRate)));
        out.flush();
        return 0;
    }

    private double load(Tool tool, String name, Server server, int port) throws IOException {
        List<String> arguments = new ArrayList<>(load);
        arguments.addAll(List.of("--port", Integer.toString(port), "--pids", Bench.pids(server.processes())));
        JsonLine line = tool.run("http-load", arguments);
        out.println(line.put("server", name));
        out.flush();
        return line.number("msg_s").orElse(Double.NaN);
    }
}
