package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.Owned;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Who owns which entry, by the names that an export has. */
record EntryOwners(Map<Kind, Map<String, String>> byKind) {

    static final EntryOwners NONE = new EntryOwners(Map.of());

    static EntryOwners read(AdminAreas admin) {
        Map<Kind, Map<String, String>> byKind = new EnumMap<>(Kind.class);
        for (Owned each : admin.definitions().owners()) {
            byKind.computeIfAbsent(each.kind(), _ -> new HashMap<>())
                    .put(each.kind().shown(each.name()), each.owner());
        }
        return new EntryOwners(byKind);
    }

    @Nullable
    String of(Kind kind, String name) {
        return byKind.getOrDefault(kind, Map.of()).get(name);
    }

    boolean hasAny(Kind kind, @Nullable String owner) {
        return owner != null && byKind.getOrDefault(kind, Map.of()).containsValue(owner);
    }

    /** @param owner null for all entries */
    <T> List<T> only(@Nullable String owner, Kind kind, Stream<T> entries, Function<T, @Nullable String> nameOf) {
        return entries.filter(each ->
                        owner == null || owner.equals(of(kind, DefinitionDocument.requireName(nameOf.apply(each)))))
                .toList();
    }
}
