package io.ternmq.http.metrics;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.ternmq.admin.MetricsSnapshot;
import io.ternmq.admin.MetricsSnapshot.Family;
import io.ternmq.admin.MetricsSnapshot.Sample;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Formats metrics for Prometheus. Each series has its shard's broker name as {@code node_id}, whichever node is
 * scraped. Process metrics appear once for each node that leads a shard. Thread-safe.
 */
public final class Metrics {
    private static final String OPEN_METRICS = "application/openmetrics-text";

    private final String cluster;
    private final List<String> shards;

    public record Exposition(String type, boolean isCompressed, ByteBuf text) {}

    /** The series that one shard contributes to a metric family. */
    private record Part(String broker, Family family) {}

    /**
     * @param cluster the cluster name, a label of every series
     * @param shards the broker names of all shards
     */
    public Metrics(String cluster, List<String> shards) {
        this.cluster = cluster;
        this.shards = shards;
    }

    /**
     * Formats the snapshots as the response to a scrape. Call on an admin thread, because compressing megabytes would
     * block an event loop.
     *
     * @param isOfAllShards whether all shards were queried, in which case a shard without a snapshot is reported as
     *     down
     * @param accept the Accept header; null for the Prometheus text format
     */
    public Exposition scrape(
            List<MetricsSnapshot> snapshots, boolean isOfAllShards, @Nullable String accept, boolean acceptsGzip) {
        // findWriter is not used because it prefers the protobuf format, whose writer is not shipped. Scrapers that
        // request protobuf accept text too.
        ExpositionFormats formats = ExpositionFormats.init();
        String type = formats.getOpenMetricsTextFormatWriter().accepts(accept)
                ? formats.getOpenMetricsTextFormatWriter().getContentType()
                : formats.getPrometheusTextFormatWriter().getContentType();
        boolean isOpenMetrics = type.startsWith(OPEN_METRICS);
        ByteBuf text = Unpooled.compositeBuffer(Integer.MAX_VALUE); // grows without copying
        try (OutputStream bytes =
                        acceptsGzip ? new FastGzip(new ByteBufOutputStream(text)) : new ByteBufOutputStream(text);
                Writer out = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8))) {
            for (List<Part> family : families(snapshots, isOfAllShards)) {
                write(out, family, isOpenMetrics);
            }
            out.write(isOpenMetrics ? "# EOF\n" : "");
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to write metrics", e);
        }
        return new Exposition(type, acceptsGzip, text);
    }

    /**
     * Groups the series of all shards by metric family, because a family's series must be contiguous in the output. A
     * family without series is omitted.
     */
    private Collection<List<Part>> families(List<MetricsSnapshot> snapshots, boolean isOfAllShards) {
        List<Part> parts = new ArrayList<>();
        for (String shard : isOfAllShards && shards.size() > 1 ? shards : List.<String>of()) {
            boolean isUp =
                    snapshots.stream().anyMatch(snapshot -> snapshot.broker().equals(shard));
            parts.add(new Part(
                    shard,
                    new Family(
                            "ternmq_shard_up",
                            MetricsSnapshot.Type.GAUGE,
                            "1 while the shard is reachable",
                            List.of(new Sample("", "", isUp ? 1 : 0)))));
        }
        Set<String> processes = new HashSet<>();
        for (MetricsSnapshot snapshot : snapshots) {
            snapshot.families().forEach(family -> parts.add(new Part(snapshot.broker(), family)));
            if (processes.add(snapshot.process())) {
                snapshot.processFamilies().forEach(family -> parts.add(new Part(snapshot.broker(), family)));
            }
        }
        return parts.stream()
                .filter(part -> !part.family.samples().isEmpty())
                .collect(Collectors.groupingBy(part -> part.family.name(), LinkedHashMap::new, Collectors.toList()))
                .values();
    }

    private void write(Writer out, List<Part> parts, boolean isOpenMetrics) throws IOException {
        MetricsText.writeHeader(out, parts.get(0).family, isOpenMetrics);
        for (Part part : parts) {
            String common = MetricsSnapshot.labels("cluster", cluster, "node_type", "broker", "node_id", part.broker);
            MetricsText.writeSamples(out, part.family, common);
        }
    }

    /**
     * A gzip stream at the fastest compression level, which takes a third of the default level's time and produces
     * slightly larger output.
     */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out);
            def.setLevel(Deflater.BEST_SPEED);
        }
    }
}
