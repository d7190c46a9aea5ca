package io.ternmq.bench.throughput;

import io.ternmq.bench.measure.Options;
import java.util.List;

/** The options that {@code transactions} passes on to {@link TransactionsLoad}. See {@code bench/README.md}. */
public record TransactionsPlan(
        List<String> cases, int runs, long roundMs, long warmUpMs, int backlog, String compression) {
    private static final List<String> CASES = List.of("small-8", "small-1", "bulk", "read");

    public static TransactionsPlan read(Options options) {
        return new TransactionsPlan(
                options.someOf("cases", String.join(",", CASES), CASES),
                options.positiveCount("runs", 3),
                options.secondsAsMs("seconds", 5),
                options.secondsAsMs("warmup", 15),
                options.positiveCount("backlog", 500),
                options.oneOf("compression", "lz4", "zstd", "none"));
    }

    /** The inverse of {@link #read}. */
    public List<String> arguments() {
        return List.of(
                "--cases", String.join(",", cases),
                "--runs", Integer.toString(runs),
                "--seconds", Double.toString(roundMs / 1e3),
                "--warmup", Double.toString(warmUpMs / 1e3),
                "--backlog", Integer.toString(backlog),
                "--compression", compression);
    }
}
