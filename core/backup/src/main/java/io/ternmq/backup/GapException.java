package io.ternmq.backup;

import java.io.IOException;

/** The entries that continue a copy of the logs are gone or differ, so the copy must begin again from a backup. */
final class GapException extends IOException {
    private static final long serialVersionUID = 1;

    GapException(String message) {
        super(message);
    }
}
