package io.ternmq.admin.definition;

import io.ternmq.admin.DefinitionAdmin.Action;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a plan does.
 *
 * @param unlisted the changes that were left out, because only pruning deletes or resets
 * @param messages how many the changes delete together; the bound that confirms them
 */
public record DefinitionReport(
        List<Change> changes, List<Change> unlisted, List<String> notes, boolean isDone, long messages) {

    /** Both values are JSON, or null if the field is not set. */
    public record FieldChange(
            String field, @Nullable String from, @Nullable String to) {

        private static final String HIDDEN = "(hidden)";

        static FieldChange ofSecret(String field, boolean wasSet, boolean isSet) {
            return new FieldChange(field, wasSet ? HIDDEN : null, isSet ? HIDDEN : null);
        }

        /** @param before null for a new entry */
        static List<FieldChange> between(@Nullable Object before, Object after) {
            if (after.equals(before)) {
                return List.of();
            }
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
            DefinitionValues.fields(entry).forEach((field, value) -> {
                if (value instanceof Map<?, ?> map) {
                    map.forEach((key, each) -> fields.put(field + "." + key, DefinitionValues.json(each)));
                } else if (field.equals("grants") && value instanceof List<?> grants) {
                    grants.stream()
                            .map(grant -> (Map<?, ?>) grant)
                            .forEach(grant -> fields.put(
                                    "grants." + grant.get("kind") + ":" + grant.get("pattern"),
                                    DefinitionValues.json(grant.get("rights"))));
                } else if (!value.equals(List.of())) {
                    fields.put(field.toString(), DefinitionValues.json(value));
                }
            });
            fields.remove(entry instanceof DefinitionDocument.QuotaEntry ? "user" : "name");
            return fields;
        }
    }

    /** @param deletes the messages or offsets that are lost with the change */
    public record Change(
            Action action,
            String kind,
            String name,
            List<FieldChange> fields,
            @Nullable String deletes) {

        /** Returns a text such as {@code topic orders: partitions 4 -> 8}. */
        public String describe() {
            String text = fields.stream()
                    .map(each -> each.field + " "
                            + (action == Action.CREATE ? "" : Objects.toString(each.from, "none") + " -> ")
                            + Objects.toString(each.to, "none"))
                    .collect(Collectors.joining(", "));
            return kind + " " + name + (text.isEmpty() ? "" : ": " + text)
                    + (deletes == null ? "" : " (deletes " + deletes + ")");
        }
    }
}
