package io.ternmq.checker.rule;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Whether a run has read compressed batches through every protocol. */
public final class BatchCoverage {
    private BatchCoverage() {}

    static Stream<Violation> violations(History history) {
        return countsByGroup(history).entrySet().stream()
                .filter(count -> count.getValue() == 0)
                .map(count -> Violation.of("the group " + count.getKey() + " read nothing from a compressed batch"));
    }

    /** Returns how many distinct messages of compressed batches each group has handled. */
    public static Map<String, Long> countsByGroup(History history) {
        Map<String, Long> counts = new TreeMap<>();
        history.subscriptions().stream()
                .filter(group -> history.hasTrait(group.topic(), Trait.RECORD_BATCHES))
                .forEach(group -> counts.put(group.group(), count(history, group)));
        return counts;
    }

    private static long count(History history, Operation group) {
        // Until an upgrade is finalized, the server splits batches.
        long upgradedMicros = history.upgradedMicros();
        return history.ofTopic(Type.SEND, group.topic()).stream()
                .filter(send -> !send.field(Field.CODEC).isEmpty() && send.startMicros() > upgradedMicros)
                .filter(send ->
                        history.deliveries(group.group(), send.id()).stream().anyMatch(Operation::isOk))
                .count();
    }
}
