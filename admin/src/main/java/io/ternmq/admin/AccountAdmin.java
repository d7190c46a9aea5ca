package io.ternmq.admin;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Users, grants and tokens. A change is in effect by the time the operation returns. */
public interface AccountAdmin {

    /** See {@link #changedCredentials}. */
    String PREVIOUS_SECRET = "previous secret";
    /** Returns all users, sorted by name. */
    @Requires(Role.ADMIN)
    List<AccountView> list();

    /** Returns a user. The caller needs the admin role, unless the caller asks for their own account. */
    @Requires(Role.APPLICATION)
    AccountView get(String name);

    @Requires(Role.APPLICATION)
    default CallerView caller() {
        throw AdminException.unsupported("describing the caller");
    }

    /** Creates or updates a user. The first user must be an administrator, and one administrator must remain. */
    @Audited(
            value = "user put",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    AccountView put(String name, AccountChange change, Mode mode);

    /**
     * Returns which of {@code password} and {@code secret} a {@link #put} would change. Throws if the change is invalid
     * in itself. Changes nothing. The secret that a rotation has replaced is reported as {@link #PREVIOUS_SECRET}.
     */
    @Requires(Role.ADMIN)
    List<String> changedCredentials(String name, AccountChange change);

    /** Like {@link #put} for each user in turn, but stores all of them or none. */
    @Audited(
            value = "user import",
            parameters = {"what"})
    @Requires(Role.ADMIN)
    List<AccountView> putAll(List<NamedChange> users);

    /**
     * Replaces a user's secret, and keeps the old one valid for a time. Connections that logged in with the old one end
     * after it. A repeat with the same secret can shorten that time, but never extends it.
     *
     * @param overlapSeconds from 1 second to 365 days
     */
    @Audited(
            value = "user rotate",
            parameters = {"subject", "overlapSeconds"})
    @Requires(Role.ADMIN)
    AccountView rotateSecret(String name, long overlapSeconds, String secret);

    /** Adds a grant, replacing any grant of the same kind and pattern. */
    @Audited(
            value = "user grant",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    AccountView grant(String name, Grant grant);

    /** Like {@link #grant} for each grant in turn, but stores all of them or none. */
    @Audited(
            value = "user grant",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    AccountView grantAll(String name, List<Grant> grants);

    /** Removes the grant with exactly this kind and pattern, or throws if there is none. */
    @Audited(
            value = "user revoke",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    AccountView revoke(String name, Grant.Resource resource);

    /**
     * Returns the users' grants and DENY rules as Kafka's ACLs, sorted by user. Roles and MQTT grants are left out. The caller needs the
     * admin role, or the ACL {@code DESCRIBE} on the cluster.
     */
    @Requires(Role.APPLICATION)
    default List<UserAcl> acls() {
        throw AdminException.unsupported("Kafka's ACLs");
    }

    /** Adds operations, and creates a user without credentials if necessary. Throws if no grant equals the result. */
    @Audited(
            value = "user grant",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    default void addAcl(String name, Acl acl) {
        throw AdminException.unsupported("Kafka's ACLs");
    }

    /** Removes those of the operations that the user has. Throws if no grant equals the rest. */
    @Audited(
            value = "user revoke",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    default void removeAcl(String name, Acl acl) {
        throw AdminException.unsupported("Kafka's ACLs");
    }

    /** Denies operations, whatever the user's grants allow. Creates a user without credentials if necessary. */
    @Audited(
            value = "user deny",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    default void addDenial(String name, Acl acl) {
        throw AdminException.unsupported("Kafka's ACLs");
    }

    /** Removes those of the operations that the user is denied. */
    @Audited(
            value = "user undeny",
            parameters = {"subject", "what"})
    @Requires(Role.ADMIN)
    default void removeDenial(String name, Acl acl) {
        throw AdminException.unsupported("Kafka's ACLs");
    }

    /** Returns the SCRAM mechanisms that each user has credentials for, sorted by user. A secret serves both. */
    @Requires(Role.ADMIN)
    default List<ScramView> scramCredentials() {
        throw AdminException.unsupported("SCRAM credentials");
    }

    /** Changes the SCRAM credentials of a user without a secret, all or none. Creates the user if necessary. */
    @Audited(
            value = "user put",
            parameters = {"subject", "what", "removed"})
    @Requires(Role.ADMIN)
    default void alterScramCredentials(String name, List<ScramCredential> added, List<Integer> removedHashBits) {
        throw AdminException.unsupported("SCRAM credentials");
    }

    /**
     * Returns the default quota, and then the users that a quota applies to, sorted by name. A caller without the admin
     * role sees no user but itself.
     */
    @Requires(Role.APPLICATION)
    default List<QuotaView> quotas() {
        throw AdminException.unsupported("quotas");
    }

    /**
     * Returns one quota. The caller needs the admin role for that of another user or team. Its own name gives the quota
     * that applies to it, which may be its team's. {@code oidc:SUBJECT} gives that of {@code SUBJECT} if it applies.
     *
     * @param name a user's, or {@link Quota#DEFAULT_USER}
     */
    @Requires(Role.APPLICATION)
    default QuotaView quota(String name) {
        throw AdminException.unsupported("quotas");
    }

    /**
     * Changes a quota, which all nodes enforce within a few seconds. No connection is closed, and nothing is deleted.
     *
     * @param name a user's, or {@link Quota#DEFAULT_USER}
     * @param limits those that are null keep their values
     * @param removed the limits that are removed before the others are set
     * @param createsUser whether a missing user is created without credentials, instead of being rejected
     */
    @Audited(
            value = "user quota",
            parameters = {"subject", "what", "removed"})
    @Requires(Role.ADMIN)
    default QuotaView changeQuota(String name, Quota limits, List<Quota.Kind> removed, boolean createsUser) {
        throw AdminException.unsupported("quotas");
    }

    /** Deletes a user and the user's tokens, and returns the deleted user. */
    @Audited("user delete")
    @Requires(Role.ADMIN)
    AccountView delete(String name);

    /** Changes the caller's own password, which ends its sessions. */
    @Audited(
            value = "password change",
            parameters = {})
    @Requires(Role.APPLICATION)
    default void changePassword(String current, String password) {
        throw AdminException.unsupported("changing one's own password");
    }

    /**
     * Returns the tokens of a user, or all that the caller may manage if null, oldest first. An administrator manages
     * all tokens and the setup token. Any other user manages its own, if it has logged in with a password.
     */
    @Requires(Role.APPLICATION)
    List<TokenView> tokens(@Nullable String user);

    /** @param expiresAt null if the token never expires */
    @Audited(
            value = "token create",
            parameters = {"subject", "label", "expiresAt"})
    @Requires(Role.APPLICATION)
    NewToken createToken(String user, String label, @Nullable Instant expiresAt);

    /** Returns the deleted token. The id {@link TokenView#SETUP_ID} revokes the setup token for good. */
    @Audited(value = "token delete", result = "*")
    @Requires(Role.APPLICATION)
    TokenView deleteToken(String id);

    /** Ends the HTTP session that the caller uses, if any. */
    @Audited("sign out")
    @Requires(Role.APPLICATION)
    default void endSession() {
        throw AdminException.unsupported("sessions");
    }

    record UserAcl(String user, Acl acl, boolean isDenied) {}

    record ScramView(String user, int hashBits, int iterations) {}

    record NamedChange(String name, AccountChange change) {
        /** Omits the credentials. */
        @Override
        public String toString() {
            return name + ": " + change;
        }
    }

    /** Whether a put creates a user, updates a user, or may do either. */
    enum Mode {
        CREATE,
        PUT,
        CHANGE
    }
    /** @param token the secret value, which is revealed only this once */
    record NewToken(String token, TokenView view) {
        /** Omits the secret. */
        @Override
        public String toString() {
            return view.toString();
        }
    }
}
