package io.ternmq.node.rpc;

import io.ternmq.broker.account.ForwardedLogin;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.net.FrameStream;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/** The frames of the inter-node RPC, encoded by {@link RecordCodec}. Their names and components are the wire format. */
@SuppressWarnings("ArrayRecordComponent") // frames are never compared
sealed interface RpcFrame {
    long PING_MS = 1_000;

    /** A stream is closed after this many ping intervals without a frame, but never before the election timeout. */
    int SILENT_PINGS_MIN = 3;

    /** The limit of a request or result; the rest of a frame is for the envelope. */
    int PAYLOAD_BYTES_MAX = FrameStream.FRAME_BYTES_MAX - 1024 * 1024;

    /**
     * A heartbeat. The leader's first ping tells the forwarding node that it may send calls.
     *
     * @param position the leader's committed log position; 0 in pings from the forwarding node
     */
    record Ping(long position) implements RpcFrame {}

    /** @param type the request's {@linkplain io.ternmq.admin.WireNames name} */
    record Call(long id, String type, byte[] request, String clientId, ForwardedLogin login, HostAddress address)
            implements RpcFrame {}

    /** The caller has cancelled or disconnected: the leader abandons the call, or releases its result. */
    record Cancel(long id) implements RpcFrame {}

    /** Tells the leader that the result was delivered to the caller's callback. */
    record Confirm(long id) implements RpcFrame {}

    /**
     * @param position the log position that the forwarding node's replica must reach before the result is delivered; 0
     *     for none
     */
    record Result(long id, byte[] value, boolean needsConfirm, long position) implements RpcFrame {}

    /** @param isUnknownRequest never null; boxed, because that is its released form */
    record Rejected(long id, ErrorCode code, String detail, Boolean isUnknownRequest) implements RpcFrame {
        Rejected(long id, RejectedException rejection) {
            this(id, rejection.errorCode(), rejection.detail(), rejection.isUnknownRequest());
        }

        RejectedException toException() {
            return new RejectedException(code, detail, isUnknownRequest);
        }
    }

    record Unknown(long id, String detail) implements RpcFrame {}

    static int silentPingsMax(long electionTimeoutMs) {
        return (int) Math.max(SILENT_PINGS_MIN, electionTimeoutMs / PING_MS);
    }

    default void sendTo(FrameStream stream) {
        stream.send(RecordCodec.encode(this));
    }
}
