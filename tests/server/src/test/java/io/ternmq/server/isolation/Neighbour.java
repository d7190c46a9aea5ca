package io.ternmq.server.isolation;

import io.ternmq.admin.problem.LimitKind;
import java.util.Set;

/**
 * A client that misbehaves in one way, by repeating a step.
 *
 * @param reaches the limits of which it reaches at least one; empty if nothing limits it
 * @param steps after how many steps it is in full swing at the latest; a rejection gets it there earlier
 */
record Neighbour(Kind kind, String description, Set<LimitKind> reaches, int steps, Start start) {
    enum Kind {
        /** Does nothing more after its steps. */
        STOPS,
        /** Tries again after each rejection. */
        MULTIPLIES,
        /** Like {@link #MULTIPLIES}, with many clients, so that only its address tells it from the bystanders. */
        MULTIPLIES_CLIENTS,
        REPEATS,
        IS_HEAVY
    }

    /** Prepares the neighbour, which calls its clients, topics and groups by the given name. */
    interface Start {
        Step on(Host host, String name) throws Exception;
    }

    interface Step {
        /** Returns false if the server has rejected it. A connection that the server closes means the same. */
        boolean run(int i) throws Exception;
    }

    @Override
    public String toString() {
        return description;
    }
}
