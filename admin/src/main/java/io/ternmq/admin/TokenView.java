package io.ternmq.admin;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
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
        @Nullable Instant expiresAt) implements Audited.Result {
    /** The id of the setup token, which is in the file {@code http-token}. It stands for those of all nodes. */
    public static final String SETUP_ID = "setup";

    /** Names the setup token in lists and in the audit log. No user can have this name. */
    public static final String SETUP_USER = "(setup token)";

    @Override
    public Map<String, String> auditDetails() {
        return new TreeMap<>(Map.of("user", user, "label", label));
    }
}
