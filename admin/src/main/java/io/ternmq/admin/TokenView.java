package io.ternmq.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A token's metadata, without its secret value.
 *
 * @param label the owner's description of its purpose
 * @param expiresAt null for never
 */
public record TokenView(
        String id,
        String user,
        String label,
        Instant createdAt,
        @Nullable Instant expiresAt) {}
