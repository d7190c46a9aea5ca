package io.ternmq.http.api;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.ternmq.admin.AccountView;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Imported;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.Grant;
import io.ternmq.admin.Quota;
import io.ternmq.admin.Role;
import io.ternmq.http.api.AlertResource.RuleJson;
import io.ternmq.http.api.UserResource.GrantBody;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.ProblemException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Topics, groups, schedules, alerts, users and quotas as one document. In an export, each list is sorted by name. */
public record DefinitionDocument(
        @Nullable Integer version,
        @Nullable List<TopicEntry> topics,
        @Nullable List<GroupEntry> groups,
        @Nullable List<ScheduleBody> schedules,
        @Nullable List<ChannelChange> alertChannels,
        @Nullable List<RuleJson> alertRules,
        @Nullable List<UserEntry> users,
        @Nullable List<QuotaEntry> quotas)
        implements Json.UniqueKeys {

    /** A user, with the names of {@link UserResource.UserBody}. */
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

    /** Replaces a reference to a secret by the secret. */
    public interface Secrets {
        /** @param field such as {@code user shop: password} */
        String resolve(String field, String value);
    }

    /** @throws IllegalArgumentException if the JSON is no such document */
    public static DefinitionDocument parse(String json) {
        try {
            return Json.read(json.getBytes(StandardCharsets.UTF_8), DefinitionDocument.class);
        } catch (ProblemException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    /** Returns JSON with one field in each line. */
    public String format() {
        var lines = new DefaultIndenter("  ", "\n");
        var printer = new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                        .withArrayEmptySeparator("")
                        .withObjectEmptySeparator(""))
                .withObjectIndenter(lines)
                .withArrayIndenter(lines);
        try {
            return Json.mapper().writer(printer).writeValueAsString(this);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("Failed to serialize the definitions", e);
        }
    }

    /** @param withUsers whether to include users and quotas, which only an administrator may see */
    public static DefinitionDocument export(AdminAreas admin, boolean withUsers) {
        DefinitionAdmin.Document all = admin.definitions().export();
        return new DefinitionDocument(
                all.version(),
                all.topics().stream().map(TopicEntry::of).toList(),
                all.groups().stream().map(GroupEntry::of).toList(),
                all.schedules().stream().map(ScheduleBody::of).toList(),
                all.alertChannels(),
                all.alertRules().stream().map(RuleJson::of).toList(),
                withUsers ? List.copyOf(new UserSection(admin).current().values()) : null,
                withUsers ? List.copyOf(new QuotaSection(admin).current().values()) : null);
    }

    public DefinitionDocument withSecrets(Secrets secrets) {
        List<ChannelChange> channels = alertChannels == null
                ? null
                : alertChannels.stream()
                        .map(each -> ChannelSection.withSecrets(
                                each,
                                resolve(secrets, "alert channel " + each.name() + ": url", each.url()),
                                resolve(secrets, "alert channel " + each.name() + ": secret", each.secret())))
                        .toList();
        List<UserEntry> resolved = users == null
                ? null
                : users.stream()
                        .map(each -> new UserEntry(
                                each.name,
                                each.role,
                                each.enabled,
                                resolve(secrets, "user " + each.name + ": password", each.password),
                                resolve(secrets, "user " + each.name + ": secret", each.secret),
                                each.grants))
                        .toList();
        return new DefinitionDocument(version, topics, groups, schedules, channels, alertRules, resolved, quotas);
    }

    private static @Nullable String resolve(Secrets secrets, String field, @Nullable String value) {
        return value == null ? null : secrets.resolve(field, value);
    }

    /** A server must neither read its own files or variables for a caller, nor store a reference as a password. */
    DefinitionDocument withoutReferences() {
        return withSecrets((field, value) -> {
            if (value.startsWith("${")) {
                throw AdminException.invalid(
                        field + ": a reference (expected: the value; only 'tern apply' resolves it)");
            }
            return value;
        });
    }

    /** Imports this document. What it leaves out of an existing entry keeps its value. */
    Imported load(DefinitionAdmin admin) {
        if (!orEmpty(users).isEmpty() || !orEmpty(quotas).isEmpty()) {
            throw AdminException.invalid(
                    "users, quotas: given (expected: none in an import; apply the document instead)");
        }
        DefinitionAdmin.Document current = admin.export();
        Map<String, TopicDefinition> knownTopics = byName(current.topics(), TopicDefinition::name);
        Map<String, ScheduleBody> knownSchedules =
                byName(current.schedules().stream().map(ScheduleBody::of).toList(), ScheduleBody::name);
        Map<String, RuleJson> knownRules =
                byName(current.alertRules().stream().map(RuleJson::of).toList(), RuleJson::name);
        try {
            return admin.load(new DefinitionAdmin.Document(
                    Objects.requireNonNullElse(version, DefinitionAdmin.VERSION),
                    orEmpty(topics).stream()
                            .map(topic -> topic.definition(knownTopics.get(requireName(topic.name()))))
                            .toList(),
                    orEmpty(groups).stream().map(GroupEntry::definition).toList(),
                    orEmpty(schedules).stream()
                            .map(each -> each.keeping(knownSchedules.getOrDefault(requireName(each.name()), each)))
                            .map(each -> each.schedule(requireName(each.name())))
                            .toList(),
                    orEmpty(withoutReferences().alertChannels),
                    orEmpty(alertRules).stream()
                            .map(rule -> rule.keeping(knownRules.getOrDefault(requireName(rule.name()), rule)))
                            .map(rule -> rule.rule(requireName(rule.name())))
                            .toList()));
        } catch (ProblemException invalid) { // an admin thread would take it for a bug
            throw AdminException.invalid(String.valueOf(invalid.getMessage()));
        }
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
