package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures the threads and resident memory of three cluster nodes while RocketMQ's client sends and consumes at a low
 * rate. Samples every node once a second after the warm-up, and reports the largest values. The default warm-up is long
 * enough for leader rebalancing to finish.
 * <pre>
 *   --tern DIR   --work DIR   --shards 3   --rate 200   --warmup 40   --seconds 20
 * </pre>
 */
public final class NodeBench {
    private final PrintStream out;
    private final Tool tool;
    private final TernMqCluster cluster;
    private final int rate;
    private final int warmUpSeconds;
    private final int seconds;

    public NodeBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        tool = new Tool(work);
        cluster = new TernMqCluster(options.directory("tern"), work, options.count("shards", 3));
        rate = options.count("rate", 200);
        warmUpSeconds = options.count("warmup", 40);
        seconds = options.count("seconds", 20);
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        String load = "--connect " + cluster.address() + " --threads 4 --consume --rate " + rate + " --warmup "
                + warmUpSeconds + " --seconds " + seconds;
        try (ServerProcesses servers = cluster.start(Flush.SYNC);
                Tool.Running client = tool.start("load", List.of(load.split(" ", -1)))) {
            TimeUnit.SECONDS.sleep(warmUpSeconds);
            long threadsMax = 0;
            double residentMibMax = 0;
            for (int second = 0; second < seconds; second++) {
                TimeUnit.SECONDS.sleep(1);
                for (long pid : servers.processes().pids()) {
                    var node = new ProcessGroup(List.of(pid));
                    threadsMax = Math.max(threadsMax, node.threadCount());
                    residentMibMax = Math.max(residentMibMax, node.residentMib());
                }
            }
            out.println(client.lastLine());
            out.println(new JsonLine()
                    .put("tool", "node")
                    .put("shards", cluster.shards())
                    .put("node_threads", threadsMax)
                    .put("node_mib", residentMibMax));
        }
        out.flush();
        return 0;
    }
}
