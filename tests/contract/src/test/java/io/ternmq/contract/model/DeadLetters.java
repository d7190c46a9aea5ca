package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.DeadLetterPlan;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DeadLetterSelection;
import io.ternmq.MessageSelection;
import io.ternmq.contract.model.QueueModel.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The dead letters of the ledger's group, which an operator sends again. */
final class DeadLetters extends Part {

    private final Items items;

    DeadLetters(Run run, Items items) {
        super(run);
        this.items = items;
    }

    /** Returns their number. */
    int retryAll() {
        DeadLetterQueue letters = run.admin().deadLetters(run.group);
        // After a fault, a dead letter may be missing until its message is delivered again.
        boolean isExact = !run.hasFaults() && !run.has(Row.BY_OFFSET);
        List<Item> dead = run.model.in(State.DEAD);
        Map<Item, String> handles = new LinkedHashMap<>();
        eventually(() -> {
            letters.browse(MessageSelection.ALL)
                    .filter(letter -> !letter.resolved())
                    .forEach(letter -> handles.put(items.identify(letter.message()), letter.handle()));
            assertThat(isExact ? dead : List.<Item>of())
                    .as("%s: dead letters", Rule.MESSAGES_ARE_CONSERVED)
                    .isSubsetOf(handles.keySet());
        });
        assertThat(letters.browse(MessageSelection.ALL))
                .as("%s: dead letters with the error of their batch", Rule.THE_HEALTHY_GO_ON)
                .noneMatch(letter -> letter.failure().orElse("").contains(Consumers.SHARED_FAILURE));
        handles.keySet().removeIf(item -> !dead.contains(item) && run.model.state(item) != State.EXPIRED);
        DeadLetterPlan plan = isExact && handles.size() % 2 == 1 ? letters.plan(DeadLetterSelection.ALL) : null;
        if (plan != null && plan.count() == handles.size()) {
            handles.keySet().forEach(run.model::retry);
            assertThat(plan.retry(progress -> {}).resolved())
                    .as("%s: retried dead letters", Rule.RESULTS_ARE_TRUE)
                    .isEqualTo(plan.count());
        } else {
            handles.forEach((item, handle) -> {
                run.model.retry(item);
                letters.retry(handle);
            });
        }
        return handles.size();
    }
}
