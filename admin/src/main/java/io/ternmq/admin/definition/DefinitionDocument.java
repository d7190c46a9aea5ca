package io.ternmq.admin.definition;

import io.ternmq.admin.AccountView;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Quota;
import io.ternmq.admin.Role;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Topics, groups, schedules, alerts, users and quotas as one document. In an export, each list is sorted by name.
 *
 * @param owner each entry that a run applies remembers it, and pruning deletes only such entries
 * @param takeOver the other owners whose entries the document may name
 */
public record DefinitionDocument(
        @Nullable Integer version,
        @Nullable String owner,
        @Nullable List<String> takeOver,
        @Nullable List<TopicEntry> topics,
        @Nullable List<GroupEntry> groups,
        @Nullable List<ScheduleBody> schedules,
        @Nullable List<ChannelChange> alertChannels,
        @Nullable List<RuleJson> alertRules,
        @Nullable List<UserEntry> users,
        @Nullable List<QuotaEntry> quotas) {

    /** A user, with the names of REST. */
    public record UserEntry(
            @Nullable String name,
            @Nullable Role role,
            @Nullable Boolean enabled,
            @Nullable String password,
            @Nullable String secret,
            @Nullable List<GrantBody> grants) {

        static UserEntry of(String name, Role role, boolean isEnabled, List<Grant> grants) {
            List<GrantBody> sorted = grants.stream()
                    .sorted(Comparator.comparing(Grant::toString))
                    .map(grant -> new GrantBody(grant.kind(), grant.pattern(), List.copyOf(grant.rights())))
                    .toList();
            return new UserEntry(name, role, isEnabled, null, null, sorted.isEmpty() ? null : sorted);
        }

        static UserEntry of(AccountView user) {
            return of(user.name(), user.role(), user.enabled(), user.grants());
        }

        /** Omits secrets. */
        @Override
        public String toString() {
            return "user " + name;
        }
    }

    /** A user's own {@link Quota}, or the default one as that of the user {@code *}. */
    public record QuotaEntry(
            @Nullable String user,
            @Nullable Long bytesIn,
            @Nullable Long bytesOut,
            @Nullable Long connections,
            @Nullable Long partitions,
            @Nullable Long storedBytes) {

        static QuotaEntry of(String user, Quota own) {
            return new QuotaEntry(
                    user, own.bytesIn(), own.bytesOut(), own.connections(), own.partitions(), own.storedBytes());
        }

        Quota quota() {
            return new Quota(bytesIn, bytesOut, connections, partitions, storedBytes);
        }
    }

    /**
     * @param withUsers whether to include users and quotas, which only an administrator may see
     * @param owner whose entries to export; null for all that the caller may see
     */
    public static DefinitionDocument export(
            AdminAreas admin, AttributeRules rules, boolean withUsers, @Nullable String owner) {
        DefinitionAdmin.Document all = admin.definitions().export();
        EntryOwners owners = owner == null ? EntryOwners.NONE : EntryOwners.read(admin);
        return new DefinitionDocument(
                all.version(),
                owner,
                null,
                owners.only(
                        owner,
                        Kind.TOPIC,
                        all.topics().stream().map(each -> TopicEntry.of(each, rules)),
                        TopicEntry::name),
                owners.only(owner, Kind.GROUP, all.groups().stream().map(GroupEntry::of), GroupEntry::name),
                owners.only(owner, Kind.SCHEDULE, all.schedules().stream().map(ScheduleBody::of), ScheduleBody::name),
                owners.only(owner, Kind.ALERT_CHANNEL, all.alertChannels().stream(), ChannelChange::name),
                owners.only(owner, Kind.ALERT_RULE, all.alertRules().stream().map(RuleJson::of), RuleJson::name),
                withUsers
                        ? owners.only(
                                owner, Kind.USER, new UserSection(admin).current().values().stream(), UserEntry::name)
                        : null,
                withUsers
                        ? owners.only(
                                owner,
                                Kind.QUOTA,
                                new QuotaSection(admin).current().values().stream(),
                                QuotaEntry::user)
                        : null);
    }

    /** Imports this document. What it leaves out of an existing entry keeps its value. */
    public Imported load(DefinitionAdmin admin, AttributeRules attributeRules) {
        if (owner != null) {
            throw AdminException.invalidValue("owner", owner, "none in an import; apply the document instead");
        } else if (!orEmpty(users).isEmpty() || !orEmpty(quotas).isEmpty()) {
            throw AdminException.invalid(
                    "users, quotas: given (expected: none in an import; apply the document instead)");
        }
        DefinitionAdmin.Document current = admin.export();
        Map<String, TopicDefinition> knownTopics = byName(current.topics(), TopicDefinition::name);
        Map<String, ScheduleBody> knownSchedules =
                byName(current.schedules().stream().map(ScheduleBody::of).toList(), ScheduleBody::name);
        Map<String, RuleJson> knownRules =
                byName(current.alertRules().stream().map(RuleJson::of).toList(), RuleJson::name);
        return admin.load(new DefinitionAdmin.Document(
                Objects.requireNonNullElse(version, DefinitionAdmin.VERSION),
                orEmpty(topics).stream()
                        .map(topic -> topic.definition(knownTopics.get(requireName(topic.name())), attributeRules))
                        .toList(),
                orEmpty(groups).stream().map(GroupEntry::definition).toList(),
                orEmpty(schedules).stream()
                        .map(each -> each.keeping(knownSchedules.getOrDefault(requireName(each.name()), each)))
                        .map(each -> each.schedule(requireName(each.name())))
                        .toList(),
                orEmpty(alertChannels),
                orEmpty(alertRules).stream()
                        .map(rule -> rule.keeping(knownRules.getOrDefault(requireName(rule.name()), rule)))
                        .map(rule -> rule.rule(requireName(rule.name())))
                        .toList()));
    }

    /** Keeps the order, and throws if a name is missing or repeated. */
    static <T> Map<String, T> byName(List<T> entries, Function<T, @Nullable String> nameOf) {
        Map<String, T> all = new LinkedHashMap<>();
        for (T entry : entries) {
            String name = requireName(nameOf.apply(entry));
            if (all.put(name, entry) != null) {
                throw AdminException.invalid("name: " + name + " twice (expected: each entry of a list once)");
            }
        }
        return all;
    }

    static <T> List<T> orEmpty(@Nullable List<T> value) {
        return Objects.requireNonNullElse(value, List.of());
    }

    static String requireName(@Nullable String value) {
        if (value == null) {
            throw AdminException.invalid("name: missing (expected: a name for each entry, and a user for each quota)");
        }
        return value;
    }
}
