package io.ternmq.checker.rule;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Type;
import java.util.BitSet;
import java.util.stream.Stream;

/** A busy server slows a producer down. */
final class BurstRules {
    private BurstRules() {}

    static Stream<Violation> violations(History history) {
        return history.stream(Type.BURST_READ)
                .filter(Operation::isOk)
                .flatMap(read -> history.ofTopic(Type.BURST, read.topic()).stream()
                        .flatMap(burst -> {
                            if (burst.isOk() && numbers(read).cardinality() != burst.value()) {
                                return Stream.of(
                                        Violation.of("acknowledged messages of a burst are missing", burst, read));
                            }
                            return read.key().matches("(0-[0-9]+)?")
                                            || Retries.mayFollowFault(history, burst, Operation.ANY_SHARD)
                                    ? Stream.empty()
                                    : Stream.of(Violation.of("a burst is not stored once and in order", burst, read));
                        }));
    }

    private static BitSet numbers(Operation read) {
        var numbers = new BitSet();
        Stream.of(read.key().split(",", -1))
                .filter(range -> !range.isEmpty())
                .map(range -> range.split("-", 2))
                .forEach(ends -> numbers.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]) + 1));
        return numbers;
    }
}
