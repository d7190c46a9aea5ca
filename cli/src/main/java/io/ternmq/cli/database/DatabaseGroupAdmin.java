package io.ternmq.cli.database;

import io.ternmq.TopicDescription;
import io.ternmq.admin.GroupAdmin;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.GroupView.PartitionProgress;
import io.ternmq.admin.GroupView.TopicProgress;
import io.ternmq.admin.Page;
import io.ternmq.engine.OffsetRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The consumer groups of a queue in a database. No settings are stored for a group; each consumer uses the settings
 * that it was configured with.
 */
final class DatabaseGroupAdmin implements GroupAdmin {
    private final DatabaseQueueAccess database;

    DatabaseGroupAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    private List<String> names() {
        return database.await(database.admin().groups());
    }

    @Override
    public Page<GroupView> list(String text, Sort sort, Page.Request page) {
        if (sort != Sort.NAME || !text.isEmpty()) {
            throw DatabaseAdmin.unsupported("sorting and searching groups");
        }
        return Page.byName(names(), name -> name, page).map(this::view);
    }

    @Override
    public GroupView get(String name) {
        if (!names().contains(name)) {
            throw DatabaseAdmin.unknown("group", name);
        }
        return view(name);
    }

    private GroupView view(String name) {
        Map<String, List<PartitionProgress>> byTopic = new TreeMap<>();
        new TreeMap<>(database.await(database.tools().positions(name))).forEach((partition, position) -> {
            OffsetRange range = database.range(partition);
            long offset = Math.min(position.oldest(range.begin()), range.end());
            byTopic.computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                    .add(new PartitionProgress(
                            partition.id(),
                            offset,
                            range.end(),
                            position.lag(range.begin(), range.end()),
                            0,
                            null,
                            null));
        });
        List<TopicProgress> topics = new ArrayList<>();
        byTopic.forEach((topic, partitions) -> topics.add(new TopicProgress(
                topic,
                partitions.stream().mapToLong(PartitionProgress::lagMessages).sum(),
                0,
                null,
                partitions)));
        long lag = topics.stream().mapToLong(TopicProgress::lagMessages).sum();
        long deadLetters = database.await(database.admin().topic(DatabaseDeadLetterAdmin.TOPIC_PREFIX + name))
                .map(TopicDescription::messages)
                .orElse(0L);
        int members = database.await(database.tools().members(name)).size();
        return new GroupView(name, members, lag, 0, 0, deadLetters, true, true, false, 0, List.of(), Map.of(), topics);
    }

    @Override
    public GroupView put(String name, Change change) {
        if (!change.equals(new Change(null, null, null, null, null, null))) {
            throw DatabaseAdmin.unsupported("group settings");
        }
        database.await(database.tools().engine().commit(name, Map.of()));
        return view(name);
    }

    @Override
    public GroupView delete(String name) {
        GroupView before = get(name);
        boolean unused = remove(name, true);
        return before;
    }

    @Override
    public boolean remove(String name, boolean withOffsets) {
        if (!withOffsets) {
            throw DatabaseAdmin.unsupported("deleting a group but not its offsets");
        }
        return database.await(database.admin().deleteGroup(name));
    }

    @Override
    public List<LaneView> lanes(String name) {
        throw DatabaseAdmin.unsupported("lanes");
    }

    @Override
    public Settings settings(String name) {
        throw DatabaseAdmin.unsupported("group settings");
    }

    @Override
    public List<Settings> allSettings() {
        throw DatabaseAdmin.unsupported("group settings");
    }

    @Override
    public void replace(Settings settings) {
        throw DatabaseAdmin.unsupported("group settings");
    }
}
