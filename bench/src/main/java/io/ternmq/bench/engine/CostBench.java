package io.ternmq.bench.engine;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.MachineCpu;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;

/**
 * Checks that the cost per message stays constant over ten million messages. Prints a line for each tenth, then
 * compares the last with the second (the first includes JIT warm-up).
 * <pre>
 *   --work DIR   --messages 10000000   --size 100   --queues 4
 * </pre>
 */
public final class CostBench {
    private static final int PARTS = 10;

    private final Options options;
    private final PrintStream out;

    public CostBench(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    public int run() throws IOException {
        long partCount = options.count("messages", 10_000_000) / PARTS;
        int queues = options.count("queues", 4);
        double[] microseconds = new double[PARTS];
        try (WorkDirectory directory = WorkDirectory.of(options);
                AppendingLog log = AppendingLog.open(directory.path(), options.count("size", 100))) {
            options.rejectUnknown();
            for (int part = 0; part < PARTS; part++) {
                Stopwatch stopwatch = new Stopwatch();
                double cpuSeconds = -MachineCpu.ownSeconds();
                log.append(partCount, message -> (int) (message % queues));
                cpuSeconds += MachineCpu.ownSeconds();
                microseconds[part] = stopwatch.seconds() * 1e6 / partCount;
                print(new JsonLine()
                        .put("tool", "cost")
                        .put("messages", (part + 1) * partCount)
                        .put("us_msg", microseconds[part])
                        .put("cpu_us_msg", cpuSeconds * 1e6 / partCount)
                        .put("rss_mib", own().residentMib()));
            }
        }
        print(new JsonLine().put("tool", "cost").put("last_to_second", microseconds[PARTS - 1] / microseconds[1]));
        return 0;
    }

    private static ProcessGroup own() {
        return new ProcessGroup(List.of(ProcessHandle.current().pid()));
    }

    private void print(JsonLine line) {
        out.println(line);
        out.flush();
    }
}
