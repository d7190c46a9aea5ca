package io.ternmq.registry;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Tracks registry failures so that only state changes are logged, not every retry. Not thread-safe. */
final class Outage {

    private @Nullable Class<?> kind;

    /**
     * Records a failure and returns whether to log it: the first one, or a change between unreachable and rejected.
     */
    boolean begins(Exception problem) {
        Class<?> newKind = problem instanceof RefusedException ? RefusedException.class : IOException.class;
        boolean isNews = newKind != kind;
        kind = newKind;
        return isNews;
    }

    /** Records a success and returns whether it ended an outage. */
    boolean ends() {
        boolean wasAway = kind != null;
        kind = null;
        return wasAway;
    }
}
