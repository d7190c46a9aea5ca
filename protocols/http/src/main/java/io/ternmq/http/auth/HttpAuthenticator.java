package io.ternmq.http.auth;

import io.ternmq.http.call.CallerIdentity;
import io.ternmq.http.call.Problem;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.request.RejectedException;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a request by the server token, a user's API token, or a session cookie. A
 * request without credentials is unauthenticated if users exist or the server is reachable from other machines.
 * Thread-safe.
 */
public final class HttpAuthenticator {
    private static final String BEARER = "Bearer ";

    private final @Nullable ServerToken serverToken;
    private final SessionCookies cookies;
    private final Authenticator authentication;

    /** @param serverToken the server token; null if only local clients can connect, or access is off */
    public HttpAuthenticator(@Nullable ServerToken serverToken, SessionCookies cookies, Authenticator authentication) {
        this.serverToken = serverToken;
        this.cookies = cookies;
        this.authentication = authentication;
    }

    /** Authenticates a request; rejects an unknown token. */
    public CallerIdentity authenticate(HttpServerRequest request, HostAddress from) {
        if (hasToken(request)) {
            Principal principal = authenticateBearer(from, request.getHeader("Authorization"));
            return new CallerIdentity(() -> authentication.current(principal), principal.loginName());
        }
        SessionCookies.Session session = cookies.find(request);
        if (session == null) {
            return new CallerIdentity(this::anonymous, "");
        }
        Principal login = principalOf(session);
        return new CallerIdentity(
                () -> cookies.hasExpired(session) ? anonymous() : authentication.current(login),
                displayName(login, session.name()));
    }

    public Quotas quotas() {
        return authentication.quotas();
    }

    /** A typed name proves nothing, so it only follows that of the setup token. */
    private static String displayName(Principal login, String typed) {
        return login.isSetupToken()
                ? (login.loginName() + " " + typed).strip()
                : login.isOfProvider() ? login.name() : typed;
    }

    /** Other schemes, such as Basic, are ignored, because they may be meant for a proxy in front of the server. */
    public boolean hasToken(HttpServerRequest request) {
        String authorization = request.getHeader("Authorization");
        return authorization != null && authorization.startsWith(BEARER);
    }

    private Principal principalOf(SessionCookies.Session session) {
        boolean hasCredential = session.isUser() ? authentication.isRequired() : serverToken != null;
        return hasCredential
                ? authentication.bySession(
                        session.isUser() ? session.name() : session.owner(), session.fingerprint(), session.expiresMs())
                : anonymous();
    }

    /**
     * Authenticates by the Authorization header alone, ignoring cookies.
     *
     * @param authorization the header's value; null if absent
     * @throws RejectedException if the token is unknown
     */
    public Principal authenticateBearer(HostAddress from, @Nullable String authorization) {
        if (authorization == null || !authorization.startsWith(BEARER)) {
            return anonymous();
        }
        String presented = authorization.substring(BEARER.length()).strip();
        if (isSetupToken(presented)) {
            return Principal.SETUP_TOKEN;
        }
        return authentication.isRequired() ? authentication.byToken(from, presented) : anonymous();
    }

    /** Returns whether the server has a setup token that is not revoked. */
    public boolean acceptsSetupToken() {
        return serverToken != null
                && authentication.current(Principal.SETUP_TOKEN).isAuthenticated();
    }

    public boolean isSetupToken(String presented) {
        return serverToken != null && serverToken.matches(presented) && acceptsSetupToken();
    }

    private Principal anonymous() {
        return serverToken == null ? authentication.anonymous() : Principal.UNAUTHENTICATED;
    }

    public Problem authenticationRequired() {
        String serverTokenHint = "the content of the file http-token in the server's data directory";
        return Problem.of(
                401,
                "token-missing",
                "Authentication required",
                "Authorization: missing or invalid (expected: 'Bearer TOKEN', with "
                        + (authentication.isRequired()
                                ? "the token of a user from 'tern token create'"
                                        + (acceptsSetupToken() ? ", or " + serverTokenHint : "")
                                : serverTokenHint)
                        + ")");
    }
}
