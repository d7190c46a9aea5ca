package io.ternmq.broker.account;

import io.ternmq.admin.Acl;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.protocol.access.AccessRules;
import io.ternmq.protocol.access.UserNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user, stored in the log.
 *
 * @param name unique; RocketMQ clients call it the access key
 * @param enabled false blocks all access
 * @param passwordHash the hash of the login password; null if there is none
 * @param sealedSecret the signing secret of applications, encrypted by {@link SecretBox}; null if there is none
 * @param grants permissions in addition to the role
 * @param secretChanges how often the secret has changed; a login by secret remembers this count
 * @param previous the secret that the last change replaced; kept after it expires, to tell its clients from guessers
 * @param acls the ACLs as Kafka's clients wrote them, for the grants that were made from ACLs
 * @param scram at most one for each hash function; empty if there is a secret
 * @param denials Kafka's DENY rules, at most one for each resource
 */
public record Account(
        String name,
        Role role,
        boolean enabled,
        @Nullable String passwordHash,
        @Nullable String sealedSecret,
        List<Grant> grants,
        long createdMs,
        long secretChanges,
        @Nullable PreviousSecret previous,
        List<Acl> acls,
        List<ScramKeys> scram,
        List<Acl> denials) {
    public static final int GRANTS_MAX = 256;

    /** A replaced secret, which stays valid before {@code untilMs}. */
    public record PreviousSecret(String sealed, long untilMs) {}

    /** Throws {@link IllegalArgumentException} if the name is invalid or there are too many grants. */
    public Account {
        UserNames.check(name);
        grants = List.copyOf(grants);
        acls = List.copyOf(acls);
        scram = List.copyOf(scram);
        denials = List.copyOf(denials);
        if (grants.size() > GRANTS_MAX) {
            throw new IllegalArgumentException(
                    "grants of user " + name + ": " + grants.size() + " (expected: at most " + GRANTS_MAX + ")");
        }
    }

    public Account(
            String name,
            Role role,
            boolean enabled,
            @Nullable String passwordHash,
            @Nullable String sealedSecret,
            List<Grant> grants,
            long createdMs,
            long secretChanges,
            @Nullable PreviousSecret previous) {
        this(
                name,
                role,
                enabled,
                passwordHash,
                sealedSecret,
                grants,
                createdMs,
                secretChanges,
                previous,
                List.of(),
                List.of(),
                List.of());
    }

    /** Returns a user without credentials or rights. */
    static Account empty(String name, long createdMs) {
        return new Account(name, Role.APPLICATION, true, null, null, List.of(), createdMs, 0, null);
    }

    AccessRules rules() {
        return new AccessRules(grants, acls, denials);
    }

    boolean hasCredentials() {
        return passwordHash != null || sealedSecret != null || !scram.isEmpty();
    }

    Account withGrants(List<Grant> newGrants, List<Acl> newAcls) {
        return new Account(
                name,
                role,
                enabled,
                passwordHash,
                sealedSecret,
                newGrants,
                createdMs,
                secretChanges,
                previous,
                newAcls,
                scram,
                denials);
    }

    Account withDenials(List<Acl> newDenials) {
        return new Account(
                name,
                role,
                enabled,
                passwordHash,
                sealedSecret,
                grants,
                createdMs,
                secretChanges,
                previous,
                acls,
                scram,
                newDenials);
    }

    Account withPrevious(PreviousSecret secret) {
        return new Account(
                name,
                role,
                enabled,
                passwordHash,
                sealedSecret,
                grants,
                createdMs,
                secretChanges,
                secret,
                acls,
                scram,
                denials);
    }

    /** Replacing or removing keys counts as a change of the secret, which ends the connections that used them. */
    Account withScram(List<ScramKeys> keys) {
        long changes = secretChanges + (keys.containsAll(scram) ? 0 : 1);
        return new Account(
                name,
                role,
                enabled,
                passwordHash,
                sealedSecret,
                grants,
                createdMs,
                changes,
                previous,
                acls,
                keys,
                denials);
    }

    @Nullable
    ScramKeys scramKeys(int hashBits) {
        return scram.stream()
                .filter(keys -> keys.hashBits() == hashBits)
                .findFirst()
                .orElse(null);
    }

    /** Returns the previous secret if it is still valid at that time. */
    public @Nullable PreviousSecret previousAt(long timeMs) {
        return previous != null && timeMs < previous.untilMs ? previous : null;
    }

    /** Returns whether clients may still have a replaced credential that is no longer stored. */
    boolean hasForgottenSecret() {
        return secretChanges > (previous == null ? 0 : 1);
    }

    /** Omits the credentials. */
    @Override
    public String toString() {
        return "user " + name + ", " + role.label();
    }
}
