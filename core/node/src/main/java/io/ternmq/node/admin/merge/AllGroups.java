package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.Merges;
import io.ternmq.admin.Owed;
import io.ternmq.admin.Page;
import io.ternmq.admin.common.TopicRemoval;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The groups of all shards. */
final class AllGroups implements GroupAdmin {
    private final ShardCalls calls;
    private final Replicated<GroupView> groups;

    AllGroups(ShardCalls calls) {
        this.calls = calls;
        this.groups = new Replicated<>(calls, GroupView::name, GroupView::merge);
    }

    @Override
    public Page<GroupView> list(String text, Sort sort, Page.Request page) {
        BiFunction<AdminAreas, Page.Request, Page<GroupView>> byName =
                (admin, part) -> admin.groups().list(text, Sort.NAME, part);
        return switch (sort) {
            case NAME -> groups.byName(byName, page);
            case LAG -> groups.byValue(byName, GroupView::lagMessages, page);
        };
    }

    @Override
    public GroupView get(String name) {
        return calls.merged(admin -> admin.groups().get(name), GroupView::merge);
    }

    @Override
    public List<Owed> owed(String name) {
        return Merges.byKey(calls.items(admin -> admin.groups().owed(name)), Owed::topic, Owed::merge);
    }

    @Override
    public List<LaneView> lanes(String name) {
        return calls.items(admin -> admin.groups().lanes(name))
                .distinct()
                .sorted(Comparator.comparing(LaneView::topic).thenComparing(LaneView::lane))
                .toList();
    }

    @Override
    public GroupView put(String name, Change change) {
        return changed(name, admin -> admin.groups().put(name, change));
    }

    /** Fails if a shard may still deliver. That shard is paused as soon as it catches up. */
    @Override
    public GroupView pause(String name, @Nullable Long durationMs) {
        GroupView paused = changed(name, admin -> admin.groups().pause(name, durationMs));
        if (!calls.missing().isEmpty()) {
            throw new AdminException(
                    AdminException.Kind.UNAVAILABLE,
                    AdminException.PARTLY_DONE,
                    "the pause is stored, but " + String.join(", ", calls.missing())
                            + " has not confirmed it; repeat the request to make sure");
        }
        return paused;
    }

    @Override
    public GroupView resume(String name) {
        return changed(name, admin -> admin.groups().resume(name));
    }

    private GroupView changed(String name, Function<AdminAreas, GroupView> change) {
        return groups.changed(
                groups.put(change),
                admin -> admin.groups().settings(name),
                admin -> admin.groups().get(name));
    }

    @Override
    public GroupView delete(String name) {
        GroupView before = get(name);
        var _ = remove(name, true);
        return before;
    }

    @Override
    public List<Use> use(@Nullable String name) {
        return Merges.byKey(calls.items(admin -> admin.groups().use(name)), Use::group, Use::merge);
    }

    /** Every shard checks just before, and the metadata shard again in the command that deletes. */
    @Override
    public GroupView deleteUnused(String name, Instant unusedSince) {
        GroupView before = get(name);
        var _ = groups.remove(
                metadata -> {
                    if (!calls.complete(admin -> admin.groups().use(name)).stream()
                            .flatMap(part -> part.value().stream())
                            .allMatch(use -> use.isUnusedSince(unusedSince))) {
                        throw AdminException.groupInUse(name, unusedSince);
                    }
                    var _ = metadata.groups().deleteUnused(name, unusedSince);
                    return true;
                },
                admin -> admin.groups().settings(name));
        return before;
    }

    @Override
    public boolean remove(String name, boolean withOffsets) {
        return groups.remove(
                admin -> admin.groups().remove(name, withOffsets),
                admin -> admin.groups().settings(name));
    }

    @Override
    public long removeTopic(String name, String topic) {
        calls.requireReachable(calls.shards());
        TopicRemoval.requireUnsubscribed(
                this, name, topic); // before any shard changes, since only one may know a member
        return calls.broadcast(admin -> admin.groups().removeTopic(name, topic), Long::sum);
    }

    @Override
    public boolean isSubscribed(String name, String topic) {
        return calls.merged(admin -> admin.groups().isSubscribed(name, topic), Boolean::logicalOr);
    }

    @Override
    public Settings settings(String name) {
        return calls.merged(admin -> admin.groups().settings(name), (first, other) -> first);
    }

    @Override
    public List<Settings> allSettings() {
        return Merges.byKey(
                calls.items(admin -> admin.groups().allSettings()), Settings::name, (first, other) -> first);
    }

    @Override
    public void replace(Settings settings) {
        boolean _ = groups.put(admin -> {
            admin.groups().replace(settings);
            return true;
        });
        awaitReplication(settings.name());
    }

    private void awaitReplication(String name) {
        boolean _ = groups.awaitReplication(name, admin -> admin.groups().settings(name));
    }
}
