package io.ternmq.cluster.recovery;

import java.io.IOException;

/** The source node cannot provide the data, so the next node is tried. */
final class UnusableSourceException extends IOException {
    private static final long serialVersionUID = 1L;

    UnusableSourceException(String message) {
        super(message);
    }
}
