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

    /** The topic's greatest compaction lag, and two intervals of the cleaner. */
    private static final long OVERWRITTEN_MICROS = 13 * SECOND_MICROS;

    /** Twice the topic's {@code delete.retention.ms} after that. */
    private static final long TOMBSTONE_MICROS = OVERWRITTEN_MICROS + 40 * SECOND_MICROS;

    private RetentionRules() {}

    static Stream<Violation> expiry(History history) {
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
        Stream<Operation> current =
                sends.stream().filter(send -> !send.precedes(last.get()) || mayHaveLateCopy(history, send));
        Set<String> ids = StorageRules.ids(sends);
        Optional<Operation> newest = history.results(read).stream()
                .filter(stored -> ids.contains(stored.id()))
                .max(Comparator.comparingLong(Operation::offset));
        if (newest.isEmpty()) {
            return current.anyMatch(send -> send.fields().containsKey(Field.TOMBSTONE))
                    ? Stream.empty()
                    : Stream.of(Violation.of("a key lost its current value", last.get(), read));
        }
        boolean isBelowReceipt = newest.get().partition().equals(last.get().partition())
                && newest.get().offset() < last.get().offset();
        return !isBelowReceipt
                        && current.anyMatch(
                                send -> send.id().equals(newest.get().id()))
                ? Stream.empty()
                : Stream.of(Violation.of("a key has an overwritten or deleted value", last.get(), newest.get()));
    }

    private static boolean mayHaveLateCopy(History history, Operation send) {
        return Retries.mayLeaveAttempt(history, send) && !Retries.isIdempotent(history, send);
    }

    static Stream<Violation> obsoleteValues(History history) {
        return StorageRules.finalReads(history)
                .filter(read -> history.hasTrait(read.topic(), Trait.COMPACTED))
                .flatMap(read -> history.results(read).stream()
                        .filter(stored -> !history.sendsOf(stored.id()).isEmpty())
                        .sorted(Comparator.comparingLong(Operation::offset))
                        .collect(groupingBy(stored -> List.of(
                                stored.partition(),
                                history.sendsOf(stored.id()).get(0).field(Field.KEY))))
                        .values()
                        .stream()
                        .flatMap(values -> obsoleteValues(history, read, values)));
    }

    private static Stream<Violation> obsoleteValues(History history, Operation read, List<Operation> values) {
        Operation send = history.sendsOf(values.get(values.size() - 1).id()).get(0);
        long ageMicros = read.startMicros() - send.endMicros();
        if (values.size() > 1 && ageMicros > OVERWRITTEN_MICROS) {
            return Stream.of(Violation.of("an overwritten value was not removed", values, send));
        }
        return send.fields().containsKey(Field.TOMBSTONE) && ageMicros > TOMBSTONE_MICROS
                ? Stream.of(Violation.of("a tombstone was not removed", values, send))
                : Stream.empty();
    }
}
