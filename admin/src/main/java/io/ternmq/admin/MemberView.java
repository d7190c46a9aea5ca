package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client in a group, or a producer without one. The latter has an empty group and language.
 *
 * @param address its remote host and port
 * @param language the language of its client library
 * @param version its protocol-specific version number
 * @param since when it joined its first group; null if it has just left
 * @param addresses the remote address of each of its connections; null if there is only one shard and connection
 * @param kafkaClientId the {@code client.id} of a member of a Kafka group, whose {@code clientId} is its member id
 */
public record MemberView(
        @Name(Name.Of.GROUP) String group,
        Role role,
        String clientId,
        String address,
        String language,
        int version,
        @Nullable Instant since,
        @Nullable List<String> addresses,
        @Nullable String kafkaClientId) {

    /** For a client that is no member of a Kafka group. */
    public MemberView(
            String group,
            Role role,
            String clientId,
            String address,
            String language,
            int version,
            @Nullable Instant since,
            @Nullable List<String> addresses) {
        this(group, role, clientId, address, language, version, since, addresses, null);
    }

    public MemberView merge(MemberView other) {
        return new MemberView(
                group,
                role,
                clientId,
                address,
                language,
                version,
                since,
                Merges.concatNullable(addresses, other.addresses),
                kafkaClientId);
    }

    /** Returns a key that identifies the client across all shards and also serves as its sort key. */
    public String key() {
        return group + ' ' + role + ' ' + clientId;
    }

    public enum Role {
        CONSUMER,
        PRODUCER
    }
}
