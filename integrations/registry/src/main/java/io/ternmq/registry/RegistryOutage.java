package io.ternmq.registry;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Tracks registry failures so that only state changes are logged, not every retry. Not thread-safe. */
final class RegistryOutage {

    private @Nullable Class<?> kind;

    /**
     * Records a failure and returns whether to log it. The first failure of an outage is logged, and so is each change
     * between "unreachable" and "request rejected".
     */
    boolean begins(Exception problem) {
        Class<?> newKind =
                problem instanceof RegistryRejectedException ? RegistryRejectedException.class : IOException.class;
        boolean changed = newKind != kind;
        kind = newKind;
        return changed;
    }

    /** Records a success and returns whether it ended an outage. */
    boolean ends() {
        boolean wasFailing = kind != null;
        kind = null;
        return wasFailing;
    }
}
