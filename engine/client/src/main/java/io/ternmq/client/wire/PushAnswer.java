package io.ternmq.client.wire;

import io.ternmq.protocol.remoting.ResponseCode;

/**
 * The client's response to a request from a server.
 *
 * @param code one of {@link ResponseCode}
 * @param remark the error text; empty on success
 * @param body often empty
 */
@SuppressWarnings("ArrayRecordComponent") // instances are never compared
public record PushAnswer(int code, String remark, byte[] body) {

    private static final byte[] NO_BODY = {};

    /** Success, without a body. */
    public static final PushAnswer DONE = of(NO_BODY);

    public static PushAnswer of(byte[] body) {
        return new PushAnswer(ResponseCode.SUCCESS, "", body);
    }

    /** Returns an error response with one of the codes in {@link ResponseCode}. */
    public static PushAnswer refused(int code, String remark) {
        return new PushAnswer(code, remark, NO_BODY);
    }
}
