package io.ternmq.http.metrics;

import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.core.Broker;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves Prometheus scrapes. The registry is created on the first scrape, so it costs nothing without Prometheus. */
public final class Metrics {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    private final BrokerSeries series;
    private final String[] common;
    private final Path dataDirectory;
    private @Nullable PrometheusMeterRegistry registry;

    /**
     * The response to a scrape.
     *
     * @param type the media type
     * @param isCompressed whether the text is gzip-compressed
     */
    public record Exposition(String type, boolean isCompressed, ByteBuf text) {}

    /**
     * @param cluster the cluster name, a label of every series
     * @param node the broker name, a label of every series
     * @param dataDirectory the directory whose disk is monitored
     */
    public Metrics(Broker broker, String cluster, String node, Path dataDirectory) {
        this.series = new BrokerSeries(broker);
        this.common = new String[] {"cluster", cluster, "node_type", "broker", "node_id", node};
        this.dataDirectory = dataDirectory;
    }

    /**
     * Writes all metrics on an admin thread. Compression happens here too, because compressing megabytes would block
     * an event loop.
     *
     * @param accept the Accept header; null for the Prometheus text format
     * @param acceptsGzip whether the scraper accepts gzip
     */
    public synchronized Exposition scrape(AdminService adminService, @Nullable String accept, boolean acceptsGzip) {
        if (registry == null) {
            registry = open();
        }
        // Not findWriter: it prefers protobuf, whose writer is not shipped. Scrapers that request protobuf accept text
        // too.
        ExpositionFormats formats = ExpositionFormats.init();
        ExpositionFormatWriter writer = formats.getOpenMetricsTextFormatWriter().accepts(accept)
                ? formats.getOpenMetricsTextFormatWriter()
                : formats.getPrometheusTextFormatWriter();
        String type = writer.getContentType();
        ByteBuf text = Unpooled.compositeBuffer(Integer.MAX_VALUE); // grows without copying
        try (OutputStream out =
                acceptsGzip ? new FastGzip(new ByteBufOutputStream(text)) : new ByteBufOutputStream(text)) {
            MetricText brokerMetrics = new MetricText(out, type.startsWith(OPEN_METRICS), common);
            series.writeTo(brokerMetrics, adminService);
            brokerMetrics.flush();
            writer.write(
                    out, registry.getPrometheusRegistry().scrape()); // must come last, because it writes the EOF marker
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to write metrics", e);
        }
        return new Exposition(type, acceptsGzip, text);
    }

    /** Takes a third of the default level's time, for slightly larger output. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private PrometheusMeterRegistry open() {
        PrometheusMeterRegistry opened = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        opened.config().commonTags(common);
        // promtool rejects these names, and other metrics carry the same data
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"));
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("system.cpu.count"));
        new JvmMemoryMetrics().bindTo(opened);
        new JvmThreadMetrics().bindTo(opened);
        new ProcessorMetrics().bindTo(opened);
        new UptimeMetrics().bindTo(opened);
        new FileDescriptorMetrics().bindTo(opened);
        new DiskSpaceMetrics(dataDirectory.toFile(), Tags.empty()).bindTo(opened);
        return opened;
    }
}
