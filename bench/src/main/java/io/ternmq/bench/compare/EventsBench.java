package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import io.ternmq.bench.measure.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Compares Apache Kafka and TernMQ under the {@code events-load}, and prints a table of medians.
 * <pre>
 *   --tern DIR   --kafka DIR   --work DIR   --runs 3   --compression zstd|lz4|none
 *   --flush async|sync    of TernMQ; Kafka does not fsync
 *   --single              one record in each batch
 *   --messages 2000000    100000 with --single
 * </pre>
 */
public final class EventsBench {
    private static final List<Row> ROWS = List.of(
            new Row("bytes written to disk per event", "disk_bytes", 1),
            new Row("bytes sent to a consumer per event", "consumer_bytes", 1),
            new Row("sends a second", "send_s", 0),
            new Row("server CPU per send, µs", "send_server_us", 2),
            new Row("reads a second", "read_s", 0),
            new Row("server CPU per read, µs", "read_server_us", 2),
            new Row("resident memory, MiB", "rss_mib", 0),
            new Row("resident memory without mapped files, MiB", "anon_mib", 0));

    private final PrintStream out;
    private final Path work;
    private final TernMq tern;
    private final Kafka kafka;
    private final Flush flush;
    private final int runs;
    private final String load;

    private record Row(String figure, String key, int decimals) {
        double median(List<JsonLine> lines) {
            return Median.of(lines.stream()
                    .mapToDouble(line -> line.number(key).orElseThrow())
                    .toArray());
        }

        String format(double value) {
            return String.format(Locale.ROOT, "%,." + decimals + "f", value);
        }
    }

    public EventsBench(Options options, PrintStream out) {
        this.out = out;
        work = options.directory("work");
        tern = new TernMq(options.directory("tern"), work);
        kafka = new Kafka(options.directory("kafka"), work);
        flush = Flush.valueOf(options.oneOf("flush", "async", "sync").toUpperCase(Locale.ROOT));
        runs = options.positiveCount("runs", 3);
        boolean isSingle = options.flag("single");
        load = "--messages " + options.positiveCount("messages", isSingle ? 100_000 : 2_000_000) + " --compression "
                + options.oneOf("compression", "zstd", "lz4", "none") + " --single " + isSingle;
        options.rejectUnknown();
    }

    public int run() throws IOException, InterruptedException {
        Children.endWithThisProcess();
        List<JsonLine> theirs = new ArrayList<>();
        List<JsonLine> ours = new ArrayList<>();
        for (int run = 0; run < runs; run++) {
            theirs.add(measure(kafka, Flush.ASYNC));
            ours.add(measure(tern, flush));
        }
        out.println(load + " --flush " + flush.name().toLowerCase(Locale.ROOT) + " --runs " + runs);
        out.println("| figure | TernMQ | Kafka | ratio |");
        for (Row row : ROWS) {
            double own = row.median(ours);
            double peer = row.median(theirs);
            out.printf(
                    Locale.ROOT,
                    "| %s | %s | %s | %.2f × |%n",
                    row.figure(),
                    row.format(own),
                    row.format(peer),
                    own / peer);
        }
        out.flush();
        return 0;
    }

    private JsonLine measure(Contender contender, Flush mode) throws IOException, InterruptedException {
        Tool client = new Tool(work).with(kafka.libraryDirectory(), "zstd-").with(kafka.libraryDirectory(), "lz4-");
        Directories.sync();
        try (Server server = contender.start(mode)) {
            String arguments = load + " --pids " + Bench.pids(server.processes());
            JsonLine line = client.run("events-load", List.of(arguments.split(" ", -1)));
            out.println(contender.name() + " " + line);
            out.flush();
            return line;
        }
    }
}
