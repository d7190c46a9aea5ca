package io.ternmq.http.api;

import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.MonitorAdmin.Status;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;
import java.util.function.BooleanSupplier;

/** REST resource for liveness, readiness, health, and the issues that need attention. */
public final class HealthResource {
    private final BooleanSupplier isReady;

    /** @param isReady must not block */
    public HealthResource(BooleanSupplier isReady) {
        this.isReady = isReady;
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get("/health/live", "Returns 200 while the process is responsive.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(
                                ResponseSchema.of(Health.class),
                                httpCall -> httpCall.json(new Health(Status.UP, List.of()))),
                Operation.get(
                                "/health/ready",
                                "Returns 200 while the server accepts requests, otherwise 503. A full disk or corruption "
                                        + "does not make it unready, since consumers are still served.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(ResponseSchema.of(Health.class), this::ready),
                Operation.get("/health", "Same as /health/ready.")
                        .requires(RequiredRole.NOTHING) // probes do not authenticate
                        .responds(ResponseSchema.of(Health.class), this::ready),
                Operation.get(
                                HttpCall.BASE + "/health",
                                "Returns the server's health, with all reasons if it is unhealthy.")
                        .responds(
                                ResponseSchema.of(Health.class),
                                httpCall -> httpCall.execute(
                                        admin -> admin.monitor().health(),
                                        health -> httpCall.json(health.status() == Status.DOWN ? 503 : 200, health)))
                        .perShard(),
                Operation.get(
                                HttpCall.BASE + "/attention",
                                "Lists up to 20 issues that need attention, most severe first.")
                        .responds(
                                ResponseSchema.list(MonitorAdmin.Attention.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.monitor().attention()))
                        .perShard());
    }

    private void ready(HttpCall httpCall) {
        boolean ready = isReady.getAsBoolean();
        httpCall.json(ready ? 200 : 503, new Health(ready ? Status.UP : Status.DOWN, List.of()));
    }
}
