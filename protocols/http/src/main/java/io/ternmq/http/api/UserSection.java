package io.ternmq.http.api;

import static io.ternmq.http.api.DefinitionSection.or;

import io.ternmq.admin.AccountAdmin.NamedChange;
import io.ternmq.admin.AccountChange;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Role;
import io.ternmq.http.api.DefinitionDocument.UserEntry;
import io.ternmq.http.api.UserResource.GrantBody;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The users of a {@link DefinitionPlan}, with their grants. */
final class UserSection implements DefinitionSection<UserEntry> {
    /** Holds the rules of Kafka's ACLs for all users. */
    private static final String EVERYONE = "*";

    private final AdminAreas admin;
    private final Map<String, UserEntry> current;
    private final Map<String, UserEntry> changed = new HashMap<>();

    UserSection(AdminAreas admin) {
        this.admin = admin;
        this.current = DefinitionDocument.byName(
                admin.accounts().list().stream()
                        .filter(user ->
                                !user.name().equals(EVERYONE) || !user.grants().isEmpty())
                        .map(UserEntry::of)
                        .toList(),
                UserEntry::name);
    }

    @Override
    public String kind() {
        return "user";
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
        List<String> credentials = admin.accounts().changedCredentials(name, change(whole));
        // Storing the same password again would end the user's sessions.
        var stored = new UserEntry(
                name,
                shown.role(),
                shown.enabled(),
                credentials.contains("password") ? given.password() : null,
                credentials.contains("secret") ? given.secret() : null,
                shown.grants());
        return new Completed<>(shown, stored, credentials);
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

    @Override
    public void check(List<UserEntry> entries) {
        entries.forEach(user -> changed.put(DefinitionDocument.requireName(user.name()), user));
    }

    /** The server would reject only the last of the changes that leave it without an administrator. */
    void requireAdministrator(Set<String> remaining) {
        boolean hasUsers =
                Stream.concat(current.keySet().stream(), remaining.stream()).anyMatch(name -> !name.equals(EVERYONE));
        if (hasUsers && remaining.stream().noneMatch(this::willAdminister)) {
            throw AdminException.invalid("users: " + remaining
                    + " (expected: at least one administrator: role admin, enabled, with a password or a secret)");
        }
    }

    private boolean willAdminister(String name) {
        UserEntry user = changed.getOrDefault(name, current.get(name));
        return user != null
                && user.role() == Role.ADMIN
                && !Boolean.FALSE.equals(user.enabled())
                && (current.containsKey(name) || user.password() != null || user.secret() != null);
    }

    /** Stores the administrators first, because there must always be one. */
    @Override
    public void put(List<Completed<UserEntry>> entries) {
        var _ = admin.accounts()
                .putAll(entries.stream()
                        .map(Completed::stored)
                        .sorted(Comparator.comparing(user -> user.role() != Role.ADMIN))
                        .map(user -> new NamedChange(DefinitionDocument.requireName(user.name()), change(user)))
                        .toList());
    }

    @Override
    public void delete(String name) {
        var _ = admin.accounts().delete(name);
    }
}
