package io.ternmq.runtime.admin;

import io.ternmq.Health;
import io.ternmq.TernMQException;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.Merges;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.engine.Engine;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.runtime.message.Awaiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Joins the problems of an engine and of its outbox, in the types of the Java API. Thread-safe. */
record ApiHealth(Engine engine, @Nullable TransactionOutbox outbox) {
    /** Short, because health probes time out quickly. */
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);

    Health health() {
        CompletableFuture<List<HealthProblem>> ofOutbox = checkOutbox();
        MonitorAdmin.Health health = HealthRules.adding(ofEngine(), Awaiting.get(ofOutbox));
        return new Health(Health.Status.valueOf(health.status().name()), health.reasons());
    }

    List<Health.Problem> problems() {
        CompletableFuture<List<HealthProblem>> ofOutbox = checkOutbox();
        return HealthRules.merge(Merges.concat(problemsOfEngine(), Awaiting.get(ofOutbox))).stream()
                .map(problem -> new Health.Problem(
                        problem.kind(),
                        Health.Severity.valueOf(problem.severity().name()),
                        problem.subject(),
                        problem.node(),
                        problem.since(),
                        problem.detail(),
                        problem.impact(),
                        problem.remedy()))
                .toList();
    }

    private List<HealthProblem> problemsOfEngine() {
        try {
            return Merges.concat(
                    engine.serverAdmin().monitor().problems(),
                    ofEngine().problems().stream()
                            .filter(ProblemKind.BROKER_UNREACHABLE::matches) // which only the client can see
                            .toList());
        } catch (AdminException | TernMQException unavailable) {
            return ofEngine().problems(); // which says why, or has what an older server can report
        }
    }

    private MonitorAdmin.Health ofEngine() {
        try {
            return Awaiting.get(engine.health(), RESPONSE_MAX);
        } catch (TernMQException e) {
            return HealthRules.unavailable(
                    String.valueOf(e.getMessage()), engine.clock().millis());
        }
    }

    private CompletableFuture<List<HealthProblem>> checkOutbox() {
        if (outbox == null || !outbox.isOpen()) {
            return CompletableFuture.completedFuture(List.of());
        }
        HealthProblem silent = ProblemKind.OUTBOX_UNAVAILABLE
                .at("", "outbox: no response within " + RESPONSE_MAX.toSeconds() + " s")
                .withSince(engine.clock().instant());
        return CompletableFuture.supplyAsync(outbox::problems, check -> {
                    Thread thread = new Thread(check, "ternmq-outbox-health");
                    thread.setDaemon(true);
                    thread.start();
                })
                .completeOnTimeout(List.of(silent), RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }
}
