package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user without credentials.
 *
 * @param name unique; RocketMQ clients call it the access key
 * @param grants permissions in addition to the role
 * @param previousSecretUntil when the rotated secret expires; null if no such secret is valid
 * @param hasScram whether the user can log in to Kafka with a SCRAM credential, which needs no password or secret
 * @param aclRights what Kafka's ACLs add to the grants or take from them, such as {@code cluster=describe},
 *     {@code topic:orders=delete} and {@code deny:topic:salaries=read}
 */
public record AccountView(
        String name,
        Role role,
        boolean enabled,
        boolean hasPassword,
        boolean hasSecret,
        List<Grant> grants,
        Instant createdAt,
        @Nullable Instant previousSecretUntil,
        boolean hasScram,
        List<String> aclRights) {
    public AccountView(
            String name,
            Role role,
            boolean enabled,
            boolean hasPassword,
            boolean hasSecret,
            List<Grant> grants,
            Instant createdAt,
            @Nullable Instant previousSecretUntil,
            boolean hasScram) {
        this(name, role, enabled, hasPassword, hasSecret, grants, createdAt, previousSecretUntil, hasScram, List.of());
    }
}
