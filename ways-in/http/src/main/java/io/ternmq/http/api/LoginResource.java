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

/** The console's login: a person shows a user's password, or the server's token, and then has a session. */
public final class LoginResource {
    private static final String PATH = Call.BASE + "/login";
    private static final int NAME_CHARS_MAX = 100;

    private final Sessions sessions;
    private final Visitors visitors;
    private final @Nullable Token token;
    private final Authentication authentication;

    /** @param token the server's; null when only this machine can connect */
    public LoginResource(Sessions sessions, Visitors visitors, @Nullable Token token, Authentication authentication) {
        this.sessions = sessions;
        this.visitors = visitors;
        this.token = token;
        this.authentication = authentication;
    }

    /**
     * Whoever asks.
     *
     * @param mayAsk whether it is known who he is, or nobody has to say: else he has to log in
     * @param hasUsers whether he can do so as a user
     * @param needsToken whether he can do so by the server's token
     * @param name of the user, or as he called himself; null when he did not
     * @param role what he may do everywhere; null when he may not ask
     */
    public record Session(
            boolean mayAsk,
            boolean hasUsers,
            boolean needsToken,
            @Nullable String name,
            @Nullable Role role) {}

    /**
     * What a person shows.
     *
     * @param user his name, with the password
     * @param password of that user
     * @param token instead of both: that of the file http-token in the server's data folder
     * @param name under which is noted what is done, where no user does it
     */
    public record LoginBody(
            @Nullable String user,
            @Nullable String password,
            @Nullable String token,
            @Nullable String name) {
        /** Without what is secret. */
        @Override
        public String toString() {
            return "login of " + (user == null ? name : user);
        }
    }

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(
                Operation.get(PATH, "Says who a browser belongs to, and whether somebody has to log in.")
                        .needs(Needed.NOTHING)
                        .answers(Shape.of(Session.class), this::show),
                Operation.post(
                                PATH,
                                "Begins a session of 30 days, by the password of a user or the server's token: sets a"
                                        + " cookie.")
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
            call.ask( // a password takes a tenth of a second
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
                                    "That is not the token",
                                    "token: another one (expected: that of the file http-token in the server's data"
                                            + " folder)"));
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
