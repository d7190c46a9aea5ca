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
public record PushResponse(int code, String remark, byte[] body) {

    private static final byte[] NO_BODY = {};

    public static final PushResponse OK = of(NO_BODY);

    public static PushResponse of(byte[] body) {
        return new PushResponse(ResponseCode.SUCCESS, "", body);
    }

    /** Returns an error response with one of the codes in {@link ResponseCode}. */
    public static PushResponse rejected(int code, String remark) {
        return new PushResponse(code, remark, NO_BODY);
    }
}
