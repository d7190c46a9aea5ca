package io.ternmq.http.metrics;

import io.ternmq.broker.traffic.Latencies;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Streams metrics in the Prometheus text format, so that a scrape of ten thousand topics holds nothing in memory but
 * its text. Not thread-safe.
 */
final class MetricText {
    private static final double SECOND_MS = 1_000;
    private static final int PART_CHARS = 16 * 1024;
    private static final String COUNTER_SUFFIX = "_total";

    private final OutputStream out;
    private final boolean isOpenMetrics;
    private final String common;
    private final StringBuilder text = new StringBuilder(PART_CHARS + 1_024);
    /** The current metric's HELP and TYPE lines, until its first value is written. */
    private String head = "";

    private String name = "";

    /**
     * @param out receives the text in chunks; call {@link #flush} for the last one
     * @param isOpenMetrics true for the OpenMetrics format, false for the Prometheus text format
     * @param common labels for every series, as alternating names and values
     */
    MetricText(OutputStream out, boolean isOpenMetrics, String... common) {
        this.out = out;
        this.isOpenMetrics = isOpenMetrics;
        this.common = labels(common).substring(1);
    }

    /**
     * Starts a counter.
     *
     * @param counter the name without the _total suffix, which is added
     */
    MetricText counter(String counter, String help) {
        return begin(counter + COUNTER_SUFFIX, isOpenMetrics ? counter : counter + COUNTER_SUFFIX, "counter", help);
    }

    MetricText gauge(String gauge, String help) {
        return begin(gauge, gauge, "gauge", help);
    }

    private MetricText begin(String series, String family, String type, String help) {
        name = series;
        head = "# HELP " + family + ' ' + help + "\n# TYPE " + family + ' ' + type + '\n';
        return this;
    }

    /** Adds a series to the current metric. A metric without series is omitted. */
    void value(long value, String... labels) {
        value(value, labels(labels));
    }

    /** Adds a series with labels formatted by {@link #labels}. */
    void value(long value, String labels) {
        text.append(head)
                .append(name)
                .append('{')
                .append(common)
                .append(labels)
                .append("} ")
                .append(value);
        head = "";
        endLine();
    }

    /**
     * Writes a complete histogram.
     *
     * @param histogram the name, ending in _seconds
     */
    void histogram(String histogram, String help, Latencies latencies) {
        begin(histogram + "_bucket", histogram, "histogram", help);
        long[] boundsMs = Latencies.boundsMs();
        long[] counts = latencies.counts();
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            count += counts[i];
            value(count, "le", i < boundsMs.length ? Double.toString(boundsMs[i] / SECOND_MS) : "+Inf");
        }
        name = histogram + "_count";
        value(count);
        text.append(histogram).append("_sum{").append(common).append("} ").append(latencies.sumMs() / SECOND_MS);
        endLine();
    }

    /**
     * Formats labels, each preceded by a comma.
     *
     * @param namesAndValues alternating names and values
     */
    static String labels(String... namesAndValues) {
        StringBuilder labels = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            labels.append(',').append(namesAndValues[i]).append("=\"");
            escape(namesAndValues[i + 1], labels);
            labels.append('"');
        }
        return labels.toString();
    }

    private static void escape(String value, StringBuilder escaped) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> escaped.append("\\\\");
                case '"' -> escaped.append("\\\"");
                case '\n' -> escaped.append("\\n");
                default -> escaped.append(c);
            }
        }
    }

    private void endLine() {
        text.append('\n');
        if (text.length() >= PART_CHARS) {
            flush();
        }
    }

    void flush() {
        try {
            out.write(text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to write metrics", e);
        }
        text.setLength(0);
    }
}
