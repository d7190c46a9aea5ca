package io.ternmq.broker.admin;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A client in a group.
 *
 * @param address its remote host and port
 * @param language the language of its client library
 * @param version its protocol-specific version number
 * @param since when it joined its first group; null if it has just left
 */
public record MemberView(
        String group,
        Role role,
        String clientId,
        String address,
        String language,
        int version,
        @Nullable Instant since) {
    public enum Role {
        CONSUMER,
        PRODUCER
    }
}
