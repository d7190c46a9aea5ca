package io.ternmq.broker.account;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.legacy.LegacyKeys;
import io.ternmq.protocol.naming.SettingKey;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a caller, which one node sends to another with a forwarded request. It carries no permissions: the
 * receiving node looks them up.
 *
 * @param identity the user's {@link Principal#identity}; for {@code OWNER}, not empty if it is the setup token
 * @param token the key of the token that the user presented, in its released form, or null
 * @param tokenExpiresMs the expiry of the token or session
 * @param secretChanges see {@link Principal#secretChanges}
 * @param sessionDigest see {@link Principal#session}
 */
public record ForwardedLogin(
        Kind kind,
        String identity,
        @Nullable SettingKey token,
        long tokenExpiresMs,
        @Nullable Long secretChanges,
        @Nullable String sessionDigest) {
    /** The kinds of {@link Principal}. */
    public enum Kind {
        OWNER,
        ANONYMOUS,
        UNAUTHENTICATED,
        USER
    }

    public static ForwardedLogin of(Principal principal) {
        Principal.TokenLogin token = principal.token();
        Principal.SessionLogin session = principal.session();
        return token == null
                ? new ForwardedLogin(
                        kind(principal),
                        principal.isSetupToken() ? principal.loginName() : principal.identity(),
                        null,
                        session != null ? session.expiresMs() : principal.isOfProvider() ? principal.expiresMs() : 0,
                        principal.secretChanges(),
                        session == null ? null : session.digest())
                : new ForwardedLogin(
                        Kind.USER, principal.identity(), LegacyKeys.keyOf(token.key()), token.expiresMs(), null, null);
    }

    private static Kind kind(Principal principal) {
        if (!principal.name().isEmpty()) {
            return Kind.USER;
        } else if (principal == Principal.OWNER || principal.isSetupToken()) {
            return Kind.OWNER;
        }
        return principal == Principal.ANONYMOUS ? Kind.ANONYMOUS : Kind.UNAUTHENTICATED;
    }

    /** Returns the caller's current principal according to this node's users. */
    public Principal resolve(Authentication authentication) {
        return switch (kind) {
            case OWNER ->
                identity.isEmpty() ? Principal.OWNER : authentication.current(inSession(Principal.SETUP_TOKEN));
            case ANONYMOUS -> authentication.anonymous();
            case UNAUTHENTICATED -> Principal.UNAUTHENTICATED;
            case USER -> {
                Principal user = authentication.authorizer().restore(identity);
                if (secretChanges != null && !user.name().isEmpty()) {
                    yield authentication.current(user.withSecret(secretChanges));
                }
                if (sessionDigest != null && !user.name().isEmpty()) {
                    yield authentication.current(inSession(user));
                }
                if (user.isOfProvider()) {
                    yield authentication.current(user.withExpiry(tokenExpiresMs));
                }
                yield token == null || user.name().isEmpty()
                        ? user
                        : authentication.current(user.with(new Principal.TokenLogin(
                                AccountRecords.TOKENS.key(token.key()).id(), tokenExpiresMs)));
            }
        };
    }

    private Principal inSession(Principal owner) {
        return sessionDigest == null
                ? owner
                : owner.withSession(new Principal.SessionLogin(sessionDigest, tokenExpiresMs));
    }
}
