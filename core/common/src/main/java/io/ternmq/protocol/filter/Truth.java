package io.ternmq.protocol.filter;

enum Truth {
    TRUE,
    FALSE,
    /** A referenced property is missing. */
    UNKNOWN,
    /**
     * A property is not numeric where a number is required. No condition that depends on this result matches, even
     * when negated.
     */
    BROKEN;

    static Truth of(boolean holds) {
        return holds ? TRUE : FALSE;
    }

    Truth negated() {
        return switch (this) {
            case TRUE -> FALSE;
            case FALSE -> TRUE;
            case UNKNOWN, BROKEN -> this;
        };
    }
}
