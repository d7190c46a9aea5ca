package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures what a lost site loses, how long the promotion of its standby takes, and what its continuous backup costs.
 * <pre>
 *   --tern DIR   --work DIR   --gb 1,10   --flush sync   --warmup 15   --turns 5
 * </pre>
 */
public final class StandbyBench {
    static final double BYTES_PER_GB = 1e9;

    private static final List<Row> ROWS = List.of(
            new Row("sends lost by `kill -9` during an ordinary backup", "lost_s", "%.2f s", 2),
            new Row("longest wait of an acknowledged send for its round", "exposure_s", "%.2f s", 2),
            new Row("the same during ordinary backups", "exposure_in_backup_s", "%.2f s", 2),
            new Row("from `tern standby promote` to the first send", "promotion_s", "%.1f s", 10),
            new Row("CPU time for a message, against no backup", "cpu_ratio", "%.2f ×", 1.15),
            new Row("bytes uploaded for each byte stored", "upload_ratio", "%.2f", 1.2));

    private final PrintStream out;
    private final TernMq ternMq;
    private final List<String> sizesGb;
    private final Flush flush;
    private final long warmUpMs;
    private final int turnCount;

    private record Row(String title, String key, String format, double aim) {
        double value(JsonLine result) {
            return result.number(key).orElseThrow();
        }

        boolean isMet(JsonLine result) {
            return value(result) <= aim;
        }

        String text(double value) {
            return String.format(Locale.ROOT, format, value);
        }
    }

    public StandbyBench(Options options, PrintStream out) {
        this.out = out;
        ternMq = new TernMq(options.directory("tern"), options.directory("work"));
        String sizes = options.text("gb", "1,10");
        sizesGb = List.of(sizes.split(",", -1));
        if (!sizesGb.stream().allMatch(size -> size.matches("[0-9]+(\\.[0-9]+)?"))) {
            throw new IllegalArgumentException("--gb: '" + sizes + "' (expected: numbers, such as 0.5,10)");
        }
        flush = Flush.valueOf(options.oneOf("flush", "sync", "async").toUpperCase(Locale.ROOT));
        warmUpMs = options.secondsAsMs("warmup", 15);
        turnCount = options.positiveCount("turns", 5);
        options.rejectUnknown();
    }

    /** Returns 1 if an aim is missed. */
    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        List<JsonLine> results = new ArrayList<>();
        for (String sizeGb : sizesGb) {
            var run = new SiteFailover(ternMq, flush, warmUpMs, turnCount);
            results.add(run.measure(Double.parseDouble(sizeGb) * BYTES_PER_GB));
            out.println(results.get(results.size() - 1));
            out.flush();
        }
        table(sizesGb, results).forEach(out::println);
        out.flush();
        return ROWS.stream().allMatch(row -> results.stream().allMatch(row::isMet)) ? 0 : 1;
    }

    static List<String> table(List<String> sizesGb, List<JsonLine> results) {
        List<String> lines = new ArrayList<>(List.of(
                "| with a log of | " + String.join(" GB | ", sizesGb) + " GB | aim |",
                "|---|" + "---:|".repeat(sizesGb.size() + 1)));
        for (Row row : ROWS) {
            List<String> cells = new ArrayList<>();
            for (JsonLine result : results) {
                cells.add(row.text(row.value(result)) + (row.isMet(result) ? "" : ", missed"));
            }
            cells.add("≤ " + row.text(row.aim));
            lines.add(PerformanceTables.line(row.title, cells));
        }
        return lines;
    }
}
