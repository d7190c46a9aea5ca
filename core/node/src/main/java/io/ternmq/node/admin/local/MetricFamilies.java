package io.ternmq.node.admin.local;

import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import io.ternmq.broker.traffic.Latencies;
import java.util.ArrayList;
import java.util.List;

/** Collects metrics, one family after the other. Not thread-safe. */
final class MetricFamilies {
    private static final double SECOND_MS = 1_000;

    private final List<Family> families = new ArrayList<>();
    private List<Sample> samples = new ArrayList<>();
    private String suffix = "";

    /** @param name without the _total suffix, which is added */
    MetricFamilies counter(String name, String help) {
        return begin(name, MetricsSnapshot.Type.COUNTER, help, "_total");
    }

    MetricFamilies gauge(String name, String help) {
        return begin(name, MetricsSnapshot.Type.GAUGE, help, "");
    }

    /** @param name ending in _seconds */
    void histogram(String name, String help, Latencies latencies) {
        begin(name, MetricsSnapshot.Type.HISTOGRAM, help, "_bucket");
        long[] boundsMs = Latencies.boundsMs();
        long[] counts = latencies.counts();
        long count = 0;
        for (int i = 0; i < counts.length; i++) {
            count += counts[i];
            value(count, "le", i < boundsMs.length ? Double.toString(boundsMs[i] / SECOND_MS) : "+Inf");
        }
        samples.add(new Sample("_count", "", (double) count));
        samples.add(new Sample("_sum", "", latencies.sumMs() / SECOND_MS));
    }

    private MetricFamilies begin(String name, MetricsSnapshot.Type type, String help, String sampleSuffix) {
        samples = new ArrayList<>();
        suffix = sampleSuffix;
        families.add(new Family(name, type, help, samples));
        return this;
    }

    /** Adds a series to the current family, with alternating label names and values. */
    void value(long value, String... labels) {
        value(value, MetricsSnapshot.labels(labels));
    }

    /** Adds a series whose labels are formatted already. */
    void value(long value, String labels) {
        samples.add(new Sample(suffix, labels, (double) value));
    }

    List<Family> list() {
        return families;
    }
}
