package io.ternmq.pubsub;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.RejectedException;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** Authenticates and authorizes MQTT clients. Thread-safe. */
public final class MqttAccess {
    private final Authentication authentication;
    private final Authorizer authorizer;

    MqttAccess(Authentication authentication) {
        this.authorizer = authentication.authorizer();
        this.authentication = authentication;
    }

    public Quotas quotas() {
        return authentication.quotas();
    }

    public Principal refresh(Principal login) {
        return authorizer.current(login);
    }

    /**
     * Authenticates a client by user name and password, by a token given as the password, or by certificate. May block
     * for about 100 ms.
     *
     * @param certificate the verified client certificate; null if there is none
     * @return the user, or the anonymous principal if authentication is not required
     * @throws RejectedException if required credentials are missing or invalid
     */
    public Principal login(
            HostAddress from, @Nullable String name, @Nullable String password, @Nullable X509Certificate certificate) {
        if (!authentication.isRequired()) {
            return authentication.anonymous();
        }
        Principal principal;
        if (password != null && authentication.isToken(password)) {
            principal = authentication.byToken(from, password);
        } else if (name != null) {
            principal = authentication.login(from, name, password == null ? "" : password);
        } else {
            principal =
                    certificate == null ? Principal.UNAUTHENTICATED : authentication.byCertificate(certificate, false);
        }
        principal.requireAuthenticated();
        return principal;
    }

    /** Returns whether {@link #login} is expected to take the slow password hash. Does not block. */
    public boolean needsPasswordHash(@Nullable String name, @Nullable String password) {
        return name != null
                && password != null
                && !authentication.isToken(password)
                && authentication.needsPasswordHash(name);
    }

    /** Returns the current principal for the owner identity that was stored with a session. */
    public Principal restore(String identity) {
        return authorizer.restore(identity);
    }

    public boolean isDeleted(String identity) {
        return authorizer.isDeleted(identity);
    }
}
