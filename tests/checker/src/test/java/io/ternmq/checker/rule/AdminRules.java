package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Administrative changes take effect once, and in order. */
final class AdminRules {
    private AdminRules() {}

    static Stream<Operation> removals(History history, String topic) {
        return Stream.concat(
                history.ofTopic(Type.DELETE_TOPIC, topic).stream(), history.ofTopic(Type.PURGE, topic).stream());
    }

    static Stream<Violation> deletion(History history) {
        return history.stream(Type.READ)
                .filter(Operation::isOk)
                .flatMap(read -> removals(history, read.topic())
                        .filter(removal -> removal.precedes(read))
                        .flatMap(removal -> history.results(read).stream()
                                .flatMap(stored -> history.ofMessage(Type.SEND, stored.id()).stream()
                                        .filter(send -> send.precedes(removal))
                                        .map(send -> Violation.of(
                                                "a deleted message is readable", send, removal, stored)))));
    }

    static Stream<Violation> settings(History history) {
        Map<String, List<Operation>> changes = history.stream(Type.CONFIGURE).collect(groupingBy(Operation::group));
        return history.stream(Type.DESCRIBE).filter(Operation::isOk).flatMap(read -> {
            List<Operation> ofGroup = changes.getOrDefault(read.group(), List.of());
            return ofGroup.stream()
                    .filter(change -> change.precedes(read))
                    .reduce((earlier, later) -> later)
                    .filter(last -> ofGroup.stream().noneMatch(change -> explains(change, last, read)))
                    .map(last -> Violation.of("a setting does not have the value that was set last", last, read))
                    .stream();
        });
    }

    private static boolean explains(Operation change, Operation last, Operation read) {
        return change.value() == read.value()
                && !change.isFailed()
                && !change.precedes(last)
                && change.startMicros() < read.endMicros();
    }
}
