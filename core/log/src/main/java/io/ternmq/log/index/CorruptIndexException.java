package io.ternmq.log.index;

import java.io.IOException;

/**
 * Thrown when the index files do not match the checkpoint: they are missing, truncated, or belong to another
 * generation or queue. No data is lost; the index is rebuilt from the retained log.
 */
public final class CorruptIndexException extends IOException {
    private static final long serialVersionUID = 1L;

    public CorruptIndexException(String message) {
        super(message);
    }
}
