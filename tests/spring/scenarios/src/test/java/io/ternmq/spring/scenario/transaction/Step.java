package io.ternmq.spring.scenario.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.springframework.transaction.annotation.Propagation;

/** A step of a program that sends messages in and around Spring transactions. */
sealed interface Step {

    enum Send implements Step {
        SYNC,
        ASYNC,
        ASYNC_AND_GET,
        ASYNC_AND_JOIN_ALL
    }

    enum Ending {
        COMMIT,
        THROW,
        ROLLBACK_ONLY
    }

    enum Phase {
        BEFORE_COMMIT,
        AFTER_COMMIT,
        /** Where {@code @TransactionalEventListener} runs, after a commit as well as after a rollback. */
        AFTER_COMPLETION
    }

    record Scope(Propagation propagation, boolean isReadOnly, Ending ending, List<Step> body) implements Step {}

    /** Registers a synchronization with the current transaction, if there is one. */
    record Callback(Phase phase, boolean throwsAtEnd, List<Step> body) implements Step {}

    static Step scope(Propagation propagation, Ending ending, Step... body) {
        return new Scope(propagation, false, ending, List.of(body));
    }

    static Step callback(Phase phase, Step... body) {
        return new Callback(phase, false, List.of(body));
    }

    /** Every phase with every way of sending from it, so that coverage does not depend on the seed. */
    static List<Step> everyPhase() {
        List<Step> steps = new ArrayList<>(List.of(Send.values()));
        for (Ending ending : List.of(Ending.COMMIT, Ending.THROW)) {
            steps.add(scope(Propagation.REQUIRED, ending, Send.values()));
            steps.add(new Scope(Propagation.REQUIRED, true, ending, List.of(Send.SYNC, Send.ASYNC_AND_GET)));
            for (Propagation inner : List.of(Propagation.NESTED, Propagation.REQUIRES_NEW)) {
                steps.add(scope(
                        Propagation.REQUIRED,
                        ending,
                        scope(inner, Ending.THROW, Send.SYNC),
                        Send.SYNC,
                        scope(inner, Ending.COMMIT, Send.SYNC),
                        scope(inner, Ending.ROLLBACK_ONLY, Send.ASYNC)));
            }
            for (Phase phase : Phase.values()) {
                steps.add(scope(Propagation.REQUIRED, ending, callback(phase, Send.SYNC)));
                steps.add(scope(
                        Propagation.REQUIRED,
                        ending,
                        callback(
                                phase,
                                scope(Propagation.REQUIRED, Ending.COMMIT, Send.SYNC),
                                scope(Propagation.REQUIRES_NEW, Ending.COMMIT, Send.SYNC),
                                scope(Propagation.REQUIRES_NEW, Ending.THROW, Send.SYNC))));
            }
        }
        for (Phase phase : Phase.values()) {
            steps.add(scope(Propagation.REQUIRED, Ending.COMMIT, new Callback(phase, true, List.of()), Send.SYNC));
        }
        return steps;
    }

    static Step random(Random random, int depth) {
        int kind = depth == 0 ? 0 : random.nextInt(5);
        if (kind < 2) {
            return Send.values()[random.nextInt(3)];
        }
        List<Step> body = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            body.add(random(random, depth - 1));
        }
        if (kind == 2) {
            return new Callback(Phase.values()[random.nextInt(3)], random.nextInt(5) == 0, body);
        }
        List<Propagation> propagations =
                List.of(Propagation.REQUIRED, Propagation.REQUIRES_NEW, Propagation.NESTED, Propagation.NOT_SUPPORTED);
        return new Scope(
                propagations.get(random.nextInt(propagations.size())),
                random.nextInt(8) == 0,
                random.nextBoolean() ? Ending.COMMIT : Ending.values()[random.nextInt(3)],
                body);
    }
}
