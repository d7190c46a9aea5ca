package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * Compares three TernMQ nodes with three RocketMQ brokers and a controller, using the same client. Both acknowledge
 * once two of three replicas have a message. TernMQ always waits for fsync, and RocketMQ does so with {@code --flush
 * sync}. First 64 threads send; then one thread sends while the leader is killed.
 * <pre>
 *   --tern DIR   --rocketmq DIR   --work DIR   --threads 64   --size 1024   --warmup 20   --seconds 20   --runs 3   --flush sync|async
 * </pre>
 */
public final class ClusterBench {
    private final PrintStream out;
    private final Tool tool;
    private final TernMqCluster tern;
    private final RocketMqCluster rocketMq;
    private final List<String> load;
    private final int runs;
    private final Flush flush;

    public ClusterBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        tool = new Tool(work);
        tern = new TernMqCluster(options.directory("tern"), work, 1);
        rocketMq = new RocketMqCluster(options.directory("rocketmq"), work);
        load = List.of(
                "--threads", options.text("threads", "64"),
                "--size", options.text("size", "1024"),
                "--warmup", options.text("warmup", "20"),
                "--seconds", options.text("seconds", "20"));
        runs = options.count("runs", 3);
        flush = Flush.valueOf(options.text("flush", "sync").toUpperCase(Locale.ROOT));
        options.rejectUnknown();
    }

    private record RunStats(double sent, double sentCpu, double nodeMib, double failoverSeconds) {}

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        RunStats[] ofRocketMq = new RunStats[runs];
        RunStats[] ofTern = new RunStats[runs];
        for (int run = 0; run < runs; run++) {
            ofRocketMq[run] = measure(rocketMq, flush);
            ofTern[run] = measure(tern, Flush.SYNC);
        }
        out.println(new JsonLine()
                .put("tool", "cluster")
                .put("runs", runs)
                .put("sends_ratio", ratio(ofTern, ofRocketMq, RunStats::sent))
                .put("sends_cpu_ratio", ratio(ofTern, ofRocketMq, RunStats::sentCpu))
                .put("node_mib", median(ofTern, RunStats::nodeMib))
                .put("failover_ratio", ratio(ofTern, ofRocketMq, RunStats::failoverSeconds)));
        out.flush();
        return 0;
    }

    private RunStats measure(ClusterContender contender, Flush how) throws IOException, InterruptedException {
        try (ServerProcesses servers = contender.start(how)) {
            List<String> arguments = new ArrayList<>(load);
            arguments.addAll(List.of(
                    "--connect",
                    contender.address(),
                    "--pids",
                    servers.processes().commaSeparated()));
            JsonLine sent = tool.run("load", arguments);
            double failoverSeconds = failOver(contender, servers);
            double nodeMib = number(sent, "server_rss_mib") / contender.nodeCount();
            out.println(contender.name() + " "
                    + new JsonLine().putAll(sent).put("node_mib", nodeMib).put("failover_s", failoverSeconds));
            out.flush();
            return new RunStats(number(sent, "msg_s"), number(sent, "server_us_msg"), nodeMib, failoverSeconds);
        }
    }

    private double failOver(ClusterContender contender, ServerProcesses servers)
            throws IOException, InterruptedException {
        try (Tool.Running client = tool.start("failover-load", List.of("--connect", contender.address()))) {
            String leader = client.nextLine().text("leader");
            servers.kill(Integer.parseInt(leader.substring(leader.lastIndexOf(':') + 1)));
            return number(client.lastLine(), "failover_s");
        }
    }

    private static double number(JsonLine line, String key) {
        return line.number(key).orElse(Double.NaN);
    }

    private static double median(RunStats[] stats, ToDoubleFunction<RunStats> figure) {
        return Median.of(Arrays.stream(stats).mapToDouble(figure).toArray());
    }

    private static double ratio(RunStats[] ofTern, RunStats[] ofRocketMq, ToDoubleFunction<RunStats> figure) {
        return median(ofTern, figure) / median(ofRocketMq, figure);
    }
}
