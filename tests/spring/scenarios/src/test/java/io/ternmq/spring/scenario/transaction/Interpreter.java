package io.ternmq.spring.scenario.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.SendReceipt;
import io.ternmq.spring.TernTemplate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs steps against a real transaction manager and keeps the model: a message must arrive if it was sent outside a
 * live transaction, or if its transaction and all its savepoints were committed. For one thread.
 */
final class Interpreter {

    private final PlatformTransactionManager manager;
    private final boolean hasSavepoints;
    private final TernTemplate template;
    private final String topic;
    private final String name;

    private final List<String> sent = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private final Map<String, CompletableFuture<SendReceipt>> unawaited = new HashMap<>();

    /** Spring swallows what an after-completion callback throws. */
    private final List<Throwable> surprises = new ArrayList<>();

    private enum State {
        NONE,
        LIVE,
        /** In a callback after the commit or rollback; Spring still lets methods participate. */
        FINISHED
    }

    private static final class Model {
        final State state;
        final List<String> pending = new ArrayList<>();
        boolean isReadOnly;
        boolean isVetoed;
        boolean isCompleting;

        Model(State state) {
            this.state = state;
        }
    }

    private static final class PlannedFailure extends RuntimeException {}

    Interpreter(
            PlatformTransactionManager manager,
            boolean hasSavepoints,
            TernTemplate template,
            String topic,
            String name) {
        this.manager = manager;
        this.hasSavepoints = hasSavepoints;
        this.template = template;
        this.topic = topic;
        this.name = name;
    }

    List<String> sent() {
        return sent;
    }

    List<String> expected() {
        return expected;
    }

    void run(Step program) {
        run(List.of(program), new Model(State.NONE));
        assertThat(surprises).as("failures in %s", program).isEmpty();
        assertThat(TransactionSynchronizationManager.getResourceMap())
                .as("state left on the thread by %s", program)
                .isEmpty();
    }

    /** A future succeeds if its message is delivered, and is cancelled otherwise. */
    void checkFutures() {
        unawaited.forEach((id, future) -> {
            if (expected.contains(id)) {
                assertThat(future).as(id).succeedsWithin(Duration.ofSeconds(30));
            } else {
                assertThat(future).as(id).isCancelled();
            }
        });
    }

    private void run(List<Step> steps, Model model) {
        for (Step step : steps) {
            if (step instanceof Step.Send send) {
                send(send, model);
            } else if (step instanceof Step.Scope scope) {
                scope(scope, model);
            } else if (step instanceof Step.Callback callback && model.state == State.LIVE && !model.isCompleting) {
                register(callback, model);
            }
        }
    }

    private void send(Step.Send send, Model model) {
        String id = name + "-" + sent.size();
        sent.add(id);
        (model.state == State.LIVE ? model.pending : expected).add(id);
        switch (send) {
            case SYNC -> template.send(topic, id);
            case ASYNC -> unawaited.put(id, template.sendAsync(topic, id));
            case ASYNC_AND_GET ->
                assertThat(template.sendAsync(topic, id)
                                .thenApply(SendReceipt::id)
                                .join())
                        .isNotEmpty();
            case ASYNC_AND_JOIN_ALL ->
                CompletableFuture.allOf(template.sendAsync(topic, id)).join();
        }
    }

    private void scope(Step.Scope scope, Model outer) {
        Propagation propagation = scope.propagation();
        // Connector/J rejects savepoints in a read-only transaction.
        if (propagation == Propagation.NESTED
                && (!hasSavepoints || outer.isReadOnly || outer.state == State.FINISHED)) {
            propagation = Propagation.REQUIRED;
        }
        if (propagation == Propagation.NOT_SUPPORTED) {
            execute(propagation, scope, scope.ending(), new Model(State.NONE));
        } else if (propagation == Propagation.REQUIRES_NEW || outer.state == State.NONE) {
            Model inner = new Model(State.LIVE);
            inner.isReadOnly = scope.isReadOnly();
            execute(propagation, scope, scope.ending(), inner);
            if (scope.ending() == Step.Ending.COMMIT && !inner.isVetoed) {
                expected.addAll(inner.pending);
            }
        } else if (propagation == Propagation.NESTED) {
            int keptCount = outer.pending.size();
            execute(propagation, scope, scope.ending(), outer);
            if (scope.ending() != Step.Ending.COMMIT) {
                outer.pending.subList(keptCount, outer.pending.size()).clear();
            }
        } else {
            execute(propagation, scope, Step.Ending.COMMIT, outer);
        }
    }

    private void execute(Propagation propagation, Step.Scope scope, Step.Ending ending, Model model) {
        TransactionTemplate transaction = new TransactionTemplate(manager);
        transaction.setPropagationBehavior(propagation.value());
        transaction.setReadOnly(scope.isReadOnly());
        try {
            transaction.executeWithoutResult(status -> {
                run(scope.body(), model);
                if (ending == Step.Ending.THROW) {
                    throw new PlannedFailure();
                } else if (ending == Step.Ending.ROLLBACK_ONLY) {
                    status.setRollbackOnly();
                }
            });
        } catch (PlannedFailure planned) {
            // part of the program
        }
    }

    private void register(Step.Callback callback, Model model) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                if (callback.phase() == Step.Phase.BEFORE_COMMIT) {
                    model.isCompleting = true;
                    model.isVetoed = callback.throwsAtEnd();
                    call(callback, model);
                }
            }

            @Override
            public void afterCommit() {
                if (callback.phase() == Step.Phase.AFTER_COMMIT) {
                    call(callback, new Model(State.FINISHED));
                }
            }

            @Override
            public void afterCompletion(int status) {
                if (callback.phase() == Step.Phase.AFTER_COMPLETION) {
                    call(callback, new Model(State.FINISHED));
                }
            }
        });
    }

    private void call(Step.Callback callback, Model model) {
        try {
            run(callback.body(), model);
        } catch (RuntimeException | AssertionError e) {
            surprises.add(e);
        }
        if (callback.throwsAtEnd()) {
            throw new PlannedFailure();
        }
    }
}
