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
 * Says who makes a request: by the server's token, which stands for its owner, by the token of a user, or by the cookie of a session.
 * Who says nothing is a stranger where there are users, and on a server that other machines can reach. Thread-safe.
 */
public final class Visitors {
    private static final String BEARER = "Bearer ";

    private final @Nullable Token token;
    private final Sessions sessions;
    private final Authentication authentication;

    /**
     * @param token the server's; null when only this machine can connect
     * @param authentication knows the users
     */
    public Visitors(@Nullable Token token, Sessions sessions, Authentication authentication) {
        this.token = token;
        this.sessions = sessions;
        this.authentication = authentication;
    }

    /** @param from where the request comes from; @return who makes it; refuses the token of nobody */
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
     * The same for a program that has no cookie.
     *
     * @param authorization the header of that name; null for none
     * @throws RefusedException when its token is nobody's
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

    /** @return what a stranger is answered who asks for more than a stranger may */
    public Problem unknown() {
        String ofServer = "that of the file http-token in the server's data folder";
        return Problem.of(
                401,
                "token-missing",
                "Say who you are",
                "Authorization: none that is right (expected: 'Bearer TOKEN', with "
                        + (authentication.isRequired()
                                ? "the token of a user" + (token == null ? "" : ", or " + ofServer)
                                : ofServer)
                        + ")");
    }
}
