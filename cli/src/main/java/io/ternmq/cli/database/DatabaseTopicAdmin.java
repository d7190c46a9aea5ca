package io.ternmq.cli.database;

import io.ternmq.Partition;
import io.ternmq.TopicDescription;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TopicAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.client.admin.SystemNames;
import io.ternmq.engine.OffsetRange;
import java.util.List;
import java.util.Map;

/** The topics of a queue in a database. Their only setting is the number of partitions. */
final class DatabaseTopicAdmin implements TopicAdmin {
    private final DatabaseQueueAccess database;

    DatabaseTopicAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    @Override
    public Page<TopicView> list(Selection selection, Sort sort, Page.Request page) {
        if (sort != Sort.NAME || !selection.text().isEmpty()) {
            throw DatabaseAdmin.unsupported("sorting and searching topics");
        }
        List<String> names = selection.all() ? database.await(database.tools().allTopics()) : database.topics();
        return Page.byName(names, name -> name, page).map(this::get);
    }

    @Override
    public TopicView get(String name) {
        TopicDescription topic = describe(name);
        return view(topic, topic.partitions().size());
    }

    private TopicDescription describe(String name) {
        return database.await(database.admin().topic(name)).orElseThrow(() -> DatabaseAdmin.unknown("topic", name));
    }

    private static TopicView view(TopicDescription topic, int partitions) {
        String name = topic.name();
        Purpose purpose = name.startsWith(DatabaseDeadLetterAdmin.TOPIC_PREFIX)
                ? Purpose.DEAD_LETTERS
                : name.startsWith("%RETRY%")
                        ? Purpose.RETRY
                        : SystemNames.isTopic(name) ? Purpose.SYSTEM : Purpose.NORMAL;
        return new TopicView(
                name, purpose, partitions, topic.messages(), 0, 0, 0, 0, 0, "any", false, true, true, Map.of());
    }

    @Override
    public Page<PartitionView> partitions(String name, Page.Request page) {
        List<Partition> readable = describe(name).partitions();
        List<Partition> writable = database.await(database.tools().engine().writable(name));
        return Page.byName(readable, partition -> String.format("%05d", partition.id()), page)
                .map(partition -> {
                    OffsetRange range = database.range(partition);
                    return new PartitionView(
                            partition.id(),
                            range.begin(),
                            range.end(),
                            range.end() - range.begin(),
                            true,
                            writable.contains(partition),
                            null,
                            null,
                            null);
                });
    }

    @Override
    public TopicView put(String name, Change change) {
        Integer partitions = change.partitions();
        if (partitions == null || !change.equals(new Change(partitions, null, null, null, null, null))) {
            throw DatabaseAdmin.unsupported("topic settings other than the number of partitions");
        }
        database.await(database.admin().putTopic(name, partitions, Map.of()));
        return view(describe(name), partitions);
    }

    @Override
    public TopicView create(String name, Change change) {
        if (!database.find(name).isEmpty()) {
            throw AdminException.invalid("name: " + name + " (expected: one that does not exist yet)");
        }
        return put(name, change);
    }

    @Override
    public TopicView update(String name, Change change) {
        return put(describe(name).name(), change);
    }

    @Override
    public TopicView delete(String name) {
        TopicView before = get(name);
        boolean unused = remove(name);
        return before;
    }

    @Override
    public boolean remove(String name) {
        return database.await(database.admin().deleteTopic(name));
    }

    @Override
    public List<TopicGroup> groups(String name) {
        throw DatabaseAdmin.unsupported("a topic's groups");
    }

    @Override
    public Settings settings(String name) {
        throw DatabaseAdmin.unsupported("topic settings");
    }

    @Override
    public List<Settings> allSettings() {
        throw DatabaseAdmin.unsupported("topic settings");
    }

    @Override
    public void replace(Settings settings) {
        throw DatabaseAdmin.unsupported("topic settings");
    }
}
