package io.ternmq.client.wire;

import io.ternmq.TernMQException;
import io.ternmq.protocol.remoting.RemotingFrame;
import org.jspecify.annotations.Nullable;

/** An empty request of which nothing comes; a test overrides what it is about. */
abstract class StandInRequest extends Request {

    private final int code;
    private final long timeoutMs;

    StandInRequest(int code, long timeoutMs) {
        this.code = code;
        this.timeoutMs = timeoutMs;
    }

    @Override
    protected String description() {
        return "stand in";
    }

    @Override
    protected int heldBytes() {
        return 1;
    }

    @Override
    protected final long timeoutMs() {
        return timeoutMs;
    }

    @Override
    protected void write(RequestWriter out) {
        out.begin(code).end();
    }

    @Override
    protected void onResponse(@Nullable RemotingFrame answer) {
        // Nothing comes of it.
    }

    @Override
    protected void fail(TernMQException failure) {
        // Nothing comes of it.
    }
}
