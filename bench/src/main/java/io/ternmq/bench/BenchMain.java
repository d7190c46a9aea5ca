package io.ternmq.bench;

import io.ternmq.bench.compare.AccessBench;
import io.ternmq.bench.compare.AgeingBench;
import io.ternmq.bench.compare.ClusterBench;
import io.ternmq.bench.compare.CommandLineBench;
import io.ternmq.bench.compare.CompactionBench;
import io.ternmq.bench.compare.EventsBench;
import io.ternmq.bench.compare.FootprintBench;
import io.ternmq.bench.compare.GrowthBench;
import io.ternmq.bench.compare.IsolationBench;
import io.ternmq.bench.compare.KeysBench;
import io.ternmq.bench.compare.LongPollBench;
import io.ternmq.bench.compare.ManyQueuesBench;
import io.ternmq.bench.compare.MatrixBench;
import io.ternmq.bench.compare.MqttBench;
import io.ternmq.bench.compare.NodeBench;
import io.ternmq.bench.compare.OutboxBench;
import io.ternmq.bench.compare.PerformanceBench;
import io.ternmq.bench.compare.RegressionBench;
import io.ternmq.bench.compare.RestartBench;
import io.ternmq.bench.compare.StandbyBench;
import io.ternmq.bench.compare.TimersBench;
import io.ternmq.bench.compare.WorkersBench;
import io.ternmq.bench.engine.AppendBench;
import io.ternmq.bench.engine.CostBench;
import io.ternmq.bench.engine.EmbeddedBench;
import io.ternmq.bench.engine.QueuesBench;
import io.ternmq.bench.engine.ShardsBench;
import io.ternmq.bench.jdbc.JdbcBench;
import io.ternmq.bench.jdbc.JdbcSoak;
import io.ternmq.bench.jdbc.OutboxBacklog;
import io.ternmq.bench.load.FailoverLoad;
import io.ternmq.bench.load.FirstSendProbe;
import io.ternmq.bench.load.LoadCommand;
import io.ternmq.bench.load.TimerLoad;
import io.ternmq.bench.matrix.MatrixLoad;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.startup.TestServerBench;
import io.ternmq.bench.throughput.EventsLoad;
import io.ternmq.bench.throughput.GrowthLoad;
import io.ternmq.bench.throughput.KeysLoad;
import io.ternmq.bench.throughput.WorkersLoad;
import java.util.Arrays;
import java.util.List;
import jdk.jfr.FlightRecorder;

/** Runs a benchmark tool by name: {@code java -cp … io.ternmq.bench.BenchMain load --threads 64}. */
public final class BenchMain {
    private static final String TOOLS =
            "performance, matrix, matrix-load, regression, cluster, growth, growth-load, node, access, events, events-load, compaction, ageing, keys, keys-load, workers, workers-load, mqtt, isolation, load, first-send, failover-load, append, embedded, shards, jdbc, jdbc-soak, outbox, outbox-backlog, cost, queues, command-line, long-polls, standby, restart, footprint, test-server, many-queues, timers, timer-load";
    private static final int FAILED = 4;
    private static final int USAGE = 2;

    private BenchMain() {}

    /**
     * Runs one tool and exits with its status.
     *
     * @param arguments the tool name, then its options
     */
    public static void main(String[] arguments) {
        int status;
        try {
            List<String> options = Arrays.asList(arguments).subList(Math.min(1, arguments.length), arguments.length);
            status = run(arguments.length == 0 ? "" : arguments[0], new Options(options));
        } catch (IllegalArgumentException invalid) {
            System.err.println("bench: " + invalid.getMessage());
            status = USAGE;
        } catch (Exception failure) {
            failure.printStackTrace();
            status = FAILED;
        }
        if (FlightRecorder.isInitialized()) {
            System.exit(status); // a shutdown hook writes the profile
        }
        // RocketMQ's client leaves non-daemon threads that would keep the process alive.
        Runtime.getRuntime().halt(status);
    }

    private static int run(String tool, Options options) throws Exception {
        return switch (tool) {
            case "performance" -> new PerformanceBench(options, System.out).run();
            case "matrix" -> new MatrixBench(options, System.out).run();
            case "matrix-load" -> new MatrixLoad(options, System.out).run();
            case "regression" -> new RegressionBench(options, System.out).run();
            case "cluster" -> new ClusterBench(options, System.out).run();
            case "growth" -> new GrowthBench(options, System.out).run();
            case "growth-load" -> new GrowthLoad(options, System.out).run();
            case "node" -> new NodeBench(options, System.out).run();
            case "access" -> new AccessBench(options, System.out).run();
            case "events" -> new EventsBench(options, System.out).run();
            case "events-load" -> new EventsLoad(options, System.in, System.out).run();
            case "compaction" -> new CompactionBench(options, System.out).run();
            case "ageing" -> new AgeingBench(options, System.out).run();
            case "keys" -> new KeysBench(options, System.out).run();
            case "keys-load" -> new KeysLoad(options, System.out).run();
            case "workers" -> new WorkersBench(options, System.out).run();
            case "workers-load" -> new WorkersLoad(options, System.out).run();
            case "mqtt" -> new MqttBench(options, System.out).run();
            case "isolation" -> new IsolationBench(options, System.out).run();
            case "load" -> new LoadCommand(options, System.out).run();
            case "first-send" -> new FirstSendProbe(options, System.out).run();
            case "failover-load" -> new FailoverLoad(options, System.out).run();
            case "append" -> new AppendBench(options, System.out).run();
            case "embedded" -> new EmbeddedBench(options, System.out).run();
            case "shards" -> new ShardsBench(options, System.out).run();
            case "jdbc" -> new JdbcBench(options, System.out).run();
            case "jdbc-soak" -> new JdbcSoak(options, System.out).run();
            case "outbox" -> new OutboxBench(options, System.out).run();
            case "outbox-backlog" -> new OutboxBacklog(options, System.out).run();
            case "cost" -> new CostBench(options, System.out).run();
            case "queues" -> new QueuesBench(options, System.out).run();
            case "command-line" -> new CommandLineBench(options, System.out).run();
            case "long-polls" -> new LongPollBench(options, System.out).run();
            case "standby" -> new StandbyBench(options, System.out).run();
            case "restart" -> new RestartBench(options, System.out).run();
            case "footprint" -> new FootprintBench(options, System.out).run();
            case "test-server" -> new TestServerBench(options, System.out).run();
            case "many-queues" -> new ManyQueuesBench(options, System.out).run();
            case "timers" -> new TimersBench(options, System.out).run();
            case "timer-load" -> new TimerLoad(options, System.out).run();
            default -> throw new IllegalArgumentException("tool: '" + tool + "' (expected: one of " + TOOLS + ")");
        };
    }
}
