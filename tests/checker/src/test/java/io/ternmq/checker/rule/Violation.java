package io.ternmq.checker.rule;

import io.ternmq.checker.history.Operation;
import java.util.List;
import java.util.stream.Stream;

/**
 * A broken guarantee.
 *
 * @param evidence the few operations that contradict each other
 */
public record Violation(String message, List<Operation> evidence) {
    static Violation of(String message, Operation... evidence) {
        return new Violation(message, List.of(evidence));
    }

    static Violation of(String message, List<Operation> evidence, Operation... more) {
        return new Violation(
                message, Stream.concat(evidence.stream(), Stream.of(more)).toList());
    }
}
