package io.ternmq.admin.definition;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.AlertAdmin.ChannelChange;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.common.DefinitionRules;
import io.ternmq.admin.definition.DefinitionDocument.QuotaEntry;
import io.ternmq.admin.definition.DefinitionDocument.UserEntry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Documents that are merged into one. A later entry overrides the fields that it has of an earlier one with the same name,
 * and single attributes and properties. Its lists replace the earlier ones. Not thread-safe.
 */
public final class DefinitionSource {

    public static final int ENTRIES_MAX = 50_000;

    /** The limits of all documents together, in which each use of an alias counts. */
    public static final int VALUES_MAX = 500_000;

    public static final int CHARS_MAX = 16 << 20;

    /** Fields that say the same in another way, so that a later one replaces an earlier other. */
    private static final Map<String, List<String>> REPLACED = Map.of(
            "partitions", List.of("totalPartitions"),
            "totalPartitions", List.of("partitions"),
            "retryDelays", List.of("retryDelaysMs"),
            "retryDelaysMs", List.of("retryDelays"),
            "cron", List.of("every", "start"),
            "every", List.of("cron", "form", "timeZone"),
            "key", List.of("keys"),
            "keys", List.of("key"),
            "body", List.of("encoding"));

    private static final Map<String, Kind> LISTS = Map.of(
            "topics", Kind.TOPIC,
            "groups", Kind.GROUP,
            "schedules", Kind.SCHEDULE,
            "alertChannels", Kind.ALERT_CHANNEL,
            "alertRules", Kind.ALERT_RULE,
            "users", Kind.USER,
            "quotas", Kind.QUOTA);

    private final Map<Kind, List<Part>> lists = new EnumMap<>(Kind.class);
    private final Set<String> takeOver = new LinkedHashSet<>();
    private @Nullable String owner;
    private int entryCount;

    /** One list of one document. */
    private record Part(String origin, String key, List<?> entries) {}

    private record Merged(Set<String> origins, String path, Map<Object, @Nullable Object> fields) {}

    /**
     * @param origin begins the errors, such as a file's name; may be empty
     * @param tree see {@link Literal}
     * @throws AdminException if it is no document, or has another owner than an earlier one
     */
    public void add(String origin, @Nullable Object tree, References references) {
        naming(origin, () -> {
            Map<Object, @Nullable Object> head = new LinkedHashMap<>();
            DefinitionBinder.map(tree, "").forEach((key, value) -> {
                Kind kind = LISTS.get(key.toString());
                if (kind != null) {
                    addList(
                            kind,
                            new Part(
                                    origin,
                                    key.toString(),
                                    DefinitionBinder.list(texts(value, references), key.toString())));
                } else if (!key.toString().startsWith(DefinitionBinder.IGNORED_PREFIX)) {
                    head.put(key, texts(value, references));
                }
            });
            addHead(new DefinitionBinder().bind(DefinitionDocument.class, head, ""));
            return true;
        });
    }

    /** Adds a document whose values are no references. */
    public void add(DefinitionDocument document) {
        add("", DefinitionValues.exported(document), References.REJECTED);
    }

    private void addList(Kind kind, Part part) {
        entryCount += part.entries.size();
        if (entryCount > ENTRIES_MAX) {
            throw AdminException.invalidValue("entries", entryCount, "at most " + ENTRIES_MAX + " in one run");
        }
        lists.computeIfAbsent(kind, _ -> new ArrayList<>()).add(part);
    }

    private void addHead(DefinitionDocument head) {
        Integer version = head.version();
        String named = head.owner();
        if (version != null && version != DefinitionAdmin.VERSION) {
            throw AdminException.invalid("version: " + version + " (expected: " + DefinitionAdmin.VERSION + ")");
        } else if (named != null && owner != null && !named.equals(owner)) {
            throw AdminException.invalidValue(
                    "owner", named, owner + ", as before; apply each owner's files in a run of their own");
        } else if (named != null) {
            DefinitionRules.checkName("owner", named);
            owner = named;
        }
        takeOver.addAll(DefinitionDocument.orEmpty(head.takeOver()));
    }

    private static @Nullable Object texts(@Nullable Object tree, References references) {
        return switch (tree) {
            case null -> null;
            case String text -> new DefinitionBinder.Text(text, references);
            case List<?> items ->
                items.stream().map(item -> texts(item, references)).toList();
            case Map<?, ?> map -> {
                Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
                map.forEach((key, item) -> entries.put(key, texts(item, references)));
                yield entries;
            }
            case Literal literal -> literal;
            default -> new Literal(tree.toString());
        };
    }

    /** Returns null if no document names one. */
    public @Nullable String owner() {
        return owner;
    }

    /** Throws for a mistake in the topics, groups or schedules that is plain without a queue. */
    public void check() {
        var _ = document(EngineSubset.QUEUE_KINDS);
    }

    /** Returns a hash of the topics, groups and schedules. The other lists have secrets. Throws as {@link #check}. */
    public String revision() {
        String json = DefinitionValues.json(DefinitionValues.exported(document(EngineSubset.QUEUE_KINDS)));
        return UUID.nameUUIDFromBytes(json.getBytes(StandardCharsets.UTF_8)).toString();
    }

    /** Returns how many entries of a kind the documents have, before they are merged. */
    int count(Kind kind) {
        return lists.getOrDefault(kind, List.of()).stream()
                .mapToInt(part -> part.entries.size())
                .sum();
    }

    /**
     * Merges the documents, and resolves the references that remain.
     *
     * @param kinds the lists to include. The others are not read, so their secrets need not exist
     * @throws AdminException if an entry is malformed, or a reference has no value
     */
    public DefinitionDocument document(Set<Kind> kinds) {
        if (owner == null && !takeOver.isEmpty()) {
            throw AdminException.invalidValue("owner", "missing", "the new owner, as takeOver is given");
        }
        var binder = new DefinitionBinder();
        return new DefinitionDocument(
                DefinitionAdmin.VERSION,
                owner,
                List.copyOf(takeOver),
                entries(kinds, Kind.TOPIC, TopicEntry.class, binder),
                entries(kinds, Kind.GROUP, GroupEntry.class, binder),
                entries(kinds, Kind.SCHEDULE, ScheduleBody.class, binder),
                entries(kinds, Kind.ALERT_CHANNEL, ChannelChange.class, binder),
                entries(kinds, Kind.ALERT_RULE, RuleJson.class, binder),
                entries(kinds, Kind.USER, UserEntry.class, binder),
                entries(kinds, Kind.QUOTA, QuotaEntry.class, binder));
    }

    private <T extends Record> @Nullable List<T> entries(
            Set<Kind> kinds, Kind kind, Class<T> type, DefinitionBinder binder) {
        List<Part> parts = lists.get(kind);
        if (parts == null || !kinds.contains(kind)) {
            return null;
        }
        Map<String, Merged> byName = new LinkedHashMap<>();
        parts.forEach(part -> naming(part.origin, () -> merge(kind, part, byName, binder)));
        return byName.values().stream()
                .map(entry ->
                        naming(String.join(", ", entry.origins), () -> binder.bind(type, entry.fields, entry.path)))
                .toList();
    }

    private static boolean merge(Kind kind, Part part, Map<String, Merged> byName, DefinitionBinder binder) {
        String nameKey = kind == Kind.QUOTA ? "user" : "name";
        Set<String> seen = new HashSet<>();
        for (Object entry : part.entries) {
            String path = part.key + ".[" + seen.size() + "]";
            Map<?, ?> fields = DefinitionBinder.map(entry, path);
            Object given = fields.get(nameKey);
            if (given == null) {
                throw AdminException.invalidValue(nameKey, "missing in " + path, "one for each entry");
            }
            String name = kind.shown(binder.text(given, path + "." + nameKey, nameKey));
            if (!seen.add(name)) {
                throw AdminException.invalidValue(
                        nameKey, name + " twice", "each of a document's " + part.key + " once");
            }
            Merged merged = byName.computeIfAbsent(
                    name, _ -> new Merged(new LinkedHashSet<>(), part.key + "." + name, new LinkedHashMap<>()));
            if (!part.origin.isEmpty()) {
                merged.origins.add(part.origin);
            }
            override(merged.fields, fields);
        }
        return true;
    }

    private static void override(Map<Object, @Nullable Object> fields, Map<?, ?> later) {
        later.keySet()
                .forEach(key -> REPLACED.getOrDefault(key.toString(), List.of()).forEach(fields::remove));
        later.forEach((key, value) -> {
            if (!key.equals("body") && value instanceof Map<?, ?> added && fields.get(key) instanceof Map<?, ?> kept) {
                Map<Object, @Nullable Object> both = new LinkedHashMap<>(kept);
                both.putAll(added);
                fields.put(key, both);
            } else {
                fields.put(key, value);
            }
        });
    }

    private static <T> T naming(String origin, Supplier<T> step) {
        try {
            return step.get();
        } catch (AdminException invalid) {
            throw origin.isEmpty()
                    ? invalid
                    : new AdminException(invalid.kind(), invalid.code(), origin + ": " + invalid.detail());
        }
    }
}
