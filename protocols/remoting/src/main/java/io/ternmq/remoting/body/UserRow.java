package io.ternmq.remoting.body;

import io.netty.buffer.ByteBuf;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.Role;
import org.jspecify.annotations.Nullable;

/**
 * A user in RocketMQ's format, which has two types: Super (all permissions) and Normal (limited by ACLs).
 *
 * @param password the secret that signs the user's requests; never returned
 * @param type null to leave it unchanged
 * @param status null to leave it unchanged
 */
public record UserRow(
        @Nullable String password,
        @Nullable String type,
        @Nullable String status) {
    private static final String SUPER = "Super";
    private static final String ENABLED = "enable";

    public static UserRow parse(ByteBuf body) {
        @Nullable String[] found = new @Nullable String[3];
        JsonStreams.readObject(body, (name, value) -> {
            if (value.getText().isEmpty()) {
                return; // The tools send unset options as empty strings.
            }
            switch (name) {
                case "password" -> found[0] = value.getText();
                case "userType" -> found[1] = value.getText();
                case "userStatus" -> found[2] = value.getText();
                default -> {}
            }
        });
        return new UserRow(found[0], found[1], found[2]);
    }

    public AccountChange change() {
        return new AccountChange(
                type == null ? null : type.equalsIgnoreCase(SUPER) ? Role.ADMIN : Role.APPLICATION,
                status == null ? null : status.equalsIgnoreCase(ENABLED),
                null,
                password,
                null);
    }

    public static JsonBody of(AccountView user) {
        return JsonObjectBody.of("username", user.name())
                .with("userStatus", user.enabled() ? ENABLED : "disable")
                .with("userType", user.role() == Role.ADMIN ? SUPER : "Normal");
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "UserRow[type=" + type + ", status=" + status + "]";
    }
}
