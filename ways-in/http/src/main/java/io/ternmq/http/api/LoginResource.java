package io.ternmq.http.api;

import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.account.Role;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import io.ternmq.http.guard.Sessions;
import io.ternmq.http.guard.Token;
import io.ternmq.http.guard.Visitors;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** REST resource for console login: exchanges a user's password or the server token for a session. */
public final class LoginResource {
    private static final String PATH = Call.BASE + "/login";
    private static final int NAME_CHARS_MAX = 100;

    private final Sessions sessions;
    private final Visitors visitors;
    private final @Nullable Token token;
    private final Authentication authentication;

    /** @param token the server token; null if only local clients can connect */
    public LoginResource(Sessions sessions, Visitors visitors, @Nullable Token token, Authentication authentication) {
        this.sessions = sessions;
        this.visitors = visitors;
        this.token = token;
        this.authentication = authentication;
    }

    /**
     * The caller's login state.
     *
     * @param mayAsk whether the caller is authenticated or needs no authentication; if false, login is required
     * @param hasUsers whether login with a user name is available
     * @param needsToken whether login with the server token is available
     * @param name the user name or self-declared name; null if there is none
     * @param role the caller's global role; null if login is required
     */
    public record Session(
            boolean mayAsk,
            boolean hasUsers,
            boolean needsToken,
            @Nullable String name,
            @Nullable Role role) {}

    /**
     * Login credentials: a user and password, or the server token.
     *
     * @param token the content of the file http-token in the data directory
     * @param name the name recorded in the audit log for a token login
     */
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
                        .needs(Needed.NOTHING)
                        .answers(Shape.of(Session.class), this::show),
                Operation.post(
                                PATH,
                                "Starts a 30-day session with a user's password or the server token, and sets a cookie.")
                        .takes(LoginBody.class)
                        .needs(Needed.NOTHING)
                        .answers(Shape.of(Session.class), this::begin),
                Operation.delete(PATH, "Ends the session of a browser.")
                        .needs(Needed.NOTHING)
                        .answers(Shape.NOTHING, call -> {
                            sessions.end(call);
                            call.done();
                        }));
    }

    private void show(Call call) {
        Principal who = call.client().principal();
        call.json(session(who, call.who()));
    }

    private Session session(Principal who, String name) {
        return new Session(
                who.isKnown(),
                authentication.isRequired(),
                token != null,
                name.isEmpty() ? null : name,
                who.isKnown() ? who.role() : null);
    }

    private void begin(Call call) {
        LoginBody login = call.body(LoginBody.class);
        if (login.user != null && authentication.isRequired()) {
            String password = Objects.requireNonNullElse(login.password, "");
            call.ask( // hashing a password takes about 100 ms
                    desk -> authentication.login(call.client().address(), login.user, password), who -> {
                        sessions.begin(new Sessions.Session(true, who.name()), call);
                        call.json(session(who, who.name()));
                    });
            return;
        }
        boolean hasShown = token == null
                ? !authentication.isRequired()
                : token.is(Objects.requireNonNullElse(login.token, "").strip());
        if (!hasShown) {
            throw new ProblemException(
                    login.token == null
                            ? visitors.unknown()
                            : Problem.of(
                                    401,
                                    "token-wrong",
                                    "Invalid token",
                                    "token: incorrect (expected: the content of the file http-token in the server's data " + "directory)"));
        }
        String name = Objects.requireNonNullElse(login.name, "").strip();
        if (name.length() > NAME_CHARS_MAX) {
            throw new ProblemException(Problem.wrongValue(
                    "name", name.length() + " characters", "at most " + NAME_CHARS_MAX + " characters"));
        }
        sessions.begin(new Sessions.Session(false, name), call);
        call.json(session(Principal.OWNER, name));
    }
}
