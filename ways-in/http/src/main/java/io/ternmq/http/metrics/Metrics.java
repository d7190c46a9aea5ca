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
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.manage.Desk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Answers scrapes. The first one makes what it needs, so that a server without Prometheus does not pay for it. */
public final class Metrics {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    private final BrokerSeries series;
    private final String[] common;
    private final Path folder;
    private @Nullable PrometheusMeterRegistry registry;

    /**
     * What a scrape is answered with.
     *
     * @param type its media type
     * @param isPacked whether it is packed by gzip
     * @param text the metrics
     */
    public record Exposition(String type, boolean isPacked, ByteBuf text) {}

    /**
     * @param cluster the name of the cluster, on every series
     * @param node the name of the broker, on every series
     * @param folder whose disk is watched
     */
    public Metrics(Broker broker, String cluster, String node, Path folder) {
        this.series = new BrokerSeries(broker);
        this.common = new String[] {"cluster", cluster, "node_type", "broker", "node_id", node};
        this.folder = folder;
    }

    /**
     * Writes all metrics; on a management thread. What is packed is packed here, since megabytes of it would hold up an event loop.
     *
     * @param accept which formats the scraper takes; null for Prometheus' text
     * @param packs whether it takes gzip
     */
    public synchronized Exposition scrape(Desk desk, @Nullable String accept, boolean packs) {
        if (registry == null) {
            registry = open();
        }
        // Not findWriter: it prefers protobuf, whose writer is not shipped. Scrapers that ask for it accept text too.
        ExpositionFormats formats = ExpositionFormats.init();
        ExpositionFormatWriter writer = formats.getOpenMetricsTextFormatWriter().accepts(accept)
                ? formats.getOpenMetricsTextFormatWriter()
                : formats.getPrometheusTextFormatWriter();
        String type = writer.getContentType();
        ByteBuf text = Unpooled.compositeBuffer(Integer.MAX_VALUE); // grows without copying
        try (OutputStream out = packs ? new FastGzip(new ByteBufOutputStream(text)) : new ByteBufOutputStream(text)) {
            MetricText own = new MetricText(out, type.startsWith(OPEN_METRICS), common);
            series.writeTo(own, desk);
            own.flush();
            writer.write(out, registry.getPrometheusRegistry().scrape()); // the last one: it ends the text
        } catch (IOException e) {
            throw new UncheckedIOException("metrics could not be written", e);
        }
        return new Exposition(type, packs, text);
    }

    /** A third of the usual time, for a few bytes more. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }

    private PrometheusMeterRegistry open() {
        PrometheusMeterRegistry opened = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        opened.config().commonTags(common);
        // names that promtool objects to, for figures that others have as well
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("process.cpu.time"));
        opened.config().meterFilter(MeterFilter.denyNameStartsWith("system.cpu.count"));
        new JvmMemoryMetrics().bindTo(opened);
        new JvmThreadMetrics().bindTo(opened);
        new ProcessorMetrics().bindTo(opened);
        new UptimeMetrics().bindTo(opened);
        new FileDescriptorMetrics().bindTo(opened);
        new DiskSpaceMetrics(folder.toFile(), Tags.empty()).bindTo(opened);
        return opened;
    }
}
