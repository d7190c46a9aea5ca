package io.ternmq.protocol.access;

import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.RejectedException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.function.Consumer;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients. While authentication is not required, every client is {@link Principal#ANONYMOUS}, whatever
 * credentials it presents. Committed changes to users apply from the next request. Thread-safe; only {@link #login} and
 * {@link #byScram} are slow.
 */
public interface Authenticator {
    boolean isRequired();

    /** Returns whether an operator has turned logins off, so that even other machines need none. */
    boolean isOff();

    /** Returns the quotas of the users that this authenticator admits. */
    Quotas quotas();

    /** Returns the principal of a client that presents no credentials. */
    Principal anonymous();

    /**
     * Authenticates a client by a signature computed with the user's secret.
     *
     * @param from the client address
     * @param name the user name, also called the access key
     * @param signature an HMAC-SHA1
     * @param content feeds the signed content into the MAC
     * @throws RejectedException if the signature is wrong or the user does not exist
     */
    Principal signedBy(HostAddress from, String name, byte[] signature, Consumer<Mac> content);

    /**
     * Authenticates a person by password, or an application by its secret. May take 100 ms, so do not call it on an
     * event loop.
     *
     * @throws RejectedException if the credentials are wrong
     */
    Principal login(HostAddress from, String name, String password);

    /**
     * Authenticates an application by a proof that it knows its secret. A password cannot be proved, because only its
     * hash is stored. As slow as {@link #login}.
     *
     * @throws RejectedException if the proof is wrong, even while authentication is not required
     */
    ScramProof.Accepted byScram(HostAddress from, String name, ScramProof proof);

    /** Returns how long to delay the response after {@link #byScram} has failed, to slow down a client that retries. */
    long scramFailureDelayMs(HostAddress from, String name);

    /** Returns what a proof for the user must be made with; null if any salt will do, or the user does not exist. */
    ScramProof.@Nullable Salting scramSalting(String name, int hashBits);

    /**
     * Authenticates a client as the user that its certificate names. TLS has verified the certificate.
     *
     * @param admitsUnlisted whether a name without a stored user gets the grants for every user, as in Kafka
     * @throws RejectedException if that is no enabled user
     */
    Principal byCertificate(X509Certificate certificate, boolean admitsUnlisted);

    /**
     * Authenticates a client by a token of this server or of the {@link #provider}.
     *
     * @throws RejectedException if the token is invalid or expired, or cannot be {@linkplain IdentityProvider#verify
     *     verified} now
     */
    Principal byToken(HostAddress from, String token);

    /** Returns null unless an identity provider is configured. */
    @Nullable
    IdentityProvider provider();

    /** Returns null unless people can sign in through an identity provider. */
    default IdentityProvider.@Nullable ProviderSignIn signIn() {
        IdentityProvider provider = provider();
        return provider == null ? null : provider.signIn();
    }

    /**
     * Authenticates a user whom the {@link #provider} has verified.
     *
     * @throws RejectedException if neither the user nor its groups have rights here
     */
    Principal byClaims(IdentityProvider.Claims claims);

    /** Returns the time until a login's {@link Principal#expiresMs}, which is negative afterwards. */
    long remainingMs(Principal login);

    /**
     * Returns the principal of a session whose cookie has been verified. {@link #current} ends it once the user's
     * {@link #credentialFingerprint} differs from the given one, or the session is signed out.
     *
     * @param name a user's, a {@link Principal#providerIdentity}, or {@link io.ternmq.admin.TokenView#SETUP_USER}
     */
    Principal bySession(String name, String fingerprint, long expiresMs);

    /** Returns whether the principal is a user who has a password. */
    boolean hasPassword(Principal user);

    boolean isSignedOut(String name, long expiresMs);

    /** Returns a key for signing sessions that all nodes have; empty if there is no {@code access.key}. */
    byte[] sessionKey();

    /** Reports that this node accepts a setup token, so that it is listed. */
    void registerSetupToken(Instant createdAt);

    /**
     * Returns the current principal of a previously authenticated user;
     * {@link Principal#UNAUTHENTICATED} if the user no longer exists.
     */
    Principal currentPrincipal(String name);

    /**
     * Returns an up-to-date principal for an earlier login, with the user's current rights.
     *
     * @return {@link Principal#UNAUTHENTICATED} if the user was disabled or deleted (even if the name is in use again), if the login's
     *     token or session is no longer valid, or if the login was anonymous and the server now requires one;
     *     {@link Principal#SECRET_EXPIRED} if its secret is no longer valid;
     *     {@link Principal#TOKEN_EXPIRED} if its provider's token has expired
     */
    Principal current(Principal login);

    /** Returns a value that changes with the user's password or secret, and whenever all its sessions end. */
    String credentialFingerprint(String name);
}
