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

/** Users, what they may do, and the tokens of their programs. The broker notes by itself what changes. */
public final class UserResource {
    private static final String USERS = Call.BASE + "/users";
    private static final String USER = USERS + "/{user}";
    private static final String GRANTS = USER + "/grants";
    private static final String TOKENS = Call.BASE + "/tokens";
    private static final Parameter<Grant.Kind> KIND = Parameter.oneOf(
                    "kind", Grant.Kind.class, "Whether the rights are on topics or groups.")
            .required();
    private static final Parameter<String> PATTERN = Parameter.text(
                    "pattern", "The name, or how names begin, exactly as it was granted.")
            .required();
    private static final String KINDS = "topic or group";
    private static final String PATTERNS = "a name, or the beginning of names with * behind it";
    private static final Parameter<String> OF_USER = Parameter.text("user", "Tokens of this user only.");

    private UserResource() {}

    /**
     * Rights on topics or groups.
     *
     * @param kind on which of the two
     * @param pattern a name; with a star at its end, all that begin so; a star alone, all
     * @param rights send, receive or manage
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
     * What a user shall be; what is left out stays as it is.
     *
     * @param role application, reader, operator or admin
     * @param enabled whether he may do anything at all
     * @param password by which a person logs in; empty takes it away
     * @param secret with which applications sign, and which is a password as well; empty takes it away
     * @param grants what he may do besides his role, instead of what was granted before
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

        /** Without what is secret. */
        @Override
        public String toString() {
            return "role " + role + ", grants " + grants;
        }
    }

    /**
     * A token that is to be made.
     *
     * @param user whom it stands for
     * @param label what it is for
     * @param expiresIn after how long it ends, such as 90d; never when it is not given
     */
    public record TokenBody(
            @Nullable String user,
            @Nullable String label,
            @Nullable String expiresIn) {}

    /**
     * A token that was made.
     *
     * @param token what programs send; it is told this once
     * @param id by which it can be deleted
     * @param user whom it stands for
     * @param expiresAt when it ends; null for never
     */
    public record NewToken(
            String token, String id, String user, @Nullable Instant expiresAt) {
        /** Without what is secret. */
        @Override
        public String toString() {
            return "token " + id + " of " + user;
        }
    }

    /** @return what callers can do */
    public static List<Operation> operations() {
        return List.of(
                Operation.get(USERS, "Lists users with their rights, without what is secret.")
                        .needs(Needed.ADMIN)
                        .answers(
                                Shape.list(AccountView.class),
                                call -> call.answerList(desk -> desk.accounts().list())),
                Operation.get(USER, "Shows a user; everybody may look at himself.")
                        .needs(Needed.LOGIN)
                        .answers(
                                Shape.of(AccountView.class),
                                call -> call.answer(desk -> desk.accounts().get(call.path("user")))),
                Operation.put(
                                USER,
                                "Makes or changes a user. With the first one, who has to be an administrator, all ways"
                                        + " in are closed to those who do not say who they are.")
                        .takes(UserBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), UserResource::put),
                Operation.delete(USER, "Deletes a user and the tokens of that user; one administrator always stays.")
                        .needs(Needed.ADMIN)
                        .answers(
                                Shape.of(AccountView.class),
                                call -> call.answer(desk -> desk.accounts().delete(call.path("user")))),
                Operation.put(GRANTS, "Gives a user rights, instead of earlier ones on the same name.")
                        .takes(GrantBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), call -> {
                            Grant grant = call.body(GrantBody.class).grant();
                            call.answer(desk -> desk.accounts().grant(call.path("user"), grant));
                        }),
                Operation.delete(GRANTS, "Takes the rights away that a user was given on a name.")
                        .with(KIND, PATTERN)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(AccountView.class), call -> {
                            Grant.Kind kind = call.require(KIND);
                            String pattern = call.require(PATTERN);
                            call.answer(desk -> desk.accounts().revoke(call.path("user"), kind, pattern));
                        }),
                Operation.get(TOKENS, "Lists the tokens of programs, the oldest first, without what they send.")
                        .with(OF_USER)
                        .needs(Needed.ADMIN)
                        .answers(Shape.list(TokenView.class), call -> {
                            String user = call.get(OF_USER);
                            call.answerList(desk -> desk.accounts().tokens(user));
                        }),
                Operation.post(
                                TOKENS,
                                "Makes a token that stands for a user: programs send it as 'Authorization: Bearer"
                                        + " TOKEN'. It is shown this once.")
                        .takes(TokenBody.class)
                        .needs(Needed.ADMIN)
                        .answers(Shape.of(NewToken.class), UserResource::makeToken),
                Operation.delete(TOKENS + "/{token}", "Deletes a token by its id; what sends it is refused at once.")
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
