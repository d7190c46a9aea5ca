package io.ternmq.http.api;

import static io.ternmq.http.api.DefinitionSection.or;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.common.TopicDeletionPlan;
import io.ternmq.protocol.attribute.RetentionAliases;
import io.ternmq.protocol.attribute.RetentionPlan;
import io.ternmq.protocol.attribute.TopicSetting;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The topics of a {@link DefinitionPlan}. */
final class TopicSection implements DefinitionSection<TopicEntry> {
    private final AdminAreas admin;
    private final Map<String, TopicDefinition> stored;
    private final Map<String, TopicEntry> current;

    TopicSection(AdminAreas admin, List<TopicDefinition> topics) {
        this.admin = admin;
        this.stored = DefinitionDocument.byName(topics, TopicDefinition::name);
        this.current =
                DefinitionDocument.byName(topics.stream().map(TopicEntry::of).toList(), TopicEntry::name);
    }

    @Override
    public String kind() {
        return "topic";
    }

    @Override
    public Map<String, TopicEntry> current() {
        return current;
    }

    @Override
    public Completed<TopicEntry> complete(String name, TopicEntry entry, boolean keeps) {
        TopicDefinition before = stored.get(name);
        TopicDefinition kept = keeps ? before : null;
        TopicDefinition given = entry.definition(kept);
        TopicDefinition counted = before == null || changesCount(given, before) ? given : before;
        return Completed.of(TopicEntry.of(new TopicDefinition(
                name,
                counted.partitions(),
                or(given.permission(), kept == null ? null : kept.permission()),
                attributes(given, kept == null ? null : kept.attributes()),
                counted.totalPartitions())));
    }

    private boolean changesCount(TopicDefinition given, TopicDefinition before) {
        Integer total = given.totalPartitions();
        if (total == null) {
            return given.partitions() != null && !given.partitions().equals(before.partitions());
        } else if (given.partitions() != null) { // version 0.5 exported both, and an edit of either must count
            admin.definitions().check(DefinitionSection.document(List.of(given), List.of(), List.of()));
        }
        return !total.equals(Objects.requireNonNullElseGet(
                before.totalPartitions(),
                () -> admin.topics().get(before.name()).totalPartitions()));
    }

    private static Map<String, String> attributes(TopicDefinition given, @Nullable Map<String, String> kept) {
        Map<String, String> changes = Objects.requireNonNullElse(given.attributes(), Map.of());
        Map<String, String> others = new TreeMap<>(Objects.requireNonNullElse(kept, Map.of()));
        RetentionAliases.removeDerived(others);
        RetentionAliases.clearChanged(others, changes::containsKey);
        Map<String, String> all = DefinitionSection.merged(others, changes);
        all.replaceAll(TopicSetting::stored);
        for (TopicSetting alias : List.of(TopicSetting.RETENTION_MS, TopicSetting.RETENTION_BYTES)) {
            String value = all.get(alias.key());
            if (value != null
                    && alias.problem(value) == null
                    && !RetentionAliases.resolve(all, Map.of()).containsKey(alias.key())) {
                throw AdminException.invalid("topic " + given.name() + ": " + alias.key() + ": " + value
                        + " (expected: none beside a different retention.time or retention.size)");
            }
        }
        return all;
    }

    @Override
    public void check(List<TopicEntry> entries) {
        admin.definitions().check(document(entries));
    }

    @Override
    public void put(List<Completed<TopicEntry>> entries) {
        var _ = admin.definitions()
                .load(document(entries.stream().map(Completed::stored).toList()));
    }

    private DefinitionAdmin.Document document(List<TopicEntry> entries) {
        return DefinitionSection.document(entries.stream().map(this::definition).toList(), List.of(), List.of());
    }

    /** Leaves out a count that stays, because storing it would bring back the partitions that were removed. */
    private TopicDefinition definition(TopicEntry entry) {
        TopicDefinition before = stored.get(entry.name());
        TopicDefinition wanted = entry.definition(before);
        TopicEntry shown = current.get(entry.name());
        boolean keepsCount = shown != null
                && Objects.equals(shown.partitions(), entry.partitions())
                && Objects.equals(shown.totalPartitions(), entry.totalPartitions());
        return new TopicDefinition(
                wanted.name(),
                keepsCount ? null : wanted.partitions(),
                wanted.permission(),
                DefinitionSection.replacing(before == null ? null : before.attributes(), wanted.attributes()),
                keepsCount ? null : wanted.totalPartitions());
    }

    @Override
    public void delete(String name) {
        var _ = admin.topics().delete(name);
    }

    @Override
    public @Nullable String loss(String name, @Nullable TopicEntry changed) {
        if (changed == null) {
            return TopicDeletionPlan.of(admin, name).summary();
        }
        RetentionPlan plan = RetentionPlan.of(
                admin,
                name,
                DefinitionSection.replacing(
                        Objects.requireNonNull(stored.get(name)).attributes(), changed.attributes()));
        return plan.from().equals(plan.to()) ? null : plan.summary();
    }
}
