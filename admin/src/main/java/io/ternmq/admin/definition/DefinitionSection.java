package io.ternmq.admin.definition;

import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.admin.definition.DefinitionReport.FieldChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One list of a {@link DefinitionDocument}, and the server's entries of that kind. An instance reads the server's once.
 * Entries are compared as JSON, in the form of an export.
 */
interface DefinitionSection<T> {
    Kind kind();

    /** Returns the server's entries by name. */
    Map<String, T> current();

    /**
     * Returns the entry as an export would have it, once it is stored.
     *
     * @param keeps whether a field that is left out keeps its value, instead of getting its default
     */
    Completed<T> complete(String name, T given, boolean keeps);

    /** Throws if the server would reject these results of {@link #complete}. */
    default void check(List<T> entries) {}

    /** Stores results of {@link #complete}. */
    void put(List<Completed<T>> entries);

    /**
     * Deletes an entry, unless it would now lose more messages. Returns how many it has lost.
     *
     * @param messagesMax {@link Long#MAX_VALUE} for no bound
     */
    long delete(String name, long messagesMax);

    /** Returns the stored names of the topics on which the entry needs rights. */
    default List<String> topics(T entry) {
        return List.of();
    }

    /**
     * Returns the messages that a change would delete; null if it cannot delete any.
     *
     * @param changed null for the deletion of the entry
     */
    default @Nullable Loss loss(String name, @Nullable T changed) {
        return null;
    }

    /**
     * @param shown without secrets
     * @param stored with the secrets to store
     * @param changedSecrets the secrets that differ from the server's
     */
    record Completed<T>(T shown, T stored, List<FieldChange> changedSecrets) {
        static <T> Completed<T> of(T entry) {
            return new Completed<>(entry, entry, List.of());
        }

        /** @param before null for a new entry */
        List<FieldChange> changesFrom(@Nullable T before) {
            List<FieldChange> all = new ArrayList<>(FieldChange.between(before, shown));
            for (FieldChange secret : changedSecrets) {
                if (all.stream().noneMatch(change -> change.field().equals(secret.field()))) {
                    all.add(secret);
                }
            }
            return all;
        }
    }

    static Map<String, String> orEmpty(@Nullable Map<String, String> attributes) {
        return Objects.requireNonNullElse(attributes, Map.of());
    }

    /** Returns the first value that is not null. */
    static <V> @Nullable V or(@Nullable V given, @Nullable V kept) {
        return given == null ? kept : given;
    }

    /** Returns the attributes with the given ones, of which an empty value removes one. */
    static Map<String, String> merged(@Nullable Map<String, String> kept, @Nullable Map<String, String> given) {
        Map<String, String> all = new TreeMap<>(Objects.requireNonNullElse(kept, Map.of()));
        all.putAll(Objects.requireNonNullElse(given, Map.of()));
        all.values().removeIf(String::isEmpty);
        return all;
    }

    /** Returns the changes that turn the stored attributes into exactly the wanted ones. */
    static Map<String, String> replacing(@Nullable Map<String, String> stored, @Nullable Map<String, String> wanted) {
        Map<String, String> changes = new TreeMap<>(Objects.requireNonNullElse(wanted, Map.of()));
        Objects.requireNonNullElse(stored, Map.<String, String>of())
                .keySet()
                .forEach(name -> changes.putIfAbsent(name, ""));
        return changes;
    }

    static DefinitionAdmin.Document document(
            List<TopicDefinition> topics, List<GroupDefinition> groups, List<ScheduleAdmin.Schedule> schedules) {
        return new DefinitionAdmin.Document(DefinitionAdmin.VERSION, topics, groups, schedules, List.of(), List.of());
    }
}
