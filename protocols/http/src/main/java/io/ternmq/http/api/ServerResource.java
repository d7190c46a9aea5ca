package io.ternmq.http.api;

import io.ternmq.admin.MonitorAdmin.Stats;
import io.ternmq.admin.StorageUse;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.metrics.Metrics;
import io.vertx.core.internal.buffer.BufferInternal;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** REST resource for the server's identity, stats and metrics. */
public final class ServerResource {

    /** Matches gzip in Accept-Encoding, unless it has q=0. */
    private static final Pattern GZIP = Pattern.compile("\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

    private final Metrics metrics;
    private final Identity identity;

    /**
     * The server's identity.
     *
     * @param address the address advertised to clients
     */
    public record Identity(
            String product, String version, String cluster, String broker, String address, Instant started) {}

    public ServerResource(Metrics metrics, Identity identity) {
        this.metrics = metrics;
        this.identity = identity;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(HttpCall.BASE + "/server", "Returns the server's identity.")
                        .responds(ResponseSchema.of(Identity.class), httpCall -> httpCall.json(identity)),
                Operation.get(HttpCall.BASE + "/storage", "Returns what uses the disk or the database.")
                        .responds(
                                ResponseSchema.of(StorageUse.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.monitor().storage()))
                        .perShard(),
                Operation.get(HttpCall.BASE + "/stats", "Returns the server's throughput and backlog.")
                        .responds(
                                ResponseSchema.of(Stats.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.monitor().stats()))
                        .perShard(),
                Operation.get("/metrics", "Returns metrics for Prometheus, in the text or OpenMetrics format.")
                        .responds(ResponseSchema.text("text/plain", "application/openmetrics-text"), this::scrape)
                        .perShard());
    }

    private void scrape(HttpCall httpCall) {
        String accept = httpCall.request().getHeader("Accept");
        String acceptEncoding = httpCall.request().getHeader("Accept-Encoding");
        httpCall.execute(
                admin -> metrics.scrape(
                        admin.monitor().metrics(),
                        !httpCall.has(HttpCall.BROKER),
                        accept,
                        acceptEncoding != null && GZIP.matcher(acceptEncoding).find()),
                exposition -> {
                    if (exposition.isCompressed()) {
                        httpCall.response().putHeader("Content-Encoding", "gzip");
                    }
                    httpCall.bytes(exposition.type(), BufferInternal.buffer(exposition.text()));
                });
    }
}
