package io.ternmq.http.guard;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.Visitor;
import io.ternmq.protocol.message.HostAddress;
import io.vertx.core.http.HttpServerRequest;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates a request by the server token (which identifies the owner), a user's API token, or a session cookie. A
 * request without credentials is unauthenticated if users exist or the server is reachable from other machines.
 * Thread-safe.
 */
public final class Visitors {
    private static final String BEARER = "Bearer ";

    private final @Nullable Token token;
    private final Sessions sessions;
    private final Authentication authentication;

    /** @param token the server token; null if only local clients can connect */
    public Visitors(@Nullable Token token, Sessions sessions, Authentication authentication) {
        this.token = token;
        this.sessions = sessions;
        this.authentication = authentication;
    }

    /**
     * Authenticates a request; rejects an unknown token.
     *
     * @param from the client's address
     */
    public Visitor of(HttpServerRequest request, HostAddress from) {
        String authorization = request.getHeader("Authorization");
        if (authorization != null && authorization.startsWith(BEARER)) {
            Principal who = program(from, authorization);
            return new Visitor(() -> authentication.authorizer().current(who), who.name());
        }
        Sessions.Session session = sessions.find(request);
        if (session == null) {
            return new Visitor(this::anonymous, "");
        }
        return session.isUser()
                ? user(session.name())
                : new Visitor(() -> token == null ? anonymous() : Principal.OWNER, session.name());
    }

    private Visitor user(String name) {
        Principal login = authentication.isRequired() ? authentication.again(name) : anonymous();
        return new Visitor(() -> authentication.authorizer().current(login), name);
    }

    /**
     * Authenticates by the Authorization header alone, ignoring cookies.
     *
     * @param authorization the header's value; null if absent
     * @throws RefusedException if the token is unknown
     */
    public Principal program(HostAddress from, @Nullable String authorization) {
        if (authorization == null || !authorization.startsWith(BEARER)) {
            return anonymous();
        }
        String shown = authorization.substring(BEARER.length()).strip();
        if (token != null && token.is(shown)) {
            return Principal.OWNER;
        }
        return authentication.isRequired() ? authentication.byToken(from, shown) : anonymous();
    }

    private Principal anonymous() {
        return token == null ? authentication.anonymous() : Principal.STRANGER;
    }

    /** Returns the 401 problem for a request that lacks valid credentials. */
    public Problem unknown() {
        String ofServer = "the content of the file http-token in the server's data directory";
        return Problem.of(
                401,
                "token-missing",
                "Authentication required",
                "Authorization: missing or invalid (expected: 'Bearer TOKEN', with "
                        + (authentication.isRequired()
                                ? "the token of a user" + (token == null ? "" : ", or " + ofServer)
                                : ofServer)
                        + ")");
    }
}
