package io.ternmq.node.account;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.problem.Limits;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.admin.Accounts;
import io.ternmq.protocol.access.AccessMode;
import io.ternmq.protocol.access.IdentityProvider;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.access.SettingStore;
import org.agrona.concurrent.EpochClock;

/** The user accounts of a database-backed message queue. They follow the same rules as a server's. Thread-safe. */
public final class DatabaseAccounts {
    private final SettingStore store;
    private final Authentication authentication;

    public DatabaseAccounts(
            SettingStore store, AccessMode mode, SecretKeys keys, PasswordHashing hashing, EpochClock clock) {
        this.store = store;
        this.authentication = new Authentication(store::committed, clock);
        authentication.configure(mode, keys, hashing);
    }

    public Authentication authentication() {
        return authentication;
    }

    /** Returns the limits on users, tokens and logins. */
    public Limits limits() {
        return authentication.limits();
    }

    /** Also accepts the provider's tokens. */
    public void trust(IdentityProvider provider) {
        authentication.trust(provider);
    }

    public AccountAdmin admin(Principal caller) {
        return new Accounts(store, authentication, caller);
    }
}
