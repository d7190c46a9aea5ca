package io.ternmq.node.pubsub;

import io.ternmq.broker.account.Principal;
import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.request.Callback;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.RejectedException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores publications. Each MQTT topic name has one home shard, which holds its messages, its retained message and the
 * receipts of its messages. The home depends on the name alone, so it survives a change of the topic's partitions.
 * Topics from before the unified partitioner keep all names in the metadata shard.
 */
public final class Publisher {

    private final PubSubContext context;
    private final HomeShard metadata;
    private final List<HomeLink> links;

    /** Receives the rows of a shard other than the metadata shard. */
    @FunctionalInterface
    public interface RowListener {
        /** The rows replace all that was known of the shard. */
        void onRows(int shard, Map<String, String> rows);
    }

    /**
     * A stored publication.
     *
     * @param shard the shard that holds it and its receipt
     * @param isDuplicate whether it was stored earlier, so that nothing has changed now
     * @param retained its retained copy, if it has one
     */
    public record Published(
            int shard, boolean isDuplicate, @Nullable RetainedRef retained) {}

    Publisher(PubSubContext context, List<HomeLink> links) {
        this.context = context;
        this.metadata = context.shard().service(HomeShard.class);
        this.links = links;
    }

    /** Begins to load the rows of the other shards. Call once, before publishing. */
    public void start(RowListener listener) {
        links.forEach(link -> link.start(listener));
    }

    /** Returns whether the listener has the rows of all shards. */
    public boolean isLoaded() {
        return links.stream().allMatch(HomeLink::isLoaded);
    }

    /** Returns whether rows are being loaded. Neither this nor {@link #isLoaded} holds while a shard is unavailable. */
    public boolean isLoading() {
        return links.stream().anyMatch(HomeLink::isLoading);
    }

    /** Returns whether a publication may first create its topic. Until it completes, later ones could overtake it. */
    public boolean mayCreate(String topic, String name) {
        Topic known = context.catalog().topic(topic);
        int home = known == null ? 0 : home(known, name);
        return known == null || (home > 0 && !hasCopied(home, topic));
    }

    /** Returns whether the shard is known to have the topic, rather than none or a deleted one of that name. */
    private boolean hasCopied(int shard, String topic) {
        Catalog copy = link(shard).shard().catalog();
        return copy.topic(topic) != null && MetadataReplicator.hasDeletedTopicsTo(copy, deletedAt(topic));
    }

    private long deletedAt(String topic) {
        return context.catalog().deletedTopics().positionOf(topic);
    }

    private int home(Topic topic, String name) {
        return links.isEmpty() || !Partitioner.isUnified(context.catalog(), topic)
                ? 0
                : Partitioner.hashedShard(name, links.size() + 1);
    }

    private HomeLink link(int shard) {
        return links.get(shard - 1);
    }

    /**
     * Stores a publication after the earlier ones of its name.
     *
     * @param clientId after an unknown outcome, this client's pending publications fail rather than overtake it
     * @param isNew asked once the receipts of the home shard are known; if false, nothing is stored
     */
    public void publish(
            Principal user,
            String clientId,
            Publication publication,
            BooleanSupplier isNew,
            Callback<Published> callback) {
        try {
            user.requireSend(publication.topic());
        } catch (RejectedException denied) {
            callback.onRejected(denied);
            return;
        }
        Topic topic = context.catalog().topic(publication.topic());
        if (topic == null && !links.isEmpty()) {
            metadata.createTopic(
                    context.client(),
                    publication.topic(),
                    callback.after(created -> append(created, clientId, publication, isNew, callback)));
        } else {
            append(topic, clientId, publication, isNew, callback);
        }
    }

    private void append(
            @Nullable Topic topic,
            String clientId,
            Publication publication,
            BooleanSupplier isNew,
            Callback<Published> callback) {
        int home = topic == null ? 0 : home(topic, publication.name());
        HomeChange change = topic == null || home == 0
                ? new HomeChange.AppendMessage(publication, TopicDirectory.NO_ID, null, -1)
                : new HomeChange.AppendMessage(
                        publication,
                        TopicDirectory.id(topic),
                        hasCopied(home, topic.name()) ? null : topic.config(),
                        deletedAt(topic.name()));
        write(
                home,
                clientId,
                change,
                isNew,
                callback.after(
                        result -> callback.onSuccess(new Published(home, result.position() < 0, result.retained()))));
    }

    public void removeReceipts(int shard, List<String> keys, Callback<Boolean> callback) {
        write(shard, new HomeChange.RemoveReceipts(keys), callback);
    }

    /** Removes retained messages of one shard, by name, except those that have been replaced since. */
    public void removeRetained(int shard, Map<String, RetainedRef> expected, Callback<Boolean> callback) {
        write(shard, new HomeChange.RemoveRetained(expected), callback);
    }

    private void write(int shard, HomeChange change, Callback<Boolean> callback) {
        write(shard, "", change, () -> true, callback.after(result -> callback.onSuccess(true)));
    }

    private void write(
            int shard,
            String clientId,
            HomeChange change,
            BooleanSupplier isNeeded,
            Callback<HomeChange.HomeResult> callback) {
        if (shard > 0) {
            link(shard).write(clientId, change, isNeeded, callback);
        } else {
            metadata.apply(context.client(), HomeShard.UNFENCED, change, callback);
        }
    }
}
