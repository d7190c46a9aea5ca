package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the server-side cost of authentication. The same client sends signed requests alternately to a server with
 * users and to one that ignores signatures. Each ratio is the result with authentication divided by the result without.
 * <pre>
 *   --tern DIR   --work DIR   --seconds 10 each   --warmup 20   --runs 3
 * </pre>
 */
public final class AccessBench {
    private final PrintStream out;
    private final Path work;
    private final TernMq tern;
    private final int runs;
    private final String seconds;
    private final String warmUpSeconds;

    public AccessBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = new TernMq(options.directory("tern"), work);
        runs = options.count("runs", 3);
        seconds = Double.toString(options.secondsAsMs("seconds", 10) / 1e3);
        warmUpSeconds = Double.toString(options.secondsAsMs("warmup", 20) / 1e3);
        options.rejectUnknown();
    }

    /** One server's measurements, by run. */
    private static final class Samples {
        private final double[] sends;
        private final double[] sendCpu;
        private final double[] reads;
        private final double[] readCpu;

        Samples(int runs) {
            sends = new double[runs];
            sendCpu = new double[runs];
            reads = new double[runs];
            readCpu = new double[runs];
        }
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        Samples open = new Samples(runs);
        Samples users = new Samples(runs);
        for (int run = 0; run < runs; run++) {
            measure("off", open, run);
            measure("required", users, run);
        }
        out.println(new JsonLine()
                .put("tool", "access")
                .put("send_rate_ratio", Median.of(users.sends) / Median.of(open.sends))
                .put("send_cpu_ratio", Median.of(users.sendCpu) / Median.of(open.sendCpu))
                .put("read_rate_ratio", Median.of(users.reads) / Median.of(open.reads))
                .put("read_cpu_ratio", Median.of(users.readCpu) / Median.of(open.readCpu)));
        out.flush();
        return 0;
    }

    private void measure(String access, Samples stats, int run) throws IOException, InterruptedException {
        try (Server server = tern.start(Flush.ASYNC, "access=" + access)) {
            Path login = tern.dataDirectory().resolve("admin.credentials");
            if (!Files.exists(login)) {
                Files.writeString(login, "user=nobody\nsecret=ignored\n");
            }
            JsonLine sends = load(
                    access,
                    server,
                    login,
                    "--mode sync --threads 64 --warmup " + warmUpSeconds + " --seconds " + seconds);
            JsonLine reads = load(access, server, login, "--mode async --backlog 600000");
            stats.sends[run] = number(sends, "msg_s");
            stats.sendCpu[run] = number(sends, "server_us_msg");
            stats.reads[run] = number(reads, "msg_s");
            stats.readCpu[run] = number(reads, "server_us_msg");
        }
    }

    private JsonLine load(String access, Server server, Path login, String shape) throws IOException {
        List<String> arguments = new ArrayList<>(Arrays.asList(shape.split(" ", -1)));
        arguments.addAll(List.of(
                "--credentials", login.toString(), "--pids", server.processes().commaSeparated()));
        JsonLine line = new Tool(work).run("load", arguments);
        out.println("access=" + access + " " + line);
        out.flush();
        return line;
    }

    private static double number(JsonLine line, String key) {
        return line.number(key).orElse(Double.NaN);
    }
}
