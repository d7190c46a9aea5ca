package io.ternmq.spring.listener;

import io.ternmq.GroupSettings;
import io.ternmq.spring.TernListener;
import java.util.Optional;

/** The fair keys that a listener declares for its group. Settings that it omits, and those of single keys, are kept. */
record DeclaredFairness(String fairBy, Optional<Integer> concurrencyPerKey, Optional<Double> ratePerKey) {

    /** @throws IllegalArgumentException if the annotation's attributes do not fit together */
    static Optional<DeclaredFairness> of(TernListener annotation, Expressions expressions) {
        String header = expressions.text(annotation.fairBy());
        Optional<Integer> concurrency = expressions.number("concurrencyPerKey", annotation.concurrencyPerKey());
        Optional<Double> rate = expressions.factor("ratePerKey", annotation.ratePerKey());
        if (header.isEmpty()) {
            if (concurrency.isPresent() || rate.isPresent()) {
                throw new IllegalArgumentException("a limit per key without fairBy (expected: also the keys' header)");
            }
            return Optional.empty();
        }
        if (annotation.broadcast()) {
            throw new IllegalArgumentException(
                    "fairBy and broadcast (expected: one of them, since a broadcast listener reads by offset)");
        }
        return Optional.of(new DeclaredFairness(header, concurrency, rate));
    }

    GroupSettings applyTo(GroupSettings group) {
        return group.fairBy(fairBy)
                .concurrencyPerKey(concurrencyPerKey.orElse(group.concurrencyPerKey()))
                .ratePerKey(ratePerKey.orElse(group.ratePerKey()));
    }
}
