package io.ternmq.admin;

import java.time.Instant;
import java.util.List;

/**
 * A user without credentials.
 *
 * @param name unique; RocketMQ clients call it the access key
 * @param grants permissions in addition to the role
 */
public record AccountView(
        String name,
        Role role,
        boolean enabled,
        boolean hasPassword,
        boolean hasSecret,
        List<Grant> grants,
        Instant createdAt) {}
