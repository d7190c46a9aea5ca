package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Fills TernMQ's log, and compares the send throughput of 64 threads before, during and after {@code tern backup}. The
 * backup goes to the same disk. A second backup shows how much is copied again.
 * <pre>
 *   --tern DIR   --work DIR   --gb 10   --rate 32MiB   --size 100 bytes a message   --seconds 12 without a backup
 *   --by server, or command: tern backup DEST, which then competes for this machine's cores
 * </pre>
 */
public final class BackupBench {
    private static final double BYTES_PER_GB = 1e9;
    private static final double COST_MAX = 0.2;

    /**
     * The bytes that the second backup may copy in addition to the log's growth. This allows for checkpoints, and for
     * messages sent before the first backup began.
     */
    private static final double EXTRA_BYTES_MAX = 16e6;

    private final PrintStream out;
    private final TernMq ternMq;
    private final Tool tool;
    private final Path destination;
    private final double logBytes;
    private final String rate;
    private final String bodyBytes;
    private final long phaseMs;
    private final String writer;

    public BackupBench(Options options, PrintStream out) {
        this.out = out;
        Path work = options.directory("work");
        ternMq = new TernMq(options.directory("tern"), work);
        tool = new Tool(work);
        destination = work.resolve("backup-store");
        logBytes = Double.parseDouble(options.text("gb", "10")) * BYTES_PER_GB;
        rate = options.text("rate", "32MiB");
        bodyBytes = options.text("size", "100");
        phaseMs = options.secondsAsMs("seconds", 12);
        writer = options.text("by", "server");
        if (!List.of("server", "command").contains(writer)) {
            throw new IllegalArgumentException("--by: " + writer + " (expected: server or command)");
        }
        options.rejectUnknown();
    }

    /** Returns 1 if a target is missed. */
    @SuppressWarnings("try") // the load runs in the background, so its variable is unused
    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        Directories.recreate(destination);
        try (Server server = ternMq.start(Flush.ASYNC, "backup.destination=" + destination, "backup.rate=" + rate)) {
            try (Tool.Running fill = load("--mode batch-async --batch 32 --inflight 256 --size 4000")) {
                StatsSample.awaitLogBytes(logBytes);
            }
            StatsSample begin;
            StatsSample started;
            StatsSample ended;
            StatsSample end;
            JsonLine first;
            try (Tool.Running load = load("--mode sync --threads 64 --size " + bodyBytes)) {
                TimeUnit.MILLISECONDS.sleep(2 * phaseMs);
                begin = StatsSample.read();
                TimeUnit.MILLISECONDS.sleep(phaseMs);
                started = StatsSample.read();
                first = writer.equals("server")
                        ? ternMq.backUp()
                        : ternMq.backUp(destination.toString(), "--rate", rate);
                ended = StatsSample.read();
                TimeUnit.MILLISECONDS.sleep(phaseMs);
                end = StatsSample.read();
            }
            JsonLine second = ternMq.backUp(destination.toString(), "--rate", "0");
            double newBytes = StatsSample.read().logBytes() - started.logBytes();
            double copiedBytes = second.number("copiedBytes").orElseThrow();
            double without = (started.sendsPerSecondSince(begin) + end.sendsPerSecondSince(ended)) / 2;
            double cost = 1 - ended.sendsPerSecondSince(started) / without;
            boolean isMet = cost <= COST_MAX && copiedBytes <= newBytes + EXTRA_BYTES_MAX;
            out.println(new JsonLine()
                    .put("tool", "backup")
                    .put("by", writer)
                    .put("first_gb", first.number("copiedBytes").orElseThrow() / BYTES_PER_GB)
                    .put("first_s", (double) (ended.nanos() - started.nanos()) / 1e9)
                    .put("sends_before", started.sendsPerSecondSince(begin))
                    .put("sends_during", ended.sendsPerSecondSince(started))
                    .put("sends_after", end.sendsPerSecondSince(ended))
                    .put("cost_pct", 100 * cost)
                    .put("new_gb", newBytes / BYTES_PER_GB)
                    .put("second_gb", copiedBytes / BYTES_PER_GB)
                    .put("targets", isMet ? "met" : "missed"));
            out.flush();
            return isMet ? 0 : 1;
        }
    }

    private Tool.Running load(String arguments) throws IOException {
        return tool.start("load", List.of((arguments + " --warmup 0 --seconds 86400").split(" ", -1)));
    }
}
