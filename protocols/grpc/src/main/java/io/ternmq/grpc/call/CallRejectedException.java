package io.ternmq.grpc.call;

import apache.rocketmq.v2.Code;

/** Rejects a call with a status code. Has no stack trace, because it is an expected response. */
public final class CallRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final Code code;

    /** @param message has the form {@code name: value (expected: ...)} */
    public CallRejectedException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    public Code code() {
        return code;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
