package io.ternmq.bench.compare;

import io.ternmq.bench.measure.JsonLine;
import io.ternmq.bench.measure.Median;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Compares two series of rounds of the {@code events-load} or the {@code transactions-load}. */
final class EventsTable {
    private static final List<Row> ROWS = List.of(
            new Row("bytes written to disk per event", "disk_bytes", 1),
            new Row("bytes dirtied by the server per event", "dirtied_bytes", 1),
            new Row("growth of the data directory per event", "growth_bytes", 1),
            new Row("bytes sent to a consumer per event", "consumer_bytes", 1),
            new Row("transactions a second", "commit_s", 0),
            new Row("server CPU per transaction, µs", "commit_server_us", 0),
            new Row("client CPU per transaction, µs", "commit_client_us", 0),
            new Row("sends a second", "send_s", 0),
            new Row("median latency of a send, µs", "p50_us", 0),
            new Row("p99 latency of a send, µs", "p99_us", 0),
            new Row("median time from send to delivery, µs", "delivery_p50_us", 0),
            new Row("p99 time from send to delivery, µs", "delivery_p99_us", 0),
            new Row("server CPU per send, µs", "send_server_us", 2),
            new Row("client CPU per send, µs", "send_client_us", 2),
            new Row("busy cores while sending", "send_cores", 2),
            new Row("reads a second", "read_s", 0),
            new Row("server CPU per read, µs", "read_server_us", 2),
            new Row("client CPU per read, µs", "read_client_us", 2),
            new Row("resident memory, MiB", "rss_mib", 0),
            new Row("resident memory without mapped files, MiB", "anon_mib", 0));

    private record Row(String figure, String key, int decimals) {
        /** A median of bytes would hide the checkpoints and merges that fall into only some rounds. */
        double summarize(List<JsonLine> rounds) {
            double[] values = rounds.stream()
                    .flatMapToDouble(line -> line.number(key).stream())
                    .toArray();
            return key.endsWith("_bytes") ? Arrays.stream(values).average().orElse(Double.NaN) : Median.of(values);
        }
    }

    private EventsTable() {}

    /** Returns a row for each figure that either series has. */
    static List<String> rows(List<JsonLine> measured, List<JsonLine> baseline) {
        List<String> rows = new ArrayList<>();
        for (Row row : ROWS) {
            double own = row.summarize(measured);
            double other = row.summarize(baseline);
            if (!Double.isNaN(own) || !Double.isNaN(other)) {
                String number = "%,." + row.decimals() + "f";
                rows.add("| " + row.figure() + " | " + cell(number, own) + " | " + cell(number, other) + " | "
                        + cell("%.2f ×", own / other) + " |");
            }
        }
        return rows;
    }

    private static String cell(String format, double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, format, value) : "-";
    }
}
