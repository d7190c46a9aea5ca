package io.ternmq.protocol.remoting;

import io.netty.handler.codec.DecoderException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the input is not a valid frame. The next frame boundary is unknown, so the connection must be closed. It
 * has no stack trace, because garbage is common on an open port.
 */
public final class MalformedFrameException extends DecoderException {
    private static final long serialVersionUID = 1L;

    MalformedFrameException(String name, @Nullable Object value, String expectation) {
        super(name + ": " + value + " (expected: " + expectation + ")");
    }

    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
