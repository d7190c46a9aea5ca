package io.ternmq.pem;

import java.security.GeneralSecurityException;

/** A key and a certificate are both readable, but do not belong together. */
final class KeyMismatchException extends GeneralSecurityException {
    private static final long serialVersionUID = 1;

    KeyMismatchException(String message) {
        super(message);
    }
}
