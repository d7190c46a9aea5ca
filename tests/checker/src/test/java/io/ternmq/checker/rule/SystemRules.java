package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.stream.Stream;

/** What an operator observes. */
final class SystemRules {
    private SystemRules() {}

    static Stream<Violation> replicas(History history) {
        return history.stream(Type.REPLICA).collect(groupingBy(Operation::key)).values().stream()
                .filter(copies ->
                        copies.stream().map(Operation::value).distinct().count() > 1)
                .map(copies -> Violation.of("replicas differ", copies));
    }

    static Stream<Violation> exits(History history) {
        return history.stream(Type.EXIT)
                .filter(exit -> !exit.isOk())
                .map(exit -> Violation.of("a process exited by itself", exit));
    }
}
