package io.ternmq.http.api;

import static io.ternmq.http.api.DefinitionDocument.orEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.Quota;
import io.ternmq.http.api.AlertResource.RuleJson;
import io.ternmq.http.api.DefinitionDocument.QuotaEntry;
import io.ternmq.http.api.DefinitionDocument.UserEntry;
import io.ternmq.http.api.DefinitionSection.Completed;
import io.ternmq.http.call.Json;
import io.ternmq.http.call.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that make a server match a {@link DefinitionDocument}. It only calls the admin interface, so the command
 * line and REST share it, and each change has its own check of rights and its own audit entry. Blocks; not thread-safe.
 */
public final class DefinitionPlan {
    private static final String HIDDEN = "(hidden)";

    private final AdminAreas admin;
    private final DefinitionDocument document;
    private final boolean prunes;
    private final List<Step> puts = new ArrayList<>();
    private final List<Step> deletions = new ArrayList<>();
    private final List<Change> unlisted = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** How many of the steps in {@link #puts} come before those of users. */
    private final int queuePutCount;

    public enum Action {
        CREATE,
        UPDATE,
        DELETE
    }

    /** Both values are JSON, or null if the field is not set. */
    public record FieldChange(
            String field, @Nullable String from, @Nullable String to) {}

    /** @param deletes the messages or offsets that are lost with the change */
    public record Change(
            Action action,
            String kind,
            String name,
            List<FieldChange> fields,
            @Nullable String deletes) {}

    /** @param unlisted the changes that were left out, because only pruning deletes */
    public record DefinitionReport(List<Change> changes, List<Change> unlisted, List<String> notes, boolean isDone) {}

    private record Step(List<Change> changes, Runnable action) {}

    /**
     * Reads the server's definitions, and checks the document. Changes nothing.
     *
     * @param prunes whether to delete or reset what a list of the document lacks; a list that is absent deletes nothing
     * @throws AdminException if the document is invalid
     */
    public DefinitionPlan(AdminAreas admin, DefinitionDocument document, boolean prunes) {
        this(admin, document, prunes, true);
    }

    private DefinitionPlan(AdminAreas admin, DefinitionDocument document, boolean prunes, boolean withUsers) {
        this.admin = admin;
        this.document = document;
        this.prunes = prunes;
        Integer version = document.version();
        if (version != null && version != DefinitionAdmin.VERSION) {
            throw AdminException.invalid("version: " + version + " (expected: " + DefinitionAdmin.VERSION + ")");
        }
        planQueue(admin.definitions().export());
        queuePutCount = puts.size();
        if (withUsers && (document.users() != null || document.quotas() != null)) {
            planUsers();
        }
    }

    private void planQueue(DefinitionAdmin.Document current) {
        var groups = new GroupSection(admin, current.groups());
        var schedules = new ScheduleSection(admin, current.schedules());
        var channels = new ChannelSection(admin, current.alertChannels());
        // Groups come first, so that none consumes a new topic with the default settings.
        plan(groups, document.groups(), GroupEntry::name);
        Set<String> topicNames = plan(new TopicSection(admin, current.topics()), document.topics(), TopicEntry::name);
        plan(schedules, document.schedules(), ScheduleBody::name);
        Set<String> channelNames = plan(channels, document.alertChannels(), ChannelChange::name);
        plan(new RuleSection(admin, current.alertRules(), channelNames), document.alertRules(), RuleJson::name);

        orEmpty(document.groups()).stream()
                .filter(groups::differsInPause)
                .forEach(each -> notePause("group", each.name()));
        for (ScheduleBody schedule : orEmpty(document.schedules())) {
            if (schedules.differsInPause(schedule)) {
                notePause("schedule", schedule.name());
            }
            if (schedule.topic() != null && !topicNames.contains(schedule.topic())) {
                notes.add("schedule " + schedule.name() + ": its topic " + schedule.topic() + " is not defined");
            }
            if (prunes && document.topics() != null) {
                requireListedTopic(schedule, current);
            }
        }
    }

    private void notePause(String kind, @Nullable String name) {
        notes.add(kind + " " + name + ": a pause is no definition, so the file's is not applied");
    }

    /** The deletion of a topic takes its schedules with it. */
    private void requireListedTopic(ScheduleBody schedule, DefinitionAdmin.Document current) {
        String topic = schedule.topic();
        if (current.topics().stream().anyMatch(each -> each.name().equals(topic))
                && orEmpty(document.topics()).stream().noneMatch(each -> Objects.equals(each.name(), topic))) {
            throw AdminException.invalid(
                    "schedule " + schedule.name() + ": topic: " + topic + " (expected: one that is not pruned)");
        }
    }

    private void planUsers() {
        Optional<UserSection> users = orEmpty(document.users()).isEmpty()
                        && orEmpty(document.quotas()).isEmpty()
                ? ifSupported(() -> new UserSection(admin))
                : Optional.of(new UserSection(admin));
        if (users.isPresent()) {
            Set<String> names = plan(users.get(), document.users(), UserEntry::name);
            users.get().requireAdministrator(names);
            for (String user : plan(new QuotaSection(admin), document.quotas(), QuotaEntry::user)) {
                boolean isListed = orEmpty(document.quotas()).stream().anyMatch(each -> user.equals(each.user()));
                if (isListed && !user.equals(Quota.DEFAULT_USER) && !names.contains(user)) {
                    throw AdminException.invalid("quota: user: " + user + " (expected: one of the users, or *)");
                }
            }
        }
    }

    /** Returns an empty result if the queue lacks the feature, as a database does without a server. */
    public static <T> Optional<T> ifSupported(Supplier<T> call) {
        try {
            return Optional.of(call.get());
        } catch (AdminException rejection) {
            if (!rejection.code().equals(AdminException.unsupported("").code())) {
                throw rejection;
            }
            return Optional.empty();
        }
    }

    /** Returns the names of the entries that exist afterwards. */
    private <T> Set<String> plan(
            DefinitionSection<T> section, @Nullable List<T> entries, Function<T, @Nullable String> nameOf) {
        Map<String, T> given = DefinitionDocument.byName(orEmpty(entries), nameOf);
        planPuts(section, given);
        Set<String> remaining = new TreeSet<>(given.keySet());
        for (String name : section.current().keySet()) {
            boolean isLacking = !given.containsKey(name) && !section.isBuiltIn(name);
            if (isLacking && prunes && entries != null) {
                var change = new Change(Action.DELETE, section.kind(), name, List.of(), section.loss(name, null));
                // The later sections depend on the earlier ones.
                deletions.add(0, new Step(List.of(change), () -> section.delete(name)));
                continue;
            } else if (isLacking) {
                unlisted.add(new Change(Action.DELETE, section.kind(), name, List.of(), null));
            }
            remaining.add(name);
        }
        return remaining;
    }

    private <T> void planPuts(DefinitionSection<T> section, Map<String, T> given) {
        Map<String, Completed<T>> changed = new LinkedHashMap<>();
        given.forEach((name, entry) -> {
            T before = section.current().get(name);
            Completed<T> wanted = complete(section, name, entry, !prunes);
            if (before == null || !differences(before, wanted).isEmpty()) {
                changed.put(name, wanted);
            }
            if (before != null && !prunes) {
                List<FieldChange> lacking = differences(
                        wanted.shown(), complete(section, name, entry, false).shown());
                if (!lacking.isEmpty()) {
                    unlisted.add(new Change(Action.UPDATE, section.kind(), name, lacking, null));
                }
            }
        });
        if (changed.isEmpty()) {
            return;
        }
        check(section, changed);
        List<Change> changes = new ArrayList<>();
        changed.forEach((name, wanted) -> {
            T before = section.current().get(name);
            changes.add(new Change(
                    before == null ? Action.CREATE : Action.UPDATE,
                    section.kind(),
                    name,
                    differences(before, wanted),
                    before == null ? null : section.loss(name, wanted.shown())));
        });
        puts.add(new Step(changes, () -> section.put(List.copyOf(changed.values()))));
    }

    /** Checks the entries together, and after a rejection one by one, so that the error names its entry. */
    private static <T> void check(DefinitionSection<T> section, Map<String, Completed<T>> entries) {
        try {
            section.check(entries.values().stream().map(Completed::stored).toList());
        } catch (AdminException rejection) {
            if (rejection.kind() == AdminException.Kind.INVALID) {
                entries.forEach((name, entry) -> checkAlone(section, name, entry.stored()));
            }
            throw rejection;
        }
    }

    private static <T> void checkAlone(DefinitionSection<T> section, String name, T entry) {
        try {
            section.check(List.of(entry));
        } catch (AdminException rejection) {
            String label = section.kind() + " " + name + ": ";
            throw rejection.detail().startsWith(label) ? rejection : AdminException.invalid(label + rejection.detail());
        }
    }

    private static <T> Completed<T> complete(DefinitionSection<T> section, String name, T entry, boolean keeps) {
        try {
            return section.complete(name, entry, keeps);
        } catch (ProblemException invalid) {
            throw AdminException.invalid(section.kind() + " " + name + ": " + invalid.getMessage());
        }
    }

    private static <T> List<FieldChange> differences(@Nullable T before, Completed<T> after) {
        List<FieldChange> all = new ArrayList<>(differences(before, after.shown()));
        for (String secret : after.changedSecrets()) {
            if (all.stream().noneMatch(change -> change.field.equals(secret))) {
                all.add(new FieldChange(secret, before == null ? null : HIDDEN, HIDDEN));
            }
        }
        return all;
    }

    private static List<FieldChange> differences(@Nullable Object before, Object after) {
        Map<String, String> old = before == null ? Map.of() : fields(before);
        Map<String, String> now = fields(after);
        return Stream.concat(now.keySet().stream(), old.keySet().stream())
                .distinct()
                .filter(field -> !Objects.equals(old.get(field), now.get(field)))
                .map(field -> new FieldChange(field, old.get(field), now.get(field)))
                .toList();
    }

    /** Returns an entry's fields as JSON, without its name. Attributes and grants count one by one. */
    private static Map<String, String> fields(Object entry) {
        Map<String, String> fields = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : tree(entry).properties()) {
            JsonNode value = field.getValue();
            if (value.isObject()) {
                value.properties()
                        .forEach(each -> fields.put(
                                field.getKey() + "." + each.getKey(),
                                each.getValue().toString()));
            } else if (field.getKey().equals("grants")) {
                value.forEach(grant -> fields.put(
                        "grants." + grant.path("kind").asText() + ":"
                                + grant.path("pattern").asText(),
                        grant.path("rights").toString()));
            } else if (!value.isArray() || !value.isEmpty()) {
                fields.put(field.getKey(), value.toString());
            }
        }
        fields.remove(entry instanceof QuotaEntry ? "user" : "name");
        return fields;
    }

    private static JsonNode tree(Object entry) {
        try {
            return Json.mapper().readTree(Json.bytes(entry));
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read an entry that was just written", e);
        }
    }

    public DefinitionReport preview() {
        return report(false);
    }

    /**
     * Makes the changes: first the additions and updates, and then the deletions. If one fails, those before it stay.
     *
     * @param onChange called for each change once it is stored
     */
    public DefinitionReport apply(Consumer<Change> onChange) {
        run(puts.subList(0, queuePutCount), onChange);
        if (queuePutCount > 0) {
            requireApplied(); // now, because a first user ends this caller's access
        }
        run(puts.subList(queuePutCount, puts.size()), onChange);
        run(deletions, onChange);
        return report(true);
    }

    private static void run(List<Step> steps, Consumer<Change> onChange) {
        for (Step step : steps) {
            step.action.run();
            step.changes.forEach(onChange);
        }
    }

    /** An engine that stored something else than the document says must not make the run look successful. */
    private void requireApplied() {
        List<Step> steps = new DefinitionPlan(admin, document, prunes, false).puts;
        if (!steps.isEmpty()) {
            Change left = steps.get(0).changes.get(0);
            throw AdminException.invalid(left.kind + " " + left.name + ": "
                    + left.fields.stream()
                            .map(each -> each.field + ": " + each.to + " was stored as " + each.from)
                            .collect(Collectors.joining(", "))
                    + " (expected: a value that the server keeps as it is)");
        }
    }

    private DefinitionReport report(boolean isDone) {
        List<Change> changes = Stream.concat(puts.stream(), deletions.stream())
                .flatMap(step -> step.changes.stream())
                .toList();
        return new DefinitionReport(changes, List.copyOf(unlisted), List.copyOf(notes), isDone);
    }
}
