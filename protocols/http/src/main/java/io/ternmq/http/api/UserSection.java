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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The users of a {@link DefinitionPlan}, with their grants. */
final class UserSection implements DefinitionSection<UserEntry> {
    /** Holds the rules of Kafka's ACLs for all users. */
    private static final String EVERYONE = "*";

    private final AdminAreas admin;
    private final Map<String, UserEntry> current;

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
        List<String> changed = admin.accounts().changedCredentials(name, change(whole));
        // Storing the same password again would end the user's sessions.
        var stored = new UserEntry(
                name,
                shown.role(),
                shown.enabled(),
                changed.contains("password") ? given.password() : null,
                changed.contains("secret") ? given.secret() : null,
                shown.grants());
        return new Completed<>(shown, stored, changed);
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
