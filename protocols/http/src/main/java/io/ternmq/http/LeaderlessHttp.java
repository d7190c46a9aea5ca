package io.ternmq.http;

import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.Problem;
import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import java.util.Set;

/**
 * Responds to HTTP requests while a cluster node is starting, is catching up or has no leader. {@code /health/live} gets 200, so that
 * supervisors do not kill a node that is waiting for a quorum. Every other request gets 503 with the reason.
 */
final class LeaderlessHttp {
    private static final String LIVE = "/health/live";
    private static final Set<String> HEALTH = Set.of("/health", "/health/ready", "/api/v1/health");
    private static final String CATCHING_UP =
            "catching up: this node is copying what it missed; use another node, or see 'tern cluster status'";

    private static final String NO_LEADER =
            "no leader: this node is starting, is cut off, or the cluster has no quorum."
                    + " Try another node; 'tern cluster status' shows which nodes respond";

    private LeaderlessHttp() {}

    /** @param problems are shown without their details, because a node without a leader cannot check a login */
    static void respond(HttpServerRequest request, boolean isCatchingUp, List<HealthProblem> problems) {
        String reason = isCatchingUp ? CATCHING_UP : NO_LEADER;
        if (LIVE.equals(request.path())) {
            Json.respond(request, 200, "application/json", new Health(Status.UP, List.of(), List.of()));
        } else if (request.path() != null && HEALTH.contains(request.path())) {
            Json.respond(
                    request,
                    503,
                    "application/json",
                    new Health(Status.DOWN, List.of(reason), HealthRules.withoutDetails(problems)));
        } else {
            Problem problem = Problem.of(
                    503, "no-leader", isCatchingUp ? "The node is catching up" : "The cluster has no leader", reason);
            Json.respond(request, 503, Problem.MEDIA_TYPE, problem);
        }
    }
}
