package io.ternmq.http.metrics;

import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import java.io.IOException;
import java.util.Locale;

/**
 * Writes Prometheus' text format or OpenMetrics. A shard's labels arrive formatted already, and Prometheus' own writer
 * would need them parsed into a model of the whole scrape.
 */
public final class MetricsText {
    private static final double EXACT_MAX = 1e15;

    private MetricsText() {}

    public static void writeHeader(Appendable out, Family family, boolean isOpenMetrics) throws IOException {
        String name = family.type() == MetricsSnapshot.Type.COUNTER && !isOpenMetrics
                ? family.name() + "_total"
                : family.name();
        out.append("# HELP " + name + " " + family.help() + "\n");
        out.append("# TYPE " + name + " " + family.type().name().toLowerCase(Locale.ROOT) + "\n");
    }

    /**
     * @param common the labels that precede each sample's own, formatted by {@link MetricsSnapshot#labels}; empty only
     *     if the samples have none either
     */
    public static void writeSamples(Appendable out, Family family, String common) throws IOException {
        String start = common.isEmpty() ? "" : "{" + common.substring(1);
        String end = common.isEmpty() ? " " : "} ";
        for (Sample sample : family.samples()) {
            out.append(family.name() + sample.suffix() + start + sample.labels() + end + number(sample.value()) + "\n");
        }
    }

    private static String number(double value) {
        if (value == Math.rint(value) && Math.abs(value) < EXACT_MAX) {
            return Long.toString((long) value);
        }
        return Double.toString(value).replace("Infinity", value > 0 ? "+Inf" : "Inf");
    }
}
