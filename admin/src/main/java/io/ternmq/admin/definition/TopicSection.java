package io.ternmq.admin.definition;

import static io.ternmq.admin.definition.DefinitionSection.or;

import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.DefinitionAdmin.TopicDefinition;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.common.BoundedDeletion;
import io.ternmq.admin.common.TopicDeletionPlan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The topics of a {@link DefinitionPlan}. */
final class TopicSection implements DefinitionSection<TopicEntry> {
    private final ServerAdmin admin;
    private final AttributeRules rules;
    private final int shardCount;
    private final Map<String, TopicDefinition> stored;
    private final Map<String, TopicEntry> current;

    private final boolean mayShrink;
    private final Set<String> keptLarger = new TreeSet<>();

    TopicSection(ServerAdmin admin, AttributeRules rules, List<TopicDefinition> topics, boolean mayShrink) {
        this.mayShrink = mayShrink;
        this.rules = rules;
        this.shardCount = admin.shards().size();
        this.admin = admin;
        this.stored = DefinitionDocument.byName(topics, TopicDefinition::name);
        this.current = DefinitionDocument.byName(
                topics.stream().map(each -> TopicEntry.of(each, rules)).toList(), TopicEntry::name);
    }

    @Override
    public Kind kind() {
        return Kind.TOPIC;
    }

    @Override
    public Map<String, TopicEntry> current() {
        return current;
    }

    @Override
    public Completed<TopicEntry> complete(String name, TopicEntry entry, boolean keeps) {
        TopicDefinition before = stored.get(name);
        TopicDefinition kept = keeps ? before : null;
        TopicDefinition given = entry.definition(kept, rules);
        TopicDefinition counted = before == null ? given : counted(name, given, before);
        return Completed.of(TopicEntry.of(
                new TopicDefinition(
                        name,
                        counted.partitions(),
                        or(given.permission(), kept == null ? null : kept.permission()),
                        rules.changed(
                                name,
                                DefinitionSection.orEmpty(kept == null ? null : kept.attributes()),
                                DefinitionSection.orEmpty(given.attributes())),
                        counted.totalPartitions()),
                rules));
    }

    /** Returns the definition whose partition count applies. */
    private TopicDefinition counted(String name, TopicDefinition given, TopicDefinition before) {
        if (!changesCount(given, before)) {
            return before;
        } else if (!mayShrink && count(TopicEntry.of(given, rules)) < total(before)) {
            keptLarger.add(name);
            return before;
        }
        return given;
    }

    /** Returns the topics that keep more partitions than their entries have. */
    Set<String> keptLarger() {
        return keptLarger;
    }

    private boolean changesCount(TopicDefinition given, TopicDefinition before) {
        Integer total = given.totalPartitions();
        if (total == null) {
            return given.partitions() != null && !given.partitions().equals(before.partitions());
        } else if (given.partitions() != null) { // version 0.5 exported both, and an edit of either must count
            admin.definitions().check(DefinitionSection.document(List.of(given), List.of(), List.of()));
        }
        return total != total(before);
    }

    private int total(TopicDefinition topic) {
        Integer known = shardCount == 1 ? or(topic.totalPartitions(), topic.partitions()) : topic.totalPartitions();
        return known == null ? admin.topics().get(topic.name()).totalPartitions() : known;
    }

    /** Returns how many partitions, over all shards, a result of {@link #complete} adds. */
    long addedPartitions(TopicEntry entry) {
        TopicEntry before = current.get(entry.name());
        return Math.max(0, count(entry) - (before == null ? 0 : count(before)));
    }

    private long count(TopicEntry entry) {
        Integer total = entry.totalPartitions();
        return total != null
                ? total
                : (long) shardCount * Objects.requireNonNullElse(entry.partitions(), TopicAdmin.PARTITIONS_DEFAULT);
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
        TopicDefinition wanted = entry.definition(before, rules);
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
    public long delete(String name, long messagesMax) {
        return (messagesMax == Long.MAX_VALUE
                        ? admin.topics().delete(name)
                        : new BoundedDeletion(name, messagesMax).apply(admin))
                .messages();
    }

    @Override
    public @Nullable Loss loss(String name, @Nullable TopicEntry changed) {
        if (changed == null) {
            TopicDeletionPlan plan = TopicDeletionPlan.of(admin, name);
            return new Loss(plan.allMessages(), plan.summary());
        }
        return rules.loss(
                admin,
                name,
                DefinitionSection.orEmpty(
                        Objects.requireNonNull(stored.get(name)).attributes()),
                DefinitionSection.orEmpty(changed.attributes()));
    }
}
