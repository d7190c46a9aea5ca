package io.ternmq.kafka.sasl;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import org.jspecify.annotations.Nullable;

/** The server's side of one SASL exchange. Used by one thread at a time. */
interface Mechanism {
    /**
     * Evaluates the client's next token. May be slow.
     *
     * @throws RejectedException if the token is malformed or the credentials are wrong
     */
    Step evaluate(String token);

    /** The default holds the longest user name and password. SCRAM keeps the first token until the second arrives. */
    default int tokenBytesMax() {
        return 2_048;
    }

    /** Returns how much longer than usual to delay the response, after {@link #evaluate} has failed. */
    default long failureDelayMs() {
        return 0;
    }

    /** @param user null until the exchange is complete */
    record Step(String challenge, @Nullable Principal user) {}

    /** The token is not quoted, because it may contain a password. */
    static RejectedException malformed(String expected) {
        return new RejectedException(ErrorCode.UNAUTHENTICATED, "SASL token: malformed (expected: " + expected + ")");
    }

    /** Rejects a client that asks to act as another user. */
    static void requireOwnIdentity(String authorizationId, String user) {
        if (!authorizationId.isEmpty() && !authorizationId.equals(user)) {
            throw malformed("no authorization id other than the user name");
        }
    }
}
