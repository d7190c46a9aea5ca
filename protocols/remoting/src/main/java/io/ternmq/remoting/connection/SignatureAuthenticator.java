package io.ternmq.remoting.connection;

import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.SignedContent;
import io.ternmq.protocol.request.RejectedException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Authenticates each request by its signature. Confined to one event loop. */
final class SignatureAuthenticator {
    private static final byte[] NONE = new byte[0];

    private final Authenticator authentication;
    private final SignedContent content = new SignedContent();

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
            return Principal.UNAUTHENTICATED;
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

    private static byte[] decode(@Nullable String signature) {
        try {
            return signature == null ? NONE : Base64.getDecoder().decode(signature);
        } catch (IllegalArgumentException e) {
            return NONE; // Treated like any other invalid signature.
        }
    }
}
