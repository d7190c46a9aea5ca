package io.ternmq.admin;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A partial update of a user. A null component keeps the current or default value.
 *
 * @param role the global role; defaults to {@link Role#APPLICATION}
 * @param enabled false blocks all access
 * @param password the login password; empty removes it
 * @param secret the signing secret of applications, also accepted as a password; empty removes it
 * @param grants replaces the permissions granted in addition to the role
 */
public record AccountChange(
        @Nullable Role role,
        @Nullable Boolean enabled,
        @Nullable String password,
        @Nullable String secret,
        @Nullable List<Grant> grants) {
    /** Describes the change without revealing credentials. */
    @Override
    public String toString() {
        return Stream.of(
                        role == null ? "" : "role " + role.label(),
                        enabled == null ? "" : enabled ? "enabled" : "disabled",
                        password == null ? "" : password.isEmpty() ? "no password" : "a password",
                        secret == null ? "" : secret.isEmpty() ? "no secret" : "a secret",
                        grants == null ? "" : "grants " + grants)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining(", "));
    }
}
