package io.ternmq.http.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import io.ternmq.node.admin.local.DiskQuery;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The metrics of the JVM, the process and the data disk. Costs nothing before the first scrape. Thread-safe. */
public final class ProcessMetrics implements Supplier<List<Family>> {
    /** Exists on Linux. */
    private static final Path IO_COUNTERS = Path.of("/proc/self/io");

    private final Path dataDirectory;
    private @Nullable PrometheusMeterRegistry registry;

    public ProcessMetrics(Path dataDirectory) {
        this.dataDirectory = dataDirectory;
    }

    @Override
    public synchronized List<Family> get() {
        if (registry == null) {
            registry = open();
        }
        return registry.getPrometheusRegistry().scrape().stream()
                .map(ProcessMetrics::family)
                .toList();
    }

    private static Family family(MetricSnapshot metric) {
        return new Family(
                metric.getMetadata().getPrometheusName(),
                metric instanceof CounterSnapshot ? MetricsSnapshot.Type.COUNTER : MetricsSnapshot.Type.GAUGE,
                Objects.requireNonNullElse(metric.getMetadata().getHelp(), ""),
                metric.getDataPoints().stream().map(ProcessMetrics::sample).toList());
    }

    /** Converts a data point. It is always a counter or a gauge, because no other kind of meter is registered. */
    private static Sample sample(DataPointSnapshot point) {
        String labels = point.getLabels().stream()
                .map(label -> MetricsSnapshot.labels(label.getName(), label.getValue()))
                .collect(Collectors.joining());
        return point instanceof CounterSnapshot.CounterDataPointSnapshot counter
                ? new Sample("_total", labels, counter.getValue())
                : new Sample("", labels, ((GaugeSnapshot.GaugeDataPointSnapshot) point).getValue());
    }

    private PrometheusMeterRegistry open() {
        PrometheusMeterRegistry opened = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        // promtool rejects these names, and other metrics carry the same data
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"));
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("system.cpu.count"));
        new JvmMemoryMetrics().bindTo(opened);
        new JvmThreadMetrics().bindTo(opened);
        new ProcessorMetrics().bindTo(opened);
        new UptimeMetrics().bindTo(opened);
        new FileDescriptorMetrics().bindTo(opened);
        File directory = dataDirectory.toFile();
        diskGauge("disk.free", "Usable space for path", directory::getUsableSpace, opened);
        diskGauge("disk.total", "Total space for path", directory::getTotalSpace, opened);
        if (Files.isReadable(IO_COUNTERS)) {
            FunctionCounter.builder("process.disk.read", "read_bytes", ProcessMetrics::ioBytes)
                    .baseUnit("bytes")
                    .description("Bytes that the process has read from disks")
                    .register(opened);
            FunctionCounter.builder("process.disk.written", "write_bytes", ProcessMetrics::ioBytes)
                    .baseUnit("bytes")
                    .description("Bytes that the process has written to disks")
                    .register(opened);
        }
        return opened;
    }

    /** The value is NaN while the disk hangs. */
    private void diskGauge(String name, String description, Supplier<Number> bytes, PrometheusMeterRegistry opened) {
        var query = new DiskQuery<>(bytes);
        Gauge.builder(name, () -> query.get(DiskQuery.WAIT_MS).orElse(Double.NaN))
                .tag("path", dataDirectory.toFile().getAbsolutePath())
                .baseUnit("bytes")
                .description(description)
                .register(opened);
    }

    private static double ioBytes(String counter) {
        try {
            return Files.readAllLines(IO_COUNTERS).stream()
                    .filter(line -> line.startsWith(counter + ":"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(counter.length() + 1)))
                    .sum();
        } catch (IOException unreadable) {
            return 0;
        }
    }
}
