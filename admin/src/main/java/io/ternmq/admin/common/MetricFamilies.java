package io.ternmq.admin.common;

import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import java.util.ArrayList;
import java.util.List;

/** Collects metrics, one family after the other. Not thread-safe. */
public final class MetricFamilies {
    private static final double SECOND_MS = 1_000;

    private final List<Family> families = new ArrayList<>();
    private List<Sample> samples = new ArrayList<>();
    private String suffix = "";

    /** @param name without the _total suffix, which is added */
    public MetricFamilies counter(String name, String help) {
        return begin(name, MetricsSnapshot.Type.COUNTER, help, "_total");
    }

    public MetricFamilies gauge(String name, String help) {
        return begin(name, MetricsSnapshot.Type.GAUGE, help, "");
    }

    /**
     * @param name ending in _seconds
     * @param counts one count per bucket in {@code boundsMs}, followed by the count of larger values
     */
    public void histogram(String name, String help, long[] boundsMs, long[] counts, long sumMs) {
        begin(name, MetricsSnapshot.Type.HISTOGRAM, help, "_bucket");
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            count += counts[i];
            value(count, "le", i < boundsMs.length ? Double.toString(boundsMs[i] / SECOND_MS) : "+Inf");
        }
        samples.add(new Sample("_count", "", (double) count));
        samples.add(new Sample("_sum", "", sumMs / SECOND_MS));
    }

    private MetricFamilies begin(String name, MetricsSnapshot.Type type, String help, String sampleSuffix) {
        samples = new ArrayList<>();
        suffix = sampleSuffix;
        families.add(new Family(name, type, help, samples));
        return this;
    }

    /** Adds a series to the current family, with alternating label names and values. */
    public void value(long value, String... labels) {
        value(value, MetricsSnapshot.labels(labels));
    }

    /** Adds a series whose labels are formatted already. */
    public void value(long value, String labels) {
        samples.add(new Sample(suffix, labels, (double) value));
    }

    public List<Family> list() {
        return families;
    }
}
