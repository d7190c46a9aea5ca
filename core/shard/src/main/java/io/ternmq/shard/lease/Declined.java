package io.ternmq.shard.lease;

import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * The filters that do not match a message which another member of the group wants.
 *
 * @param isCurrent false once the group's filters have changed, so that the message must be tested again
 */
public record Declined(Set<String> expressions, BooleanSupplier isCurrent) {

    static final Declined NONE = new Declined(Set.of(), () -> false);

    /** Consumers that are not members can bring any number of filters. */
    private static final int EXPRESSIONS_MAX = 64;

    boolean contains(String expression) {
        return isCurrent.getAsBoolean() && expressions.contains(expression);
    }

    Declined and(Declined later) {
        if (!isCurrent.getAsBoolean() || expressions.size() >= EXPRESSIONS_MAX) {
            return later;
        }
        Set<String> all = new HashSet<>(expressions);
        all.addAll(later.expressions);
        return new Declined(Set.copyOf(all), later.isCurrent);
    }
}
