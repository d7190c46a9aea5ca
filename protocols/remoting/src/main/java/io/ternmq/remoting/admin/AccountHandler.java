package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.TokenView;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the TernMQ-specific request for users, permissions and tokens. The header has an {@code action} and usually
 * a {@code name}; the body has the user's attributes, encoded like message properties. The response lists the affected
 * users or tokens as JSON and contains no secret except a newly created token.
 */
public final class AccountHandler implements RemotingHandler {
    private final AdminExchanges admin;

    public AccountHandler(AdminExchanges admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String action = request.getRequired("action");
        String name = Objects.requireNonNullElse(request.get("name"), "");
        Map<String, String> fields = fields(request.body());
        admin.queryServer(exchange, server -> execute(server.accounts(), action, name, fields));
    }

    private static JsonObjectBody execute(
            AccountAdmin accounts, String action, String name, Map<String, String> fields) {
        return switch (action) {
            case "list" -> users(accounts.list());
            case "get" -> users(List.of(accounts.get(name)));
            case "create" -> users(List.of(accounts.put(name, change(fields), AccountAdmin.Mode.CREATE)));
            case "change" -> users(List.of(accounts.put(name, change(fields), AccountAdmin.Mode.CHANGE)));
            case "put" -> users(List.of(accounts.put(name, change(fields), AccountAdmin.Mode.PUT)));
            case "delete" -> users(List.of(accounts.delete(name)));
            case "grant" -> users(List.of(accounts.grant(name, Grant.parse(field(fields, "grant")))));
            case "revoke" -> {
                Grant.Resource resource = Grant.Resource.parse(field(fields, "on"));
                yield users(List.of(accounts.revoke(name, resource)));
            }
            case "list-tokens" -> tokens(accounts.tokens(name.isEmpty() ? null : name));
            case "create-token" -> {
                AccountAdmin.NewToken created =
                        accounts.createToken(name, fields.getOrDefault("label", ""), time(fields.get("expires")));
                yield tokens(List.of(created.view())).with("token", created.token());
            }
            case "delete-token" -> {
                accounts.deleteToken(name);
                yield tokens(List.of());
            }
            default ->
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "action: " + action + " (expected: list, get, create, change, put, delete, grant, revoke,"
                                + " list-tokens, create-token or delete-token)");
        };
    }

    private static AccountChange change(Map<String, String> fields) {
        String role = fields.get("role");
        String enabled = fields.get("enabled");
        String grants = fields.get("grants");
        return new AccountChange(
                role == null ? null : Role.parse(role),
                enabled == null ? null : Boolean.valueOf(enabled),
                fields.get("password"),
                fields.get("secret"),
                grants == null
                        ? null
                        : Arrays.stream(grants.split(" ", -1))
                                .filter(text -> !text.isEmpty())
                                .map(Grant::parse)
                                .toList());
    }

    private static String field(Map<String, String> fields, String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new RejectedException(ErrorCode.ILLEGAL, name + ": missing (expected: a value)");
        }
        return value;
    }

    private static @Nullable Instant time(@Nullable String millis) {
        return millis == null ? null : Instant.ofEpochMilli(Long.parseLong(millis));
    }

    private static JsonObjectBody users(List<AccountView> users) {
        return JsonObjectBody.of(
                "users",
                users.stream()
                        .map(user -> JsonObjectBody.of("name", user.name())
                                .with("role", user.role().label())
                                .with("enabled", user.enabled())
                                .with("hasPassword", user.hasPassword())
                                .with("hasSecret", user.hasSecret())
                                .with(
                                        "grants",
                                        user.grants().stream()
                                                .map(Grant::toString)
                                                .toList())
                                .with("created", user.createdAt().toEpochMilli()))
                        .toList());
    }

    private static JsonObjectBody tokens(List<TokenView> tokens) {
        return JsonObjectBody.of(
                "tokens",
                tokens.stream()
                        .map(token -> JsonObjectBody.of("id", token.id())
                                .with("user", token.user())
                                .with("label", token.label())
                                .with("created", token.createdAt().toEpochMilli())
                                .with(
                                        "expires",
                                        token.expiresAt() == null
                                                ? null
                                                : token.expiresAt().toEpochMilli()))
                        .toList());
    }

    static Map<String, String> fields(ByteBuf body) {
        byte[] bytes = ByteBufUtil.getBytes(body);
        return MessageProperties.parse(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
