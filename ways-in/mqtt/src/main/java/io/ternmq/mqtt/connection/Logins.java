package io.ternmq.mqtt.connection;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Authorizer;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.account.Token;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.protocol.message.HostAddress;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates MQTT clients. Like the HTTP API, a server that is reachable from other machines always requires a
 * login, so it rejects all clients until a user exists. Thread-safe.
 */
public final class Logins {
    private final Authentication authentication;
    private final Authorizer authorizer;
    private final boolean isReached;

    /**
     * Creates the authenticator.
     *
     * @param isReached whether other machines can connect
     */
    public Logins(Authentication authentication, Authorizer authorizer, boolean isReached) {
        this.authorizer = authorizer;
        this.authentication = authentication;
        this.isReached = isReached;
    }

    /** Returns the principal with its current permissions. */
    Principal now(Principal login) {
        return isReached && !authentication.isRequired() ? Principal.STRANGER : authorizer.current(login);
    }

    /**
     * Authenticates a client by user name and password, by a token given as the password, or by certificate. May block
     * for about 100 ms.
     *
     * @param certificate the verified client certificate; null if there is none
     * @return the user, or the anonymous principal if authentication is not required
     * @throws RefusedException if required credentials are missing or invalid
     */
    Principal login(
            HostAddress from, @Nullable String name, @Nullable String password, @Nullable X509Certificate certificate) {
        if (!authentication.isRequired()) {
            if (isReached) {
                throw unauthenticated(
                        "no users (expected: at least one, since other machines can reach this server: tern user create admin"
                                + " --role admin --save admin.credentials)");
            }
            return authentication.anonymous();
        }
        Principal known;
        if (password != null && password.startsWith(Token.PREFIX)) {
            known = authentication.byToken(from, password);
        } else if (name != null) {
            known = authentication.login(from, name, password == null ? "" : password);
        } else {
            known = certificate == null ? Principal.STRANGER : authentication.again(commonName(certificate));
        }
        known.toBeKnown();
        return known;
    }

    private static RefusedException unauthenticated(String detail) {
        return new RefusedException(Refusal.UNAUTHENTICATED, detail);
    }

    private static String commonName(X509Certificate certificate) {
        try {
            for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
                if (part.getType().equalsIgnoreCase("CN")) {
                    return part.getValue().toString();
                }
            }
        } catch (InvalidNameException e) {
            throw unauthenticated("certificate: " + e.getMessage());
        }
        return "";
    }
}
