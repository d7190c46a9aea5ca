package io.ternmq.admin.definition;

import static io.ternmq.admin.definition.DefinitionSection.or;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.DefinitionAdmin.GroupDefinition;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.FairAttributes;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.GroupDeletionPlan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The groups of a {@link DefinitionPlan}. */
final class GroupSection implements DefinitionSection<GroupEntry> {
    private static final GroupDefinition DEFAULTS = new GroupDefinition("", true, true, false, 16, null, null);

    private final AdminAreas admin;
    private final Map<String, GroupDefinition> stored;
    private final Map<String, GroupEntry> current;

    GroupSection(AdminAreas admin, List<GroupDefinition> groups) {
        this.admin = admin;
        this.stored = DefinitionDocument.byName(groups, GroupDefinition::name);
        this.current =
                DefinitionDocument.byName(groups.stream().map(GroupEntry::of).toList(), GroupEntry::name);
    }

    @Override
    public Kind kind() {
        return Kind.GROUP;
    }

    @Override
    public Map<String, GroupEntry> current() {
        return current;
    }

    @Override
    public Completed<GroupEntry> complete(String name, GroupEntry entry, boolean keeps) {
        GroupDefinition given = entry.definition();
        GroupDefinition base = keeps ? stored.getOrDefault(name, DEFAULTS) : DEFAULTS;

        return Completed.of(GroupEntry.of(new GroupDefinition(
                name,
                null,
                or(given.broadcastEnabled(), base.broadcastEnabled()),
                or(given.ordered(), base.ordered()),
                or(given.retriesMax(), base.retriesMax()),
                or(given.retryDelaysMs(), base.retryDelaysMs()),
                DefinitionSection.merged(base.attributes(), given.attributes()))));
    }

    @Override
    public void check(List<GroupEntry> entries) {
        admin.definitions().check(document(entries));
    }

    @Override
    public void put(List<Completed<GroupEntry>> entries) {
        var _ = admin.definitions()
                .load(document(entries.stream().map(Completed::stored).toList()));
    }

    private DefinitionAdmin.Document document(List<GroupEntry> entries) {
        return DefinitionSection.document(
                List.of(), entries.stream().map(this::definition).toList(), List.of());
    }

    private GroupDefinition definition(GroupEntry entry) {
        GroupDefinition wanted = entry.definition();
        Map<String, String> changes = DefinitionSection.replacing(
                stored.getOrDefault(wanted.name(), DEFAULTS).attributes(), wanted.attributes());
        if (!changes.getOrDefault(FairPolicy.HEADER, "").isEmpty()) {
            changes.keySet().removeIf(FairAttributes::isPause); // the paused keys stay paused
        }
        return new GroupDefinition(
                wanted.name(),
                null,
                wanted.broadcastEnabled(),
                wanted.ordered(),
                wanted.retriesMax(),
                Objects.requireNonNullElse(wanted.retryDelaysMs(), List.of()),
                changes);
    }

    /** Returns whether the entry asks for a pause, or its end, that is not in effect. */
    boolean differsInPause(GroupEntry entry) {
        Boolean isEnabled = entry.consumeEnabled();
        GroupDefinition before = stored.getOrDefault(entry.name(), DEFAULTS);
        Map<String, String> attributes = DefinitionSection.merged(before.attributes(), null);
        return (isEnabled != null && !isEnabled.equals(before.consumeEnabled()))
                || Objects.requireNonNullElse(entry.attributes(), Map.<String, String>of()).entrySet().stream()
                        .anyMatch(each -> FairAttributes.isPause(each.getKey())
                                && Boolean.parseBoolean(each.getValue())
                                        != Boolean.parseBoolean(attributes.get(each.getKey())));
    }

    @Override
    public List<String> topics(GroupEntry entry) {
        return DefinitionDocument.orEmpty(entry.topics()).stream()
                .map(NameEscaping::escape)
                .toList();
    }

    @Override
    public long delete(String name, long messagesMax) {
        long unconsumed = messagesMax == Long.MAX_VALUE
                ? 0
                : GroupDeletionPlan.of(admin, name).unconsumed();
        if (unconsumed > messagesMax) {
            throw AdminException.invalid("group " + name + " now has " + unconsumed
                    + " unconsumed messages (expected: at most " + messagesMax + ", as confirmed)");
        }
        var _ = admin.groups().delete(name);
        return unconsumed;
    }

    @Override
    public @Nullable Loss loss(String name, @Nullable GroupEntry changed) {
        if (changed != null) {
            return null;
        }
        GroupDeletionPlan plan = GroupDeletionPlan.of(admin, name);
        return new Loss(
                plan.unconsumed(),
                "its offsets, with " + plan.unconsumed() + " unconsumed messages and " + plan.members() + " members");
    }
}
