package io.ternmq.node.admin;

import io.ternmq.admin.AdminCall;
import io.ternmq.admin.HealthProblem;
import io.ternmq.admin.MonitorAdmin.Health;
import io.ternmq.admin.problem.HealthRules;
import io.ternmq.protocol.access.Principal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reduces the list of problems to what a caller may see. Every user may ask for the health. */
final class ProblemAccess {
    private ProblemAccess() {}

    /** Returns the result of any other operation unchanged. */
    static @Nullable Object filter(Principal principal, AdminCall call, @Nullable Object result) {
        if (principal.mayRead()) {
            return result;
        }
        if (result instanceof Health health) {
            return HealthRules.showing(health, visible(health.problems()));
        }
        if (result instanceof List<?> items && call.operation().name().equals("monitor.problems")) {
            return visible(items.stream().map(HealthProblem.class::cast).toList());
        }
        return result;
    }

    private static List<HealthProblem> visible(List<HealthProblem> problems) {
        return HealthRules.withoutDetails(problems);
    }
}
