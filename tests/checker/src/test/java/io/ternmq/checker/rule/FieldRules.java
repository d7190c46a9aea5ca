package io.ternmq.checker.rule;

import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.stream.Stream;

/** A message keeps its fields, whichever way it takes. Two clients compare the fields that both know. */
final class FieldRules {
    private FieldRules() {}

    static Stream<Violation> violations(History history) {
        Stream<Violation> unlikeSend = history.stream(Type.DELIVER, Type.STORED, Type.DEAD_LETTER, Type.RESTORED)
                .flatMap(seen -> history.sendsOf(seen.id()).stream().limit(1).flatMap(send -> differences(send, seen)));
        return Stream.concat(unlikeSend, unlikeEachOther(history));
    }

    /** Covers what the sender does not choose, such as the time. Each send and each resend chooses that again. */
    private static Stream<Violation> unlikeEachOther(History history) {
        return history.stream(Type.DELIVER, Type.STORED)
                .filter(seen ->
                        seen.offset() >= 0 && Resends.before(history, seen).isEmpty())
                .collect(groupingBy(seen -> List.of(seen.id(), seen.partition(), seen.offset())))
                .values()
                .stream()
                .filter(same -> history.sendsOf(same.get(0).id()).size() == 1)
                .flatMap(same -> same.stream().flatMap(seen -> differences(same.get(same.size() - 1), seen)));
    }

    private static Stream<Violation> differences(Operation expected, Operation seen) {
        return expected.fields().keySet().stream()
                .filter(field ->
                        seen.fields().containsKey(field) && !seen.field(field).equals(expected.field(field)))
                .map(field -> Violation.of(
                        field + ": '" + seen.field(field) + "' (expected: '" + expected.field(field) + "')",
                        expected,
                        seen));
    }
}
