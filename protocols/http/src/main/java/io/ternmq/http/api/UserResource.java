package io.ternmq.http.api;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Quota;
import io.ternmq.admin.QuotaView;
import io.ternmq.admin.Role;
import io.ternmq.admin.TokenView;
import io.ternmq.admin.definition.GrantBody;
import io.ternmq.admin.text.DurationText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** REST resource for users, grants, quotas and API tokens. */
public final class UserResource {
    private static final String USERS = HttpCall.BASE + "/users";
    private static final String USER = USERS + "/{user}";
    private static final String GRANTS = USER + "/grants";
    private static final String QUOTAS = HttpCall.BASE + "/quotas";
    private static final String TOKENS = HttpCall.BASE + "/tokens";
    private static final Parameter<Grant.Kind> KIND = Parameter.oneOf(
                    "kind",
                    Grant.Kind.class,
                    "Whether the rights are on topics, groups, an MQTT topic filter or transactional ids.")
            .required();
    private static final Parameter<String> PATTERN = Parameter.text(
                    "pattern", "The name or prefix pattern, exactly as it was granted.")
            .required();
    private static final Parameter<String> OF_USER = Parameter.filter("user", "Tokens of this user only.");

    private UserResource() {}

    /** A request to create or update a user; omitted properties stay unchanged. */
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

    public record RotationBody(
            @Nullable String secret, @Nullable String overlap) {
        /** Omits secrets. */
        @Override
        public String toString() {
            return "overlap " + overlap;
        }
    }

    public record PasswordBody(
            @Nullable String currentPassword, @Nullable String password) {
        /** Omits secrets. */
        @Override
        public String toString() {
            return "a password change";
        }
    }

    public record TokenBody(
            @Nullable String user,
            @Nullable String label,
            @Nullable String expiresIn) {}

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
                        .returnsList(
                                AccountView.class,
                                (call, admin) -> admin.accounts().list()),
                Operation.get(USER, "Shows a user; every user may view their own account.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                AccountView.class,
                                (call, admin) -> admin.accounts().get(call.path("user"))),
                Operation.put(
                                USER,
                                "Creates or updates a user. The first user must be an administrator; creating it makes "
                                        + "authentication required on all protocols.")
                        .accepts(UserBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(AccountView.class, UserResource::put),
                Operation.delete(
                                USER, "Deletes a user and the user's tokens. The last administrator cannot be deleted.")
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .returns(
                                AccountView.class,
                                (call, admin) -> admin.accounts().delete(call.path("user"))),
                Operation.put(USER + "/secret", "Replaces a user's secret, and keeps the old one valid for a time.")
                        .accepts(RotationBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(AccountView.class, UserResource::rotate),
                Operation.put(GRANTS, "Grants rights to a user, replacing any earlier grant on the same name.")
                        .accepts(GrantBody.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(AccountView.class, call -> {
                            Grant grant = call.body(GrantBody.class).grant();
                            call.respond(admin -> admin.accounts().grant(call.path("user"), grant));
                        }),
                Operation.delete(GRANTS, "Revokes a user's grant on a name.")
                        .with(KIND, PATTERN)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(AccountView.class, call -> {
                            Grant.Kind kind = call.require(KIND);
                            String pattern = call.require(PATTERN);
                            call.respond(admin ->
                                    admin.accounts().revoke(call.path("user"), new Grant.Resource(kind, pattern)));
                        }),
                Operation.get(
                                QUOTAS,
                                "Lists the default quota, as the user *, and the users that a quota applies to, with "
                                        + "their use. Only an administrator sees other users.")
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                QuotaView.class,
                                (call, admin) -> admin.accounts().quotas()),
                Operation.put(QUOTAS + "/default", "Replaces the quota of the users who have no limits of their own.")
                        .accepts(Quota.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(QuotaView.class, call -> putQuota(call, Quota.DEFAULT_USER)),
                Operation.get(USER + "/quota", "Shows a user's quota and use; every user may view their own.")
                        .requires(RequiredRole.LOGIN)
                        .returns(
                                QuotaView.class,
                                (call, admin) -> admin.accounts().quota(call.path("user"))),
                Operation.put(
                                USER + "/quota",
                                "Replaces a user's quota. For a limit that is left out, the default applies.")
                        .accepts(Quota.class)
                        .requires(RequiredRole.ADMIN)
                        .audited()
                        .responds(QuotaView.class, call -> putQuota(call, call.path("user"))),
                Operation.put(
                                HttpCall.BASE + "/login/password",
                                "Changes the caller's own password, and ends its sessions.")
                        .accepts(PasswordBody.class)
                        .requires(RequiredRole.LOGIN)
                        .audited()
                        .responds(ResponseSchema.NOTHING, UserResource::changePassword),
                Operation.get(TOKENS, "Lists API tokens, oldest first, without their secret values.")
                        .with(OF_USER)
                        .requires(RequiredRole.LOGIN)
                        .returnsList(
                                TokenView.class,
                                (call, admin) -> admin.accounts().tokens(call.get(OF_USER))),
                Operation.post(
                                TOKENS,
                                "Creates an API token for a user, to be sent as 'Authorization: Bearer TOKEN'. It is "
                                        + "shown only once.")
                        .accepts(TokenBody.class)
                        .requires(RequiredRole.LOGIN)
                        .audited()
                        .responds(NewToken.class, UserResource::createToken),
                Operation.delete(
                                TOKENS + "/{token}",
                                "Deletes a token by its id; requests that use it are rejected immediately.")
                        .requires(RequiredRole.LOGIN)
                        .audited()
                        .returnsNothing((call, admin) -> admin.accounts().deleteToken(call.path("token"))));
    }

    private static void put(HttpCall call) {
        AccountChange change = call.body(UserBody.class).change();
        call.respond(admin -> {
            call.checkPrecondition(() -> admin.accounts().get(call.path("user")));
            return admin.accounts().put(call.path("user"), change, AccountAdmin.Mode.PUT);
        });
    }

    private static void putQuota(HttpCall call, String user) {
        Quota limits = call.body(Quota.class);
        List<Quota.Kind> others = Stream.of(Quota.Kind.values())
                .filter(kind -> limits.get(kind) == null)
                .toList();
        call.respond(admin -> admin.accounts().changeQuota(user, limits, others, false));
    }

    private static void rotate(HttpCall call) {
        RotationBody body = call.body(RotationBody.class);
        String secret = Problem.require("secret", body.secret, "the new secret");
        String expected = "a duration such as 24h";
        long seconds = DurationText.require("overlap", Problem.require("overlap", body.overlap, expected), expected)
                .toSeconds();
        call.respond(admin -> admin.accounts().rotateSecret(call.path("user"), seconds, secret));
    }

    private static void changePassword(HttpCall call) {
        PasswordBody body = call.body(PasswordBody.class);
        String current = Problem.require("currentPassword", body.currentPassword, "the current password");
        String password = Problem.require("password", body.password, "the new password");
        call.respondNoContent(admin -> admin.accounts().changePassword(current, password));
    }

    private static void createToken(HttpCall call) {
        TokenBody body = call.body(TokenBody.class);
        String user = Problem.require("user", body.user, "the name of a user");
        String label = Objects.requireNonNullElse(body.label, "");
        Instant end = body.expiresIn == null
                ? null
                : Instant.ofEpochMilli(call.timeMs())
                        .plus(DurationText.require("expiresIn", body.expiresIn, "a duration such as 90d"));
        call.execute(admin -> admin.accounts().createToken(user, label, end), created -> {
            TokenView view = created.view();
            call.json(201, new NewToken(created.token(), view.id(), view.user(), view.expiresAt()));
        });
    }
}
