package io.ternmq.http.api;

import io.ternmq.broker.account.AccountChange;
import io.ternmq.broker.account.Grant;
import io.ternmq.broker.account.Right;
import io.ternmq.broker.account.Role;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.manage.AccountView;
import io.ternmq.broker.manage.Accounts;
import io.ternmq.broker.manage.TokenView;
import io.ternmq.broker.manage.Topics;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Needed;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST resource for users, grants and API tokens. The broker writes the audit entries for these changes itself. */
public final class UserResource {
    private static final String USERS = Call.BASE + "/users";
    private static final String USER = USERS + "/{user}";
    private static final String GRANTS = USER + "/grants";
    private static final String TOKENS = Call.BASE + "/tokens";
    private static final Parameter<Grant.Kind> KIND = Parameter.oneOf(
                    "kind", Grant.Kind.class, "Whether the rights are on topics or groups.")
            .required();
    private static final Parameter<String> PATTERN = Parameter.text(
                    "pattern", "The name or prefix pattern, exactly as it was granted.")
            .required();
    private static final String KINDS = "topic or group";
    private static final String PATTERNS = "a name, or a prefix followed by *";
    private static final Parameter<String> OF_USER = Parameter.text("user", "Tokens of this user only.");

    private UserResource() {}

    /**
     * Rights on topics or groups.
     *
     * @param pattern a name, a prefix followed by *, or * for all
     */
    public record GrantBody(
            Grant.@Nullable Kind kind,
            @Nullable String pattern,
            @Nullable List<Right> rights) {
        Grant grant() {
            try {
                return new Grant(
                        Problem.needed("kind", kind, KINDS),
                        Problem.needed("pattern", pattern, PATTERNS),
                        Set.copyOf(Problem.needed("rights", rights, "a list of send, receive or manage")));
            } catch (IllegalArgumentException invalid) {
                throw new RefusedException(Refusal.ILLEGAL, String.valueOf(invalid.getMessage()));
            }
        }
    }

    /**
     * A request to create or update a user; omitted properties stay unchanged.
     *
     * @param password for interactive login; empty removes it
     * @param secret the signing key of applications, also accepted as a password; empty removes it
     * @param grants rights in addition to the role; replaces all existing grants
     */
    public record UserBody(
            @Nullable Role role,
            @Nullable Boolean enabled,
            @Nullable String password,
            @Nullable String secret,
            @Nullable List<GrantBody> grants) {
        AccountChange change() {
            return new AccountChange(
                    role,
                    enabled,
                    password,
                    secret,
                    grants == null
                            ? null
                            : grants.stream().map(GrantBody::grant).toList());
        }

        /** Omits secrets. */
        @Override
        public String toString() {
            return "role " + role + ", grants " + grants;
        }
    }

    /**
     * A request to create an API token.
     *
     * @param expiresIn the lifetime, such as 90d; unlimited by default
     */
    public record TokenBody(
            @Nullable String user,
            @Nullable String label,
            @Nullable String expiresIn) {}

    /**
     * A newly created API token.
     *
     * @param token the secret value, returned only once
     * @param expiresAt null if the token never expires
     */
    public record NewToken(
            String token, String id, String user, @Nullable Instant expiresAt) {
        /** Omits secrets. */
        @Override
        public String toString() {
            return "token " + id + " of " + user;
        }
    }

    public static List<Operation> operations() {
        return List.of(
                Operation.get(USERS, "Lists users with their rights, without secrets.")
                        .needs(Needed.ADMIN)
                        .answers(
                                Shape.list(AccountView.class),
                                call -> call.answerList(desk -> desk.accounts().list())),
                Operation.get(USER, "Shows a user; every user may view their own account.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(AccountView.class),
                                call -> call.answer(desk -> desk.accounts().get(call.path("user")))),
                Operation.put(
                                USER,
                                "Creates or updates a user. The first user must be an administrator; creating it makes " + "authentication required on all protocols.")
                        .takes(UserBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), UserResource::put),
                Operation.delete(USER, "Deletes a user and the user's tokens. The last administrator cannot be deleted.")
                        .needs(Needed.ADMIN)
                        .answers(
                                Shape.of(AccountView.class),
                                call -> call.answer(desk -> desk.accounts().delete(call.path("user")))),
                Operation.put(GRANTS, "Grants rights to a user, replacing any earlier grant on the same name.")
                        .takes(GrantBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), call -> {
                            Grant grant = call.body(GrantBody.class).grant();
                            call.answer(desk -> desk.accounts().grant(call.path("user"), grant));
                        }),
                Operation.delete(GRANTS, "Revokes a user's grant on a name.")
                        .with(KIND, PATTERN)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), call -> {
                            Grant.Kind kind = call.require(KIND);
                            String pattern = call.require(PATTERN);
                            call.answer(desk -> desk.accounts().revoke(call.path("user"), kind, pattern));
                        }),
                Operation.get(TOKENS, "Lists API tokens, oldest first, without their secret values.")
                        .with(OF_USER)
                        .needs(Needed.ADMIN)
                        .answers(Shape.list(TokenView.class), call -> {
                            String user = call.get(OF_USER);
                            call.answerList(desk -> desk.accounts().tokens(user));
                        }),
                Operation.post(
                                TOKENS,
                                "Creates an API token for a user, to be sent as 'Authorization: Bearer TOKEN'. It is " + "shown only once.")
                        .takes(TokenBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(NewToken.class), UserResource::makeToken),
                Operation.delete(TOKENS + "/{token}", "Deletes a token by its id; requests that use it are rejected immediately.")
                        .needs(Needed.ADMIN)
                        .answers(
                                Shape.NOTHING,
                                call -> call.ask(
                                        desk -> {
                                            desk.accounts().deleteToken(call.path("token"));
                                            return true;
                                        },
                                        deleted -> call.done())));
    }

    private static void put(Call call) {
        AccountChange change = call.body(UserBody.class).change();
        call.answer(desk -> desk.accounts().put(call.path("user"), change, Topics.Mode.PUT));
    }

    private static void makeToken(Call call) {
        TokenBody body = call.body(TokenBody.class);
        String user = Problem.needed("user", body.user, "the name of a user");
        String label = Objects.requireNonNullElse(body.label, "");
        Duration life = body.expiresIn == null ? null : TimeText.duration(body.expiresIn);
        if (body.expiresIn != null && life == null) {
            throw new ProblemException(Problem.wrongValue("expiresIn", body.expiresIn, "a duration such as 90d"));
        }
        Instant end = life == null ? null : Instant.ofEpochMilli(call.timeMs()).plus(life);
        call.ask(
                desk -> {
                    Accounts.NewToken made = desk.accounts().createToken(user, label, end);
                    return new NewToken(
                            made.token(),
                            made.view().id(),
                            made.view().user(),
                            made.view().expiresAt());
                },
                made -> call.json(201, made));
    }
}
