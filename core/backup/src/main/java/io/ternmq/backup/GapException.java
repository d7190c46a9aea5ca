package io.ternmq.backup;

import java.io.IOException;

/** The next entries are gone, or belong to another log. Only a new backup can continue the copy. */
public final class GapException extends IOException {
    private static final long serialVersionUID = 1;

    private final boolean isDivergence;

    public GapException(String message) {
        this(message, false);
    }

    private GapException(String message, boolean isDivergence) {
        super(message);
        this.isDivergence = isDivergence;
    }

    /** The copy may have entries that its source lacks, as after a rollback of the source's disk. */
    public static GapException divergence(String message) {
        return new GapException(message, true);
    }

    public boolean isDivergence() {
        return isDivergence;
    }
}
