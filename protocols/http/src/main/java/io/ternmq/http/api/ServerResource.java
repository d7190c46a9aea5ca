package io.ternmq.http.api;

import io.ternmq.admin.MonitorAdmin.Stats;
import io.ternmq.admin.StorageUse;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.metrics.Metrics;
import io.ternmq.node.admin.AdminLane;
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

    public record Identity(
            String product, String version, String cluster, String broker, String address, Instant started) {}

    public ServerResource(Metrics metrics, Identity identity) {
        this.metrics = metrics;
        this.identity = identity;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(HttpCall.BASE + "/server", "Returns the server's identity.")
                        .responds(Identity.class, call -> call.json(identity)),
                Operation.get(HttpCall.BASE + "/storage", "Returns what uses the disk or the database.")
                        .returns(
                                StorageUse.class,
                                (call, admin) -> admin.monitor().storage())
                        .perShard(),
                stats(HttpCall.BASE + "/stats", "Returns the server's throughput and backlog."),
                Operation.get("/metrics", "Returns metrics for Prometheus, in the text or OpenMetrics format.")
                        .requires(RequiredRole.LOGIN)
                        .responds(ResponseSchema.text("text/plain", "application/openmetrics-text"), this::scrape)
                        .perShard());
    }

    static Operation stats(String path, String summary) {
        return Operation.get(path, summary)
                .requires(RequiredRole.LOGIN)
                .returns(Stats.class, (call, admin) -> admin.monitor().stats())
                .perShard();
    }

    private void scrape(HttpCall call) {
        call.client().principal().requireMonitor();
        String accept = call.request().getHeader("Accept");
        String acceptEncoding = call.request().getHeader("Accept-Encoding");
        call.in(AdminLane.MONITORING)
                .execute(
                        admin -> metrics.scrape(
                                admin.monitor().metrics(),
                                !call.has(HttpCall.BROKER),
                                accept,
                                acceptEncoding != null
                                        && GZIP.matcher(acceptEncoding).find()),
                        exposition -> {
                            if (exposition.isCompressed()) {
                                call.response().putHeader("Content-Encoding", "gzip");
                            }
                            call.bytes(exposition.type(), BufferInternal.buffer(exposition.text()));
                        });
    }
}
