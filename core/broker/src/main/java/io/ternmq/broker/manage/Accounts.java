package io.ternmq.broker.manage;

import io.ternmq.broker.account.Account;
import io.ternmq.broker.account.AccountChange;
import io.ternmq.broker.account.AccountRecords;
import io.ternmq.broker.account.Grant;
import io.ternmq.broker.account.Secrets;
import io.ternmq.broker.account.Token;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.Decision;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommand;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Admin operations on users, grants and tokens. A change is durable and in effect when its method returns. Admin
 * threads only.
 */
public final class Accounts {
    private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);

    private final ShardAccess shard;
    private final AccountRecords records;
    private final Desk desk;

    /**
     * @param shard enforces the caller's permissions
     * @param desk writes the audit log
     */
    Accounts(ShardAccess shard, Desk desk) {
        this.shard = shard;
        this.desk = desk;
        this.records = shard.broker().authentication().records();
    }

    /** Returns all users, sorted by name. */
    public List<AccountView> list() {
        shard.who().toAdminister();
        List<AccountView> found = new ArrayList<>();
        shard.catalog().settings().forEach((key, text) -> {
            if (key.namespace().equals(SettingKey.ACCOUNTS)) {
                found.add(view(Account.parse(key.key(), text)));
            }
        });
        found.sort(Comparator.comparing(AccountView::name));
        return found;
    }

    /** Returns the user, or throws if there is none. Users may always view their own account. */
    public AccountView get(String name) {
        if (!shard.who().name().equals(name)) {
            shard.who().toAdminister();
        }
        String text = shard.broker().catalog().setting(Account.key(name));
        if (text == null) {
            throw new RefusedException(Refusal.UNKNOWN_NAME, "user: " + name + " (expected: one that exists)");
        }
        return view(Account.parse(name, text));
    }

    /**
     * Creates or updates a user. The first user must be an administrator, and one administrator must always remain.
     *
     * @param mode whether the user may or must already exist
     */
    public AccountView put(String name, AccountChange change, Topics.Mode mode) {
        shard.who().toAdminister();
        AccountRecords.Prepared prepared = records.prepare(name, change); // slow: hashes the password
        return changed(
                "user put",
                change.toString(),
                change(decision ->
                        records.put(decision, prepared, mode != Topics.Mode.CHANGE, mode != Topics.Mode.CREATE)));
    }

    /** Adds a grant, replacing any grant of the same kind and pattern. */
    public AccountView grant(String name, Grant grant) {
        shard.who().toAdminister();
        return changed("user grant", grant.toString(), change(decision -> records.grant(decision, name, grant)));
    }

    /** Removes the grant with exactly this kind and pattern, or throws if there is none. */
    public AccountView revoke(String name, Grant.Kind kind, String pattern) {
        shard.who().toAdminister();
        return changed(
                "user revoke",
                kind.word() + ":" + pattern,
                change(decision -> records.revoke(decision, name, kind, pattern)));
    }

    /**
     * Deletes a user and the user's tokens, and returns the deleted user. Throws if the user does not exist or is the
     * last administrator.
     */
    public AccountView delete(String name) {
        shard.who().toAdminister();
        return changed("user delete", "", change(decision -> records.delete(decision, name)));
    }

    /** Returns the tokens of a user, or of all users if null, oldest first. */
    public List<TokenView> tokens(@Nullable String user) {
        shard.who().toAdminister();
        return tokens().stream()
                .filter(token -> user == null || token.user().equals(user))
                .map(Accounts::viewOf)
                .toList();
    }

    /**
     * A newly created token.
     *
     * @param token the secret value, which is revealed only this once
     * @param view its metadata
     */
    public record NewToken(String token, TokenView view) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return view.toString();
        }
    }

    /**
     * Creates a token for a user.
     *
     * @param expiresAt null for never
     */
    public NewToken createToken(String user, String label, @Nullable Instant expiresAt) {
        shard.who().toAdminister();
        String secret = Token.PREFIX + Secrets.random();
        Token token = records.token(secret, user, label, expiresAt == null ? Long.MAX_VALUE : expiresAt.toEpochMilli());
        Token made = change(decision -> records.putToken(decision, token));
        note("token create", user, made.id());
        return new NewToken(secret, viewOf(made));
    }

    /** Deletes a token, or throws if it does not exist. */
    public void deleteToken(String id) {
        shard.who().toAdminister();
        Token found = tokens().stream()
                .filter(token -> token.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new RefusedException(
                        Refusal.UNKNOWN_NAME, "token: " + id + " (expected: the id of one that exists)"));
        Token unused = change(decision -> records.deleteToken(decision, found));
        note("token delete", found.user(), id);
    }

    private List<Token> tokens() {
        List<Token> found = new ArrayList<>();
        shard.catalog().settings().forEach((key, text) -> {
            if (key.namespace().equals(SettingKey.ACCOUNT_TOKENS)) {
                found.add(Token.parse(key.key(), text));
            }
        });
        found.sort(Comparator.comparing(Token::createdMs));
        return found;
    }

    private AccountView changed(String action, String what, Account account) {
        note(action, account.name(), what);
        return view(account);
    }

    /** Writes the audit entry. The change is already committed, so a failure is only logged. */
    private void note(String action, String subject, String what) {
        String who = shard.who().name().isEmpty() ? "owner" : shard.who().name();
        try {
            desk.note(
                    action, subject, who + "@" + AuditText.address(desk.client().address()), Map.of("what", what));
        } catch (RefusedException notNoted) {
            LOG.warn("Failed to write the audit entry to {}: {} {} by {}: {}", Audit.TOPIC, action, subject, who, notNoted.detail());
        }
    }

    private <T> T change(Function<Decision, T> rule) {
        return shard.ask(outcome -> new StateCommand<>(true, rule, outcome));
    }

    private static AccountView view(Account account) {
        return new AccountView(
                account.name(),
                account.role(),
                account.enabled(),
                account.passwordHash() != null,
                account.sealedSecret() != null,
                account.grants(),
                Instant.ofEpochMilli(account.createdMs()));
    }

    private static TokenView viewOf(Token token) {
        return new TokenView(
                token.id(),
                token.user(),
                token.label(),
                Instant.ofEpochMilli(token.createdMs()),
                token.expiresMs() == Long.MAX_VALUE ? null : Instant.ofEpochMilli(token.expiresMs()));
    }
}
