package io.ternmq.bench.engine;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import io.ternmq.bench.measure.ProcessGroup;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;

/**
 * Measures what many queues cost the storage engine. Compares round-robin appends to all queues with appends to a
 * single queue, and measures the time to reopen the log.
 * <pre>
 *   --work DIR   --queues 100000   --messages 2000000   --size 1024
 * </pre>
 */
public final class QueuesBench {
    /** A prime, so that consecutive messages go to non-adjacent queues and all queues are reached. */
    private static final int STRIDE = 7_919;

    private final Options options;
    private final PrintStream out;

    public QueuesBench(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    public int run() throws IOException {
        int queues = options.count("queues", 100_000);
        long messages = options.count("messages", 2_000_000);
        int bodyBytes = options.count("size", 1_024);
        try (WorkDirectory directory = WorkDirectory.of(options)) {
            options.rejectUnknown();
            Path path = directory.path();
            // An extra run for JIT warm-up.
            rate(path.resolve("warm-up"), bodyBytes, messages / 4, 1);
            double rateOfOne = rate(path.resolve("one"), bodyBytes, messages, 1);
            double rateOfMany = rate(path.resolve("many"), bodyBytes, messages, queues);
            Stopwatch stopwatch = new Stopwatch();
            AppendingLog.open(path.resolve("many"), bodyBytes).close();
            out.println(new JsonLine()
                    .put("tool", "queues")
                    .put("queues", queues)
                    .put("one_msg_s", rateOfOne)
                    .put("many_msg_s", rateOfMany)
                    .put("ratio", rateOfMany / rateOfOne)
                    .put("open_s", stopwatch.seconds())
                    .put(
                            "rss_mib",
                            new ProcessGroup(List.of(ProcessHandle.current().pid())).residentMib()));
            out.flush();
        }
        return 0;
    }

    private static double rate(Path directory, int bodyBytes, long messages, int queues) throws IOException {
        try (AppendingLog log = AppendingLog.open(directory, bodyBytes)) {
            Stopwatch stopwatch = new Stopwatch();
            log.append(messages, message -> (int) (message * STRIDE % queues));
            log.fsync();
            return messages / stopwatch.seconds();
        }
    }
}
