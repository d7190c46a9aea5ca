package io.ternmq.protocol.legacy;

import io.ternmq.protocol.request.ErrorCode;

/** Nodes of version 0.2 and older mark and recognize a request that they cannot decode by its error's text alone. */
public final class UnknownRequestText {
    public static final String MARKER = " may run another version: ";

    private UnknownRequestText() {}

    public static boolean matches(ErrorCode code, String detail) {
        return code == ErrorCode.FAILED && detail.contains(MARKER);
    }
}
