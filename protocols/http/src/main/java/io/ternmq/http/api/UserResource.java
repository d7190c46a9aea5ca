package io.ternmq.http.api;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Right;
import io.ternmq.admin.Role;
import io.ternmq.admin.TokenView;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.http.call.TimeText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** REST resource for users, grants and API tokens. */
public final class UserResource {
    private static final String USERS = HttpCall.BASE + "/users";
    private static final String USER = USERS + "/{user}";
    private static final String GRANTS = USER + "/grants";
    private static final String TOKENS = HttpCall.BASE + "/tokens";
    private static final Parameter<Grant.Kind> KIND = Parameter.oneOf(
                    "kind", Grant.Kind.class, "Whether the rights are on topics, groups or an MQTT topic filter.")
            .required();
    private static final Parameter<String> PATTERN = Parameter.text(
                    "pattern", "The name or prefix pattern, exactly as it was granted.")
            .required();
    private static final String KINDS = "topic, group or mqtt";
    private static final String PATTERNS = "a name, a prefix followed by *, or an MQTT topic filter";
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
                        Problem.require("kind", kind, KINDS),
                        Problem.require("pattern", pattern, PATTERNS),
                        Set.copyOf(Problem.require("rights", rights, "a list of send, receive or manage")));
            } catch (IllegalArgumentException invalid) {
                throw AdminException.invalid(String.valueOf(invalid.getMessage()));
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
                        .requires(RequiredRole.ADMIN)
                        .responds(
                                ResponseSchema.list(AccountView.class),
                                httpCall -> httpCall.respondList(
                                        admin -> admin.accounts().list())),
                Operation.get(USER, "Shows a user; every user may view their own account.")
                        .requires(RequiredRole.LOGIN)
                        .responds(
                                ResponseSchema.of(AccountView.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.accounts().get(httpCall.path("user")))),
                Operation.put(
                                USER,
                                "Creates or updates a user. The first user must be an administrator; creating it makes "
                                        + "authentication required on all protocols.")
                        .accepts(UserBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(ResponseSchema.of(AccountView.class), UserResource::put),
                Operation.delete(
                                USER, "Deletes a user and the user's tokens. The last administrator cannot be deleted.")
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(
                                ResponseSchema.of(AccountView.class),
                                httpCall -> httpCall.respond(
                                        admin -> admin.accounts().delete(httpCall.path("user")))),
                Operation.put(GRANTS, "Grants rights to a user, replacing any earlier grant on the same name.")
                        .accepts(GrantBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(ResponseSchema.of(AccountView.class), httpCall -> {
                            Grant grant = httpCall.body(GrantBody.class).grant();
                            httpCall.respond(admin -> admin.accounts().grant(httpCall.path("user"), grant));
                        }),
                Operation.delete(GRANTS, "Revokes a user's grant on a name.")
                        .with(KIND, PATTERN)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(ResponseSchema.of(AccountView.class), httpCall -> {
                            Grant.Kind kind = httpCall.require(KIND);
                            String pattern = httpCall.require(PATTERN);
                            httpCall.respond(admin ->
                                    admin.accounts().revoke(httpCall.path("user"), new Grant.Resource(kind, pattern)));
                        }),
                Operation.get(TOKENS, "Lists API tokens, oldest first, without their secret values.")
                        .with(OF_USER)
                        .requires(RequiredRole.ADMIN)
                        .responds(ResponseSchema.list(TokenView.class), httpCall -> {
                            String user = httpCall.get(OF_USER);
                            httpCall.respondList(admin -> admin.accounts().tokens(user));
                        }),
                Operation.post(
                                TOKENS,
                                "Creates an API token for a user, to be sent as 'Authorization: Bearer TOKEN'. It is "
                                        + "shown only once.")
                        .accepts(TokenBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(ResponseSchema.of(NewToken.class), UserResource::createToken),
                Operation.delete(
                                TOKENS + "/{token}",
                                "Deletes a token by its id; requests that use it are rejected immediately.")
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(
                                ResponseSchema.NOTHING,
                                httpCall -> httpCall.respondNoContent(
                                        admin -> admin.accounts().deleteToken(httpCall.path("token")))));
    }

    private static void put(HttpCall httpCall) {
        AccountChange change = httpCall.body(UserBody.class).change();
        httpCall.respond(admin -> {
            httpCall.checkCreateOnly(() -> admin.accounts().get(httpCall.path("user")));
            return admin.accounts().put(httpCall.path("user"), change, AccountAdmin.Mode.PUT);
        });
    }

    private static void createToken(HttpCall httpCall) {
        TokenBody body = httpCall.body(TokenBody.class);
        String user = Problem.require("user", body.user, "the name of a user");
        String label = Objects.requireNonNullElse(body.label, "");
        Duration lifetime = body.expiresIn == null ? null : TimeText.duration(body.expiresIn);
        if (body.expiresIn != null && lifetime == null) {
            throw new ProblemException(Problem.invalidValue("expiresIn", body.expiresIn, "a duration such as 90d"));
        }
        Instant end = lifetime == null
                ? null
                : Instant.ofEpochMilli(httpCall.timeMs()).plus(lifetime);
        httpCall.execute(
                admin -> {
                    AccountAdmin.NewToken created = admin.accounts().createToken(user, label, end);
                    return new NewToken(
                            created.token(),
                            created.view().id(),
                            created.view().user(),
                            created.view().expiresAt());
                },
                created -> httpCall.json(201, created));
    }
}
