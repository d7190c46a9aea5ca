package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What retention and compaction delete. */
final class RetentionRules {
    /** A database queue enforces retention once a minute. */
    private static final long OVERDUE_MICROS = 90 * SECOND_MICROS;

    private RetentionRules() {}

    /** A clock jump does not age messages, and a restore holds them for a day. */
    static Stream<Violation> expiry(History history) {
        if (history.stream(Type.CLOCK_JUMP, Type.RESTORE).findAny().isPresent()) {
            return Stream.empty();
        }
        return StorageRules.finalReads(history).flatMap(read -> {
            long retention = StorageRules.retention(history, read.topic());
            return history.results(read).stream()
                    .filter(stored -> retention > 0)
                    .flatMap(stored -> history.sendsOf(stored.id()).stream()
                            .filter(send ->
                                    send.isOk() && read.startMicros() - send.endMicros() > retention + OVERDUE_MICROS)
                            .map(send -> Violation.of("an expired message was not deleted", send, stored)));
        });
    }

    static Stream<Violation> compaction(History history) {
        return StorageRules.finalReads(history)
                .filter(read -> history.hasTrait(read.topic(), Trait.COMPACTED))
                .flatMap(read -> history.ofTopic(Type.SEND, read.topic()).stream()
                        .filter(send -> !send.isFailed())
                        .collect(groupingBy(send -> send.field(Field.KEY)))
                        .values()
                        .stream()
                        .flatMap(sends -> currentValue(history, read, sends)));
    }

    private static Stream<Violation> currentValue(History history, Operation read, List<Operation> sends) {
        Optional<Operation> last =
                sends.stream().filter(send -> send.precedes(read)).reduce((earlier, later) -> later);
        if (last.isEmpty()) {
            return Stream.empty();
        }
        // An attempt that the client gave up may be stored after later sends.
        Stream<Operation> current =
                sends.stream().filter(send -> !send.precedes(last.get()) || StorageRules.isSlow(send));
        Set<String> ids = StorageRules.ids(sends);
        Optional<Operation> newest = history.results(read).stream()
                .filter(stored -> ids.contains(stored.id()))
                .max(Comparator.comparingLong(Operation::offset));
        if (newest.isEmpty()) {
            return current.anyMatch(send -> send.fields().containsKey(Field.TOMBSTONE))
                    ? Stream.empty()
                    : Stream.of(Violation.of("a key lost its current value", last.get(), read));
        }
        return current.anyMatch(send -> send.id().equals(newest.get().id()))
                ? Stream.empty()
                : Stream.of(Violation.of("a key has an overwritten or deleted value", last.get(), newest.get()));
    }
}
