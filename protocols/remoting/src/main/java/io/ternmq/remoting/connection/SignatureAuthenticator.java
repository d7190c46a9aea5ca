package io.ternmq.remoting.connection;

import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.SignedContent;
import io.ternmq.protocol.request.RejectedException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Authenticates each request by its signature, or by a bearer token in place of an access key. Confined to one event loop. */
final class SignatureAuthenticator {
    private static final byte[] NONE = new byte[0];

    private final Authenticator authentication;
    private final SignedContent content = new SignedContent();
    private byte[] lastToken = NONE;
    private Principal lastBearer = Principal.UNAUTHENTICATED;

    SignatureAuthenticator(Authenticator authentication) {
        this.authentication = authentication;
    }

    /**
     * Returns the request's principal, which is unauthenticated if the request is unsigned. Rejects an invalid
     * signature.
     */
    Principal signer(RemotingConnection connection, RemotingFrame request) {
        if (!authentication.isRequired()) {
            return Principal.ANONYMOUS;
        }
        String name = request.get(SignedContent.ACCESS_KEY);
        if (name == null) {
            String token = request.get(SignedContent.SECURITY_TOKEN);
            return token == null ? Principal.UNAUTHENTICATED : bearer(connection, token);
        }
        byte[] signature = decode(request.get(SignedContent.SIGNATURE));
        try {
            return authentication.signedBy(
                    connection.peer(), name, signature, mac -> content.addTo(mac, request, true));
        } catch (RejectedException authFailure) {
            if (!SignedContent.isAmbiguous(request)) {
                throw authFailure;
            }
            return authentication.signedBy(
                    connection.peer(), name, signature, mac -> content.addTo(mac, request, false));
        }
    }

    /** A client repeats its token with every request, so the latest one is not verified again while it is valid. */
    private Principal bearer(RemotingConnection connection, String token) {
        byte[] presented = token.getBytes(StandardCharsets.UTF_8);
        Principal known = MessageDigest.isEqual(presented, lastToken)
                ? authentication.current(lastBearer)
                : Principal.UNAUTHENTICATED;
        lastBearer = known.isAuthenticated() ? known : authentication.byToken(connection.peer(), token);
        lastToken = presented;
        return lastBearer;
    }

    private static byte[] decode(@Nullable String signature) {
        try {
            return signature == null ? NONE : Base64.getDecoder().decode(signature);
        } catch (IllegalArgumentException e) {
            return NONE; // Treated like any other invalid signature.
        }
    }
}
