package io.ternmq.pubsub;

import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Topic;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The topics and groups of the metadata shard. A topic's id is the queue number of its first queue in that shard.
 * Queue numbers increase and are never reused, so the id distinguishes a topic from a deleted topic with the same
 * name.
 */
public final class TopicDirectory {
    /** The id of a topic that does not exist. */
    public static final int NO_ID = -1;

    private final Catalog catalog;

    TopicDirectory(Catalog catalog) {
        this.catalog = catalog;
    }

    static int id(Topic topic) {
        return topic.queueNo(0);
    }

    public int id(String name) {
        Topic topic = catalog.topic(name);
        return topic == null ? NO_ID : id(topic);
    }

    public int maxId() {
        return catalog.topics().stream().mapToInt(TopicDirectory::id).max().orElse(NO_ID);
    }

    /** Returns the catalog's instance of the name, if there is one, so that the caller need not keep a copy. */
    public String intern(String name) {
        Topic topic = catalog.topic(name);
        return topic == null ? name : topic.name();
    }

    /** Returns 0 if the topic does not exist. */
    public int queueCount(String name) {
        Topic topic = catalog.topic(name);
        return topic == null ? 0 : topic.queueCount();
    }

    /** Returns whether a topic of this name was deleted recently, even if it exists again. */
    public boolean wasDeleted(String name) {
        return catalog.topic(name) == null || catalog.deletedTopics().positionOf(name) >= 0;
    }

    public boolean hasGroup(String name) {
        return catalog.group(name) != null;
    }

    /** The listener receives, on the shard thread, the name of each topic that is created, changed or deleted. */
    public void addListener(Consumer<String> listener) {
        catalog.addTopicListener(listener);
    }

    /** Returns the names of the topics that begin with the prefix. */
    public Stream<String> namesWith(String prefix) {
        return catalog.topics().stream().map(Topic::name).filter(name -> name.startsWith(prefix));
    }
}
