package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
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

    private static final long POLL_MS = 200;
    private static final URI STATS = URI.create("http://127.0.0.1:8080/api/v1/stats");

    private final PrintStream out;
    private final TernMq ternMq;
    private final Tool tool;
    private final Path destination;
    private final double logBytes;
    private final String rate;
    private final String bodyBytes;
    private final long phaseMs;
    private final String writer;

    /** The server's counters at one time. */
    private record Sample(long nanos, double sent, double logBytes) {
        double sendsPerSecondSince(Sample before) {
            return (sent - before.sent) * 1e9 / (double) (nanos - before.nanos);
        }
    }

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
                fill();
            }
            Sample begin;
            Sample started;
            Sample ended;
            Sample end;
            JsonLine first;
            try (Tool.Running load = load("--mode sync --threads 64 --size " + bodyBytes)) {
                TimeUnit.MILLISECONDS.sleep(2 * phaseMs);
                begin = sample();
                TimeUnit.MILLISECONDS.sleep(phaseMs);
                started = sample();
                first = writer.equals("server") ? backUp() : backUp(destination.toString(), "--rate", rate);
                ended = sample();
                TimeUnit.MILLISECONDS.sleep(phaseMs);
                end = sample();
            }
            JsonLine second = backUp(destination.toString(), "--rate", "0");
            double newBytes = sample().logBytes - started.logBytes;
            double copiedBytes = second.number("copiedBytes").orElseThrow();
            double without = (started.sendsPerSecondSince(begin) + end.sendsPerSecondSince(ended)) / 2;
            double cost = 1 - ended.sendsPerSecondSince(started) / without;
            boolean isMet = cost <= COST_MAX && copiedBytes <= newBytes + EXTRA_BYTES_MAX;
            out.println(new JsonLine()
                    .put("tool", "backup")
                    .put("by", writer)
                    .put("first_gb", first.number("copiedBytes").orElseThrow() / BYTES_PER_GB)
                    .put("first_s", (double) (ended.nanos - started.nanos) / 1e9)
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

    private void fill() throws IOException, InterruptedException {
        long progressNs = System.nanoTime();
        for (double before = 0; before < logBytes; ) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            Sample now = sample();
            progressNs = now.logBytes > before ? now.nanos : progressNs;
            if (now.nanos - progressNs > TimeUnit.MINUTES.toNanos(1)) {
                throw new IOException("the log has stopped growing; see logs/load.err in the work directory");
            }
            before = now.logBytes;
        }
    }

    private Tool.Running load(String arguments) throws IOException {
        return tool.start("load", List.of((arguments + " --warmup 0 --seconds 86400").split(" ", -1)));
    }

    private static Sample sample() throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try (InputStream in = STATS.toURL().openStream()) {
                JsonLine stats = JsonLine.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
                return new Sample(
                        System.nanoTime(),
                        stats.number("sentMessages").orElseThrow(),
                        stats.number("logBytes").orElseThrow());
            } catch (IOException starting) {
                if (tries == 50) {
                    throw starting;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_MS);
            }
        }
    }

    private JsonLine backUp(String... arguments) throws IOException, InterruptedException {
        String tern = ternMq.distributionDirectory().resolve("bin/tern").toString();
        List<String> words = new ArrayList<>(List.of(tern, "backup", "--timeout", "30", "--json"));
        words.addAll(List.of(arguments));
        Process command = new ProcessBuilder(words)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String result = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (command.waitFor() != 0) {
            throw new IOException("tern backup ended with status " + command.exitValue());
        }
        return JsonLine.parse(result);
    }
}
