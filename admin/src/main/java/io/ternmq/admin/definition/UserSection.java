package io.ternmq.admin.definition;

import static io.ternmq.admin.definition.DefinitionSection.or;

import io.ternmq.admin.AccountAdmin;
import io.ternmq.admin.AccountAdmin.NamedChange;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.CallerView;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.admin.definition.DefinitionDocument.UserEntry;
import io.ternmq.admin.definition.DefinitionReport.FieldChange;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The users of a {@link DefinitionPlan}, with their grants. */
final class UserSection implements DefinitionSection<UserEntry> {
    /** Holds the rules of Kafka's ACLs for all users. */
    private static final String EVERYONE = "*";

    private final AdminAreas admin;
    private final Map<String, UserEntry> current;
    private final Set<String> rotating;
    private final Set<String> rotatedOut = new TreeSet<>();
    private final Map<String, List<String>> changedCredentials = new HashMap<>();

    UserSection(AdminAreas admin) {
        this.admin = admin;
        List<AccountView> users = admin.accounts().list();
        this.rotating = users.stream()
                .filter(user -> user.previousSecretUntil() != null)
                .map(AccountView::name)
                .collect(Collectors.toSet());
        this.current = DefinitionDocument.byName(
                users.stream()
                        .filter(user ->
                                !user.name().equals(EVERYONE) || !user.grants().isEmpty())
                        .map(UserEntry::of)
                        .toList(),
                UserEntry::name);
    }

    @Override
    public Kind kind() {
        return Kind.USER;
    }

    @Override
    public Map<String, UserEntry> current() {
        return current;
    }

    /** A credential that is left out always stays, because no export has one. */
    @Override
    public Completed<UserEntry> complete(String name, UserEntry given, boolean keeps) {
        UserEntry base = keeps ? current.getOrDefault(name, given) : given;
        UserEntry shown = UserEntry.of(
                name,
                Objects.requireNonNullElse(or(given.role(), base.role()), Role.APPLICATION),
                Objects.requireNonNullElse(or(given.enabled(), base.enabled()), true),
                grants(name, or(given.grants(), base.grants())));
        var whole =
                new UserEntry(name, shown.role(), shown.enabled(), given.password(), given.secret(), shown.grants());
        List<String> credentials = changedCredentials(name, whole);
        // Storing the same password again would end the user's sessions.
        var stored = new UserEntry(
                name,
                shown.role(),
                shown.enabled(),
                credentials.contains("password") ? given.password() : null,
                credentials.contains("secret") ? given.secret() : null,
                shown.grants());
        return new Completed<>(
                shown,
                stored,
                credentials.stream()
                        .map(field -> FieldChange.ofSecret(
                                field,
                                current.containsKey(name),
                                !"".equals(field.equals("secret") ? given.secret() : given.password())))
                        .toList());
    }

    /** The server also checks the name and the grants. It is asked once, because a password takes 100 ms. */
    private List<String> changedCredentials(String name, UserEntry user) {
        if (user.equals(current.get(name))) {
            return List.of();
        }
        List<String> changed =
                changedCredentials.computeIfAbsent(name, _ -> admin.accounts().changedCredentials(name, change(user)));
        if (changed.contains(AccountAdmin.PREVIOUS_SECRET)) {
            rotatedOut.add(name);
        } else if (changed.contains("secret") && rotating.contains(name)) {
            throw AdminException.invalid("user " + name + ": secret: neither the new nor the previous one, which would"
                    + " end their rotation (expected: one of them; 'tern user set' replaces both at once)");
        }
        return changed.stream()
                .filter(field -> !field.equals(AccountAdmin.PREVIOUS_SECRET))
                .toList();
    }

    /** Returns the users for which the document has the secret that a rotation has replaced. */
    Set<String> rotatedOut() {
        return rotatedOut;
    }

    private static List<Grant> grants(String user, @Nullable List<GrantBody> given) {
        List<Grant> grants =
                DefinitionDocument.orEmpty(given).stream().map(GrantBody::grant).toList();
        Set<Grant.Resource> seen = new HashSet<>();
        for (Grant grant : grants) {
            if (!seen.add(grant.resource())) {
                throw AdminException.invalid(
                        "user " + user + ": grants: " + grant.resource() + " twice (expected: one with all rights)");
            }
        }
        return grants;
    }

    private static AccountChange change(UserEntry user) {
        List<Grant> grants = grants(DefinitionDocument.requireName(user.name()), user.grants());
        return new AccountChange(user.role(), user.enabled(), user.password(), user.secret(), grants);
    }

    boolean isEmpty() {
        return current.keySet().stream().allMatch(EVERYONE::equals);
    }

    /**
     * The server would reject only the last of the changes that leave it without an administrator.
     *
     * @param remaining the users after the run, with the credentials that it stores
     */
    void requireAdministrator(Map<String, UserEntry> remaining) {
        boolean hasUsers = !isEmpty() || !remaining.keySet().stream().allMatch(EVERYONE::equals);
        if (hasUsers && remaining.values().stream().noneMatch(this::willAdminister)) {
            throw AdminException.invalid("users: no administrator would remain"
                    + " (expected: at least one administrator: role admin, enabled, with a password or a secret)");
        }
    }

    private boolean willAdminister(UserEntry user) {
        return isAdministrator(user)
                && (current.containsKey(user.name()) || user.password() != null || user.secret() != null);
    }

    private static boolean isAdministrator(@Nullable UserEntry user) {
        return user != null && user.role() == Role.ADMIN && !Boolean.FALSE.equals(user.enabled());
    }

    /** Throws if the caller could not finish this run, or start the next one, with its login. */
    void requireAccess(CallerView caller, Map<String, UserEntry> remaining) {
        List<String> users =
                caller.users().stream().filter(current::containsKey).toList();
        if (users.isEmpty()) {
            return;
        }
        UserEntry own = remaining.get(caller.users().getFirst());
        boolean losesRole = users.stream().map(current::get).anyMatch(UserSection::isAdministrator)
                && users.stream().map(remaining::get).noneMatch(UserSection::isAdministrator);
        if (losesRole || (own != null && Boolean.FALSE.equals(own.enabled()))) {
            throw locksOut(users.getFirst(), "no enabled administrator afterwards");
        }
        for (String credential : caller.credentials()) {
            if (own != null && (credential.equals("secret") ? own.secret() : own.password()) != null) {
                throw locksOut(users.getFirst(), credential + ": changed");
            }
        }
    }

    private static AdminException locksOut(String user, String change) {
        return AdminException.invalid("user " + user + ": " + change
                + ", which would lock out this run's own login (expected: a run as another administrator)");
    }

    @Override
    public void put(List<Completed<UserEntry>> entries) {
        var _ = admin.accounts()
                .putAll(entries.stream()
                        .map(Completed::stored)
                        .map(user -> new NamedChange(DefinitionDocument.requireName(user.name()), change(user)))
                        .toList());
    }

    @Override
    public long delete(String name, long messagesMax) {
        var _ = admin.accounts().delete(name);
        return 0;
    }
}
