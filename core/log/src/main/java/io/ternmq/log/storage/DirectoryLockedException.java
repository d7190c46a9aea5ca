package io.ternmq.log.storage;

import java.io.IOException;

/** Thrown when another process, or another log in this process, is using the directory. */
public final class DirectoryLockedException extends IOException {
    private static final long serialVersionUID = 1L;

    public DirectoryLockedException(String message) {
        super(message);
    }
}
