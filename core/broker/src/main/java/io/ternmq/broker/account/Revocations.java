package io.ternmq.broker.account;

import io.ternmq.admin.TokenView;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.access.SettingStore;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateTable;
import java.util.List;
import java.util.Objects;

/**
 * Revokes the credentials that the log does not hold: signed session cookies and the setup token. A revocation is a row
 * of the token table whose key is no digest, so that every released version can open it, and none can log in with it.
 *
 * <p>An <em>owner</em> is a user's name, or {@link TokenView#SETUP_USER}.
 */
public final class Revocations {
    /** At either limit, signing out ends all sessions of the owner, which takes only one row. */
    static final int SESSIONS_OF_OWNER_MAX = 32;

    private static final int SESSIONS_MAX = 1_000;
    private static final String PREFIX = "revoked-";
    private static final int DIGEST_CHARS = 32;
    private static final StateKey<AccessToken> SETUP_TOKEN = AccountRecords.TOKENS.key(PREFIX + "setup");

    private Revocations() {}

    public static boolean isRevocation(StateKey<AccessToken> key) {
        return key.name(0).startsWith(PREFIX);
    }

    static boolean hasSetupToken(StateTable table) {
        return table.contains(SETUP_TOKEN);
    }

    /** Also works on a full disk. */
    public static AccessToken addSetupToken(SettingStore.Edit edit) {
        if (!edit.table().contains(Authentication.HAS_USERS)) {
            throw new RejectedException(
                    ErrorCode.ILLEGAL,
                    "users: none (expected: an administrator, who can log in without the setup token)");
        }
        return put(edit, SETUP_TOKEN, TokenView.SETUP_USER, edit.nowMs(), Long.MAX_VALUE);
    }

    static boolean hasSession(StateTable table, String owner, long expiresMs) {
        return table.contains(key(owner, expiresMs));
    }

    /** Also deletes the revocations of sessions that have expired. */
    static AccessToken addSession(SettingStore.Edit edit, String owner, long expiresMs, long nowMs, Limits limits) {
        edit.requireSpace();
        List<AccessToken> sessions = edit.table().keys(AccountRecords.TOKENS).stream()
                .filter(Revocations::isRevocation)
                .map(key -> Objects.requireNonNull(edit.table().get(key)))
                .filter(row -> row.expiresMs() != Long.MAX_VALUE)
                .toList();
        List<AccessToken> live =
                sessions.stream().filter(row -> row.expiresMs() > nowMs).toList();
        boolean endsAll = live.size() >= SESSIONS_MAX
                || live.stream().filter(row -> row.user().equals(owner)).count() >= SESSIONS_OF_OWNER_MAX;
        if (endsAll) {
            limits.hit(LimitKind.SIGN_OUTS, owner);
        }
        AccessToken added =
                endsAll ? addAllSessions(edit, owner) : put(edit, key(owner, expiresMs), owner, nowMs, expiresMs);
        sessions.stream()
                .filter(row ->
                        row.expiresMs() <= nowMs || (endsAll && row.user().equals(owner)))
                .forEach(row -> edit.delete(AccountRecords.TOKENS.key(row.digest())));
        return added;
    }

    /** Returns a number that rises whenever all sessions of the owner end; 0 at first. */
    static long sessionEpoch(StateTable table, String owner) {
        AccessToken row = table.get(key(owner, Long.MAX_VALUE));
        return row == null ? 0 : row.createdMs();
    }

    static AccessToken addAllSessions(SettingStore.Edit edit, String owner) {
        long epoch = Math.max(edit.nowMs(), sessionEpoch(edit.table(), owner) + 1);
        return put(edit, key(owner, Long.MAX_VALUE), owner, epoch, Long.MAX_VALUE);
    }

    private static StateKey<AccessToken> key(String owner, long expiresMs) {
        return AccountRecords.TOKENS.key(
                PREFIX + Secrets.digest(owner + "/" + expiresMs).substring(0, DIGEST_CHARS));
    }

    private static AccessToken put(
            SettingStore.Edit edit, StateKey<AccessToken> key, String owner, long createdMs, long expiresMs) {
        var row = new AccessToken(key.name(0), owner, "a revocation; keep it", createdMs, expiresMs);
        edit.put(key, row);
        return row;
    }
}
