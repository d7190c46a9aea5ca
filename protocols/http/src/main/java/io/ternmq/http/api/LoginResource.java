package io.ternmq.http.api;

import io.ternmq.admin.Capability;
import io.ternmq.admin.EscapingAdmin;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.http.auth.HttpAuthenticator;
import io.ternmq.http.auth.ServerToken;
import io.ternmq.http.auth.SessionCookies;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.protocol.access.Authenticator;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST resource for console login: exchanges a user's password or the server token for a session. */
public final class LoginResource {
    private static final String PATH = HttpCall.BASE + "/login";
    private static final int NAME_CHARS_MAX = 100;

    private final SessionCookies cookies;
    private final HttpAuthenticator authenticator;
    private final @Nullable ServerToken serverToken;
    private final Authenticator authentication;
    private final List<Capability> capabilities;

    /** @param serverToken the server token; null if only local clients can connect */
    public LoginResource(
            SessionCookies cookies,
            HttpAuthenticator authenticator,
            @Nullable ServerToken serverToken,
            Authenticator authentication,
            Set<Capability> capabilities) {
        this.capabilities = capabilities.stream().sorted().toList();
        this.cookies = cookies;
        this.authenticator = authenticator;
        this.serverToken = serverToken;
        this.authentication = authentication;
    }

    public record Session(
            boolean mayAsk,
            boolean hasUsers,
            boolean needsToken,
            @Nullable String name,
            @Nullable Role role,
            List<Grant> grants,
            List<Capability> capabilities,
            boolean hasPassword,
            IdentityProvider.@Nullable ProviderClient provider) {}

    /** Login credentials: a user and password, or the server token. */
    public record LoginBody(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable String name) {
        /** Omits secrets. */
        @Override
        public String toString() {
            return "login of " + (user == null ? name : user);
        }
    }

    public List<Operation> operations() {
        return List.of(
                Operation.get(PATH, "Returns the browser's current user, and whether login is required.")
                        .requires(RequiredRole.NOTHING)
                        .responds(Session.class, this::show),
                Operation.post(PATH, "Starts a session with a user's password or the server token, and sets a cookie.")
                        .accepts(LoginBody.class)
                        .requires(RequiredRole.NOTHING)
                        .responds(Session.class, this::login),
                Operation.delete(PATH, "Ends the session of a browser.")
                        .requires(RequiredRole.NOTHING)
                        .responds(ResponseSchema.NOTHING, this::signOut));
    }

    private void signOut(HttpCall call) {
        cookies.end(call);
        if (call.client().principal().session() == null) {
            call.noContent();
            return;
        }
        call.respondNoContent(admin -> admin.accounts().endSession());
    }

    private void show(HttpCall call) {
        Principal principal = call.client().principal();
        SessionCookies.Session typed = principal.isSetupToken() ? cookies.find(call.request()) : null;
        call.json(session(principal, typed == null ? call.callerName() : typed.name()));
    }

    private Session session(Principal principal, String name) {
        return new Session(
                principal.isAuthenticated(),
                authentication.isRequired(),
                authenticator.acceptsSetupToken(),
                name.isEmpty() || !principal.isAuthenticated() ? null : name,
                principal.isAuthenticated() ? principal.role() : null,
                principal.grants().stream().map(EscapingAdmin::unescaped).toList(),
                capabilities,
                authentication.hasPassword(principal),
                Optional.ofNullable(authentication.signIn())
                        .map(IdentityProvider.ProviderSignIn::client)
                        .orElse(null));
    }

    private void login(HttpCall call) {
        LoginBody login = call.body(LoginBody.class);
        if (login.user != null && authentication.isRequired()) {
            String password = Objects.requireNonNullElse(login.password, "");
            call.execute(admin -> verify(call, login.user, password), verified -> {
                cookies.begin(verified.session, call);
                call.json(session(verified.user, verified.user.name()));
            });
            return;
        }
        boolean isAuthenticated = serverToken == null
                ? !authentication.isRequired()
                : authenticator.isSetupToken(
                        Objects.requireNonNullElse(login.token, "").strip());
        if (!isAuthenticated) {
            throw new ProblemException(
                    login.token == null || (serverToken != null && !authenticator.acceptsSetupToken())
                            ? authenticator.authenticationRequired()
                            : Problem.of(
                                    401,
                                    "token-wrong",
                                    "Invalid token",
                                    "token: incorrect (expected: the content of the file http-token in the server's data "
                                            + "directory)"));
        }
        String name = Objects.requireNonNullElse(login.name, "").strip();
        if (name.length() > NAME_CHARS_MAX) {
            throw ProblemException.invalid(
                    "name", name.length() + " characters", "at most " + NAME_CHARS_MAX + " characters");
        }
        cookies.begin(cookies.newSession(false, name), call);
        call.json(session(Principal.OWNER, name));
    }

    private record Verified(Principal user, SessionCookies.Session session) {}

    /** Admin threads only, because hashing a password takes about 100 ms. */
    private Verified verify(HttpCall call, String user, String password) {
        if (!call.client().isOpen()) {
            throw new RejectedException(ErrorCode.STOPPED, "the client has disconnected");
        }
        SessionCookies.Session session = cookies.newSession(true, user);
        return new Verified(authentication.login(call.client().address(), user, password), session);
    }
}
