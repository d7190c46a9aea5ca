package io.ternmq.http.api;

import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.ScheduleAdmin;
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
    /** Returns a name such as {@code alert rule}. */
    String kind();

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

    void delete(String name);

    /** Returns whether the server has this entry by itself, so that a document need not list it. */
    default boolean isBuiltIn(String name) {
        return false;
    }

    /**
     * Describes the messages that a change would delete; null for none.
     *
     * @param changed null for the deletion of the entry
     */
    default @Nullable String loss(String name, @Nullable T changed) {
        return null;
    }

    /**
     * @param shown without secrets
     * @param stored with the secrets to store
     * @param changedSecrets the names of the secrets that differ from the server's
     */
    record Completed<T>(T shown, T stored, List<String> changedSecrets) {
        static <T> Completed<T> of(T entry) {
            return new Completed<>(entry, entry, List.of());
        }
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
