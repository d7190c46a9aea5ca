package io.ternmq.broker.account;

import static java.util.Objects.requireNonNullElse;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.Acl;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Quota;
import io.ternmq.admin.Role;
import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.broker.legacy.AccessTokenText;
import io.ternmq.broker.legacy.AccountText;
import io.ternmq.protocol.access.Issuer;
import io.ternmq.protocol.access.PasswordHashing;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.SecretKeys;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.access.UserNames;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The rules for changing users. Methods that take a {@code SettingStore.Edit} may run on the shard thread, so the slow
 * hashing and encryption are done beforehand, on any thread.
 */
public final class AccountRecords {
    /** By name. */
    public static final StateType<Account> USERS = StateType.of(StateKind.ACCOUNT, Account.class, new AccountText());

    static final StateKey<Account> EVERYONE = USERS.key(UserNames.EVERYONE);

    /** By digest. */
    public static final StateType<AccessToken> TOKENS =
            StateType.of(StateKind.ACCESS_TOKEN, AccessToken.class, new AccessTokenText());

    /** The maximum number of users. */
    public static final int COUNT_MAX = LimitKind.USERS.max();

    private final Limits limits;
    private final SecretKeys keys;
    private final PasswordHashing hashing;
    private final EpochClock clock;
    private final Supplier<@Nullable String> fingerprint;

    /**
     * @param fingerprint supplies the fingerprint of the key that encrypted the secrets in the log, or null if there
     *     is none
     */
    AccountRecords(
            Limits limits,
            SecretKeys keys,
            PasswordHashing hashing,
            EpochClock clock,
            Supplier<@Nullable String> fingerprint) {
        this.limits = limits;
        this.hashing = hashing;
        this.keys = keys;
        this.clock = clock;
        this.fingerprint = fingerprint;
    }

    /** A change whose credentials are already hashed and encrypted. An empty string removes the credential. */
    public static final class Prepared {
        private final String name;
        private final AccountChange change;
        private final @Nullable String passwordHash;
        private final @Nullable String sealedSecret;
        private final @Nullable SecretBox box;

        private Prepared(
                String name,
                AccountChange change,
                @Nullable String passwordHash,
                @Nullable String sealedSecret,
                @Nullable SecretBox box) {
            this.name = name;
            this.change = change;
            this.passwordHash = passwordHash;
            this.sealedSecret = sealedSecret;
            this.box = box;
        }

        /** A repeated request or import sets the secret that the user has already, which must end no connection. */
        private boolean changesSecretOf(Account account) {
            String secret = change.secret();
            String stored = account.sealedSecret();
            if (secret == null || stored == null) {
                return false;
            }
            try {
                return box == null
                        || !Secrets.areEqual(box.open(name, stored), secret.getBytes(StandardCharsets.UTF_8));
            } catch (GeneralSecurityException | IllegalArgumentException otherKey) {
                return true;
            }
        }
    }

    /**
     * Hashes and encrypts the credentials, which may take 100 ms. Throws {@link IllegalArgumentException} for invalid
     * input.
     */
    public Prepared prepare(String name, AccountChange change) {
        UserNames.check(name);
        String password = change.password();
        String secret = change.secret();
        SecretBox box = secret == null || secret.isEmpty() ? null : box();
        if (password != null) {
            keys.createIfShareable(); // it signs the sessions
        }
        return new Prepared(
                name,
                change,
                password == null || password.isEmpty() ? password : hashing.hash(Secrets.checked("password", password)),
                box == null || secret == null ? secret : box.seal(name, Secrets.checked("secret", secret)),
                box);
    }

    /**
     * Encrypts a secret that does not belong to a user. Uses the same key as for user secrets. Creates the key if there
     * is none yet.
     *
     * @param context names what the secret belongs to; must contain a {@code /}, so that it cannot equal a user name
     * @throws RejectedException if this node lacks the key of the users' secrets, or if no user has a secret yet and
     *     another node lacks the key
     */
    public String seal(String context, String secret) {
        return box().seal(context, secret);
    }

    /**
     * Decrypts the result of {@link #seal}. Throws {@link RejectedException} if the key is missing or does not match.
     */
    public String unseal(String context, String sealed) {
        String cause;
        try {
            byte[] key = keys.find();
            if (key.length > 0) {
                return new String(new SecretBox(key).open(context, sealed), StandardCharsets.UTF_8);
            }
            cause = "missing";
        } catch (GeneralSecurityException | IllegalArgumentException otherKey) {
            cause = "a different key";
        } catch (IllegalStateException | UncheckedIOException unreadable) {
            cause = "unreadable";
        }
        throw new RejectedException(
                ErrorCode.NOT_PERMITTED,
                "key file: " + cause
                        + " (expected: the access.key that encrypted the secret; restore it, or set the secret again)");
    }

    /** Returns the names of the credentials that differ. It takes as long as {@link #prepare}, and throws as that. */
    public List<String> changedCredentials(@Nullable Account account, AccountChange change) {
        List<String> changed = new ArrayList<>();
        String hash = account == null ? null : account.passwordHash();
        if (differs("password", change.password(), hash, hashing::matches)) {
            changed.add("password");
        }
        String name = account == null ? "" : account.name();
        String sealed = account == null ? null : account.sealedSecret();
        if (differs("secret", change.secret(), sealed, (secret, stored) -> isSecret(name, secret, stored))) {
            changed.add(isPrevious(account, change.secret()) ? AccountAdmin.PREVIOUS_SECRET : "secret");
        }
        return changed;
    }

    private boolean isPrevious(@Nullable Account account, @Nullable String secret) {
        Account.PreviousSecret previous = account == null ? null : account.previous();
        return account != null
                && previous != null
                && previous.untilMs() > 0 // replaced by a rotation, which an outdated file must not undo
                && secret != null
                && isSecret(account.name(), secret, previous.sealed());
    }

    private static boolean differs(
            String what, @Nullable String given, @Nullable String stored, BiPredicate<String, String> matches) {
        if (given == null || given.isEmpty()) {
            return given != null && stored != null;
        }
        String checked = Secrets.checked(what, given);
        return stored == null || !matches.test(checked, stored);
    }

    private boolean isSecret(String name, String secret, String sealed) {
        try {
            return Secrets.areEqual(box().open(name, sealed), secret.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException | IllegalArgumentException otherKey) {
            return false;
        }
    }

    private SecretBox box() {
        byte[] key = keys.find();
        String known = fingerprint.get();
        if (key.length == 0 && known == null) {
            key = keys.create();
        }
        SecretBox box = key.length == 0 ? null : new SecretBox(key);
        if (box == null || (known != null && !known.equals(box.fingerprint()))) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "key file: " + (box == null ? "missing" : "a different key")
                            + " (expected: the one that the secrets of other users were encrypted with)");
        }
        if (known == null) {
            keys.requireOnAllNodes(); // a node without the key would fail logins and alerts once it leads
        }
        return box;
    }

    /**
     * Creates or updates a user.
     *
     * @param mayCreate whether a new user may be created
     * @param mayUpdate whether an existing user may be updated
     */
    public Account put(SettingStore.Edit edit, Prepared prepared, boolean mayCreate, boolean mayUpdate) {
        Account before = find(edit, prepared.name);
        if (before == null ? !mayCreate : !mayUpdate) {
            throw before == null
                    ? unknown(prepared.name)
                    : new RejectedException(
                            ErrorCode.ILLEGAL, "user: " + prepared.name + " (expected: one that does not exist yet)");
        }
        String old = before == null ? null : before.sealedSecret();
        // Expires at time 0, so that a node whose clock is behind rejects it too.
        return put(
                edit,
                prepared,
                before,
                old != null && prepared.box != null ? new Account.PreviousSecret(old, 0) : null);
    }

    /** Replaces a user's secret, and keeps the old one valid for the overlap. A repeat can only shorten the overlap. */
    public Account rotate(SettingStore.Edit edit, Prepared prepared, Duration overlap) {
        Account before = requireExisting(edit, prepared.name);
        String old = before.sealedSecret();
        if (old == null) {
            throw new RejectedException(ErrorCode.ILLEGAL, "user: " + prepared.name + " (expected: one with a secret)");
        }
        Account.PreviousSecret previous = before.previousAt(clock.time());
        if (previous != null && prepared.changesSecretOf(before)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "user: " + prepared.name + ", whose previous secret is valid until "
                            + Instant.ofEpochMilli(previous.untilMs())
                            + " (expected: no rotation in progress; 'tern user set' replaces both secrets at once)");
        }
        long untilMs = clock.time() + overlap.toMillis();
        if (previous != null && untilMs < previous.untilMs()) {
            return store(edit, before.withPrevious(new Account.PreviousSecret(previous.sealed(), untilMs)));
        }
        return put(edit, prepared, before, new Account.PreviousSecret(old, untilMs));
    }

    /** @param replaced what remains of the old secret if the secret changes */
    private Account put(
            SettingStore.Edit edit,
            Prepared prepared,
            @Nullable Account before,
            Account.@Nullable PreviousSecret replaced) {
        AccountChange change = prepared.change;
        boolean changesSecret = before != null && prepared.changesSecretOf(before);
        String sealed = before == null ? null : before.sealedSecret();
        if (sealed == null || changesSecret) { // a new ciphertext of the same secret would end the user's sessions
            sealed = changed(prepared.sealedSecret, sealed);
        }
        Account updated = new Account(
                prepared.name,
                requireNonNullElse(change.role(), before == null ? Role.APPLICATION : before.role()),
                requireNonNullElse(change.enabled(), before == null || before.enabled()),
                changed(prepared.passwordHash, before == null ? null : before.passwordHash()),
                sealed,
                before == null ? List.of() : before.grants(),
                before == null ? edit.nowMs() : before.createdMs(),
                before == null ? 0 : before.secretChanges() + (changesSecret ? 1 : 0),
                before == null || changesSecret ? replaced : before.previous(),
                before == null ? List.of() : before.acls(),
                before == null ? List.of() : before.scram(),
                before == null ? List.of() : before.denials());
        updated = AclMapping.withGrants(updated, requireNonNullElse(change.grants(), updated.grants()));
        if (change.secret() != null) {
            updated = updated.withScram(List.of());
        }
        if (before == null) {
            requireCapacity(edit, edit.table().count(USERS), LimitKind.USERS);
        }
        store(edit, updated);
        if (before != null && !before.enabled() && updated.enabled()) {
            Revocations.addAllSessions(edit, updated.name());
        }
        if (prepared.box != null) {
            edit.put(Authentication.KEY_FINGERPRINT, prepared.box.fingerprint());
        }
        return updated;
    }

    private static @Nullable String changed(@Nullable String wanted, @Nullable String before) {
        if (wanted == null) {
            return before;
        }
        return wanted.isEmpty() ? null : wanted;
    }

    /** Adds grants, each replacing any grant of the same kind and pattern. */
    public Account grant(SettingStore.Edit edit, String name, List<Grant> added) {
        Account account = name.equals(UserNames.EVERYONE) ? existingOrNew(edit, name) : requireExisting(edit, name);
        for (Grant grant : added) {
            List<Grant> grants = without(account, grant.kind(), grant.pattern());
            grants.add(grant);
            account = AclMapping.withGrants(account, grants);
        }
        return store(edit, account);
    }

    public Account revoke(SettingStore.Edit edit, String name, Grant.Kind kind, String pattern) {
        Account before = requireExisting(edit, name);
        List<Grant> grants = without(before, kind, pattern);
        if (grants.size() == before.grants().size()) {
            throw new RejectedException(
                    ErrorCode.UNKNOWN_NAME,
                    "grant: " + kind.label() + " " + pattern + " of user " + name
                            + " (expected: one that the user has)");
        }
        return store(edit, AclMapping.withGrants(before, grants));
    }

    private static List<Grant> without(Account account, Grant.Kind kind, String pattern) {
        List<Grant> grants = new ArrayList<>(account.grants());
        grants.removeIf(grant -> grant.kind() == kind && grant.pattern().equals(pattern));
        return grants;
    }

    /** Adds or removes the operations of a Kafka ACL. */
    public Account changeAcl(SettingStore.Edit edit, String name, Acl change, boolean isAdded) {
        Account before = isAdded ? existingOrNew(edit, name) : requireExisting(edit, name);
        return store(edit, AclMapping.changed(before, change, isAdded));
    }

    /** Adds or removes the operations of a DENY rule. */
    public Account changeDenial(SettingStore.Edit edit, String name, Acl change, boolean isAdded) {
        Account before = isAdded ? existingOrNew(edit, name) : requireExisting(edit, name);
        return store(edit, AclMapping.changedDenials(before, change, isAdded));
    }

    public Account changeScram(
            SettingStore.Edit edit, String name, List<ScramKeys> added, List<Integer> removedHashBits) {
        Account before = existingOrNew(edit, name);
        if (before.sealedSecret() != null) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "user: " + name
                            + " (expected: one without a secret; a secret serves all protocols, so change it with 'tern user set')");
        }
        List<ScramKeys> scram = new ArrayList<>(before.scram());
        for (int bits : removedHashBits) {
            if (!scram.removeIf(old -> old.hashBits() == bits)) {
                throw new RejectedException(
                        ErrorCode.UNKNOWN_NAME,
                        "credential: SCRAM-SHA-" + bits + " of user " + name + " (expected: one that exists)");
            }
        }
        for (ScramKeys each : added) {
            scram.removeIf(old -> old.hashBits() == each.hashBits());
            scram.add(each);
        }
        return store(edit, before.withScram(scram));
    }

    /** See {@link io.ternmq.admin.AccountAdmin#changeQuota}. Returns the new quota. */
    public Quota changeQuota(
            SettingStore.Edit edit, String name, Quota added, List<Quota.Kind> removed, boolean createsUser) {
        if (!edit.table().contains(Authentication.HAS_USERS)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL, "users: none (expected: at least one, since a quota applies to users)");
        }
        Quota before = edit.table().getOrDefault(Quotas.ROWS.key(name), Quota.NONE);
        Quota after = added.orElse(Quota.of(kind -> removed.contains(kind) ? null : before.get(kind)));
        edit.requireSpace();
        if (!name.equals(Quota.DEFAULT_USER)) {
            Account user = createsUser ? existingOrNew(edit, name) : requireExisting(edit, name);
            requireApplicable(user, added);
            if (find(edit, name) == null && !after.equals(Quota.NONE)) {
                requireNoUserOfCertificate(edit, name);
                store(edit, user);
            }
        }
        if (after.equals(Quota.NONE)) {
            edit.delete(Quotas.ROWS.key(name));
        } else {
            edit.put(Quotas.ROWS.key(name), after);
        }
        return after;
    }

    /** A new user with a certificate's whole subject would replace the user of its common name, and lack its rights. */
    private static void requireNoUserOfCertificate(SettingStore.Edit edit, String name) {
        String common = UserNames.isDistinguished(name) ? CommonName.of(name) : "";
        if (!common.isEmpty() && find(edit, common) != null) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "user: " + name + " (expected: " + common + ", as whom this certificate logs in)");
        }
    }

    private static void requireApplicable(Account user, Quota added) {
        if (Issuer.ofGroup(user.name()) != null && !added.equals(Quota.NONE)) {
            if (user.role() == Role.ADMIN) {
                throw new RejectedException(
                        ErrorCode.ILLEGAL,
                        "user: " + user.name()
                                + " (expected: a group without the role admin; administrators share no quota)");
            }
        }
        if (user.role() == Role.ADMIN && requireNonNullElse(added.connections(), 0L) > 0) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "connections: " + added.connections()
                            + " (expected: no limit, since an administrator must always be able to connect)");
        }
    }

    private Account existingOrNew(SettingStore.Edit edit, String name) {
        Account account = find(edit, name);
        if (account != null) {
            return account;
        }
        requireCapacity(edit, edit.table().count(USERS), LimitKind.USERS);
        return Account.empty(name, edit.nowMs());
    }

    /** Deletes a user with its tokens and its quota. */
    public Account delete(SettingStore.Edit edit, String name) {
        Account before = requireExisting(edit, name);
        requireAdministrator(edit, name, null);
        edit.requireSpace();
        edit.delete(USERS.key(name));
        if (!name.equals(Quota.DEFAULT_USER) && edit.table().contains(Quotas.ROWS.key(name))) {
            edit.delete(Quotas.ROWS.key(name));
        }
        edit.table().all(TOKENS).forEach((key, token) -> {
            if (token.user().equals(name)) {
                edit.delete(key);
            }
        });
        return before;
    }

    private Account store(SettingStore.Edit edit, Account account) {
        if (account.name().equals(UserNames.EVERYONE)
                && (account.role() != Role.APPLICATION || !account.enabled() || account.hasCredentials())) {
            throw everyoneHasOnlyRules();
        }
        requireAdministrator(edit, account.name(), account);
        edit.requireSpace();
        edit.put(USERS.key(account.name()), account);
        edit.put(Authentication.HAS_USERS, true);
        return account;
    }

    private static RejectedException everyoneHasOnlyRules() {
        return new RejectedException(
                ErrorCode.ILLEGAL, "user: * (expected: only grants and DENY rules, because it stands for every user)");
    }

    /**
     * Ensures that at least one administrator remains.
     *
     * @param updated the named user after the change; null if the user is deleted
     */
    private static void requireAdministrator(SettingStore.Edit edit, String name, @Nullable Account updated) {
        if (updated != null && isAdministrator(updated)) {
            return;
        }
        Account before = find(edit, name);
        boolean hasUsers = edit.table().contains(Authentication.HAS_USERS);
        if (hasUsers && (before == null || !isAdministrator(before))) {
            return; // no administrator is affected; skip the search, which parses every user on the shard thread
        }
        if (edit.table().keys(USERS).stream()
                .filter(key -> !key.name(0).equals(name))
                .noneMatch(key -> isAdministrator(requireExisting(edit, key.name(0))))) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "user: " + name
                            + (updated == null
                                    ? ", deleted"
                                    : ", " + updated.role().label())
                            + " (expected: at least one administrator: role admin, enabled, with a secret or password)");
        }
    }

    private static boolean isAdministrator(Account account) {
        return account.role() == Role.ADMIN
                && account.enabled()
                && (account.passwordHash() != null || account.sealedSecret() != null);
    }

    /** Returns when the user's previous secret expires; null if none is valid. */
    public @Nullable Instant overlapEnd(Account account) {
        Account.PreviousSecret previous = account.previousAt(clock.time());
        return previous == null ? null : Instant.ofEpochMilli(previous.untilMs());
    }

    public AccessToken token(String secret, String user, String label, long expiresMs) {
        return new AccessToken(Secrets.digest(secret), user, label, clock.time(), expiresMs);
    }

    public AccessToken putToken(SettingStore.Edit edit, AccessToken token) {
        if (requireExisting(edit, token.user()).name().equals(UserNames.EVERYONE)) {
            throw everyoneHasOnlyRules();
        }
        requireCapacity(edit, tokenCount(edit.table()), LimitKind.TOKENS);
        edit.requireSpace();
        edit.put(TOKENS.key(token.digest()), token);
        return token;
    }

    public AccessToken deleteToken(SettingStore.Edit edit, AccessToken token) {
        edit.delete(TOKENS.key(token.digest()));
        return token;
    }

    public AccessToken endSession(SettingStore.Edit edit, String owner, Principal.SessionLogin session) {
        return Revocations.addSession(edit, owner, session.expiresMs(), clock.time(), limits);
    }

    static void measure(Limits limits, Supplier<StateTable> state) {
        measure(limits, LimitKind.USERS, () -> state.get().count(USERS));
        measure(limits, LimitKind.TOKENS, () -> tokenCount(state.get()));
    }

    private static void measure(Limits limits, LimitKind kind, LongSupplier count) {
        limits.get(kind).measure(() -> {
            try {
                return new Limit.Use(count.getAsLong(), kind.max());
            } catch (RejectedException starting) { // a cluster node has no users until it has opened its replica
                return new Limit.Use(0, kind.max());
            }
        });
    }

    private static long tokenCount(StateTable table) {
        return table.keys(TOKENS).stream()
                .filter(key -> !Revocations.isRevocation(key))
                .count();
    }

    private void requireCapacity(SettingStore.Edit edit, long count, LimitKind limit) {
        if (count >= limit.max()) {
            limits.hit(limit, "");
        }
        if (count >= limit.max() || edit.isFull()) {
            throw new RejectedException(
                    ErrorCode.BUSY, limit.code() + ": " + count + " (expected: at most " + limit.max() + ")");
        }
    }

    private static Account requireExisting(SettingStore.Edit edit, String name) {
        Account account = find(edit, name);
        if (account == null) {
            throw unknown(name);
        }
        return account;
    }

    private static @Nullable Account find(SettingStore.Edit edit, String name) {
        return edit.table().get(USERS.key(name));
    }

    private static RejectedException unknown(String name) {
        return new RejectedException(ErrorCode.UNKNOWN_NAME, "user: " + name + " (expected: one that exists)");
    }
}
