package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.toMap;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.stream.Stream;

/** What the servers say about their own health. */
final class ProblemRules {
    private static final long NAMED_MICROS_MAX = 30 * SECOND_MICROS;

    private ProblemRules() {}

    static Stream<Violation> unnamedFaults(History history) {
        return history.stream(Type.LASTING_FAULT)
                .filter(fault -> fault.isOk() && fault.endMicros() - fault.startMicros() > NAMED_MICROS_MAX)
                .filter(fault -> !isNamed(history, fault))
                .map(fault -> Violation.of("not in the list of problems within 30 s", fault));
    }

    static boolean isNamed(History history, Operation fault) {
        return history.stream(Type.PROBLEMS)
                .filter(list -> list.overlaps(fault.startMicros(), fault.startMicros() + NAMED_MICROS_MAX))
                .anyMatch(list -> names(list).contains(fault.key()));
    }

    static Stream<Violation> remainingProblems(History history) {
        return history.stream(Type.ALL_CLEAR)
                .filter(Operation::isOk)
                .flatMap(waiting -> history.stream(Type.PROBLEMS)
                        .filter(list -> list.overlaps(waiting.startMicros(), waiting.endMicros()))
                        .collect(toMap(
                                Operation::actor,
                                list -> list,
                                (one, other) -> one.startMicros() > other.startMicros() ? one : other))
                        .values()
                        .stream()
                        .filter(last -> !last.isOk() || !names(waiting).containsAll(names(last)))
                        .map(last -> Violation.of("a problem has outlasted the recovery", last)));
    }

    private static List<String> names(Operation list) {
        return list.key().isEmpty() ? List.of() : List.of(list.key().split(",", -1));
    }
}
