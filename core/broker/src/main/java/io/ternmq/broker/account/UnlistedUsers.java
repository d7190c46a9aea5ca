package io.ternmq.broker.account;

import io.ternmq.admin.Role;
import io.ternmq.protocol.access.AccessRules;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateValue;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Gives the grants for every user to a valid certificate whose name has no stored user. Kafka stores nothing about
 * such a client either, so its access lists do not name it. Thread-safe.
 */
final class UnlistedUsers {
    /** No stored user has this time of creation, so it marks the identities. */
    private static final long NEVER_CREATED_MS = -1;

    private static final String IDENTITY_END = "/" + NEVER_CREATED_MS;
    private static final int CACHED_MAX = 10_000;

    private final Supplier<StateTable> state;
    private final Map<String, Cached> cache = new ConcurrentHashMap<>();

    /** @param shared the row that the principal was computed from */
    private record Cached(StateKey<Account> key, StateValue shared, Principal principal) {}

    UnlistedUsers(Supplier<StateTable> state) {
        this.state = state;
    }

    static boolean isUnlisted(String identity) {
        return identity.endsWith(IDENTITY_END);
    }

    /** Returns {@link Principal#UNAUTHENTICATED} if the name is a stored user's, or nothing is granted to everyone. */
    Principal find(String name) {
        StateValue shared = state.get().value(AccountRecords.EVERYONE.id());
        if (shared == null) {
            return Principal.UNAUTHENTICATED;
        }
        Cached user = cache.get(name);
        if (user == null || !user.shared.equals(shared)) {
            user = new Cached(
                    AccountRecords.USERS.key(name),
                    shared,
                    principal(name, shared.decode(AccountRecords.EVERYONE).rules()));
            if (cache.size() >= CACHED_MAX) {
                cache.clear();
            }
            cache.put(name, user);
        }
        return state.get().contains(user.key) ? Principal.UNAUTHENTICATED : user.principal;
    }

    /** A certificate must not pass for a user of the identity provider, in the audit log or elsewhere. */
    private static Principal principal(String name, AccessRules shared) {
        return shared.grants().isEmpty() || !UserNames.isValid(name) || UserNames.isOfProvider(name)
                ? Principal.UNAUTHENTICATED
                : new Principal(name, NEVER_CREATED_MS, Role.APPLICATION, AccessRules.NONE, shared);
    }
}
