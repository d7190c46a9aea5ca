package io.ternmq.runtime.admin;

import io.ternmq.DeadLetterPlan;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.DeadLetterAdmin.Action;
import io.ternmq.admin.DeadLetterAdmin.Resolution;
import io.ternmq.admin.common.DeadLetterTriage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A plan for dead letters through the admin interface. */
record TranslatedPlan(AdminCalls calls, DeadLetterTriage triage) implements DeadLetterPlan {
    private static final int FAILURES_MAX = 1_000;

    @Override
    public long count() {
        return triage.count();
    }

    @Override
    public List<Cause> causes() {
        return triage.causes().stream()
                .map(cause -> new Cause(
                        Optional.ofNullable(cause.error()), Optional.ofNullable(cause.topic()), cause.count()))
                .toList();
    }

    @Override
    public Progress retry(Consumer<Progress> listener) {
        return run(Resolution.of(Action.RETRY, null), listener);
    }

    @Override
    public Progress redrive(Consumer<Progress> listener) {
        return run(Resolution.of(Action.REDRIVE, null), listener);
    }

    @Override
    public Progress redriveTo(String topic, Consumer<Progress> listener) {
        return run(Resolution.of(Action.REDRIVE, topic), listener);
    }

    @Override
    public Progress discard(Consumer<Progress> listener) {
        return run(Resolution.of(Action.DISCARD, null), listener);
    }

    private Progress run(Resolution resolution, Consumer<Progress> listener) {
        Progress[] last = {new Progress(0, 0, List.of())};
        List<Failure> first = new ArrayList<>();
        return calls.changeInSteps(admin -> {
            triage.run(admin.deadLetters(), resolution, DeadLetterAdmin.STEP_MAX, step -> {
                List<Failure> failures = step.failures().stream()
                        .map(failure -> new Failure(failure.id(), failure.problem()))
                        .toList();
                failures.stream().limit(FAILURES_MAX - first.size()).forEach(first::add);
                last[0] = new Progress(
                        last[0].resolved() + step.resolvedCount(), last[0].failed() + failures.size(), failures);
                listener.accept(last[0]);
            });
            return new Progress(last[0].resolved(), last[0].failed(), List.copyOf(first));
        });
    }
}
