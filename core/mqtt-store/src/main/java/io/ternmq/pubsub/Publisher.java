package io.ternmq.pubsub;

import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.mqtt.TopicFilter;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.partition.PartitionMap;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioner;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores publications. Each MQTT topic name has one home shard, which holds the name's messages, its retained message,
 * and the receipts by which repeated publications are detected. The home shard depends only on the name, so it stays
 * the same when the topic's partition count changes. For topics created before the unified partitioner was introduced,
 * the home of every name is the metadata shard.
 */
public final class Publisher {
    private static final String SPARKPLUG = "spBv1.0/";
    private static final int SPARKPLUG_NODE_LEVELS = 4;

    private final PubSubContext context;
    private final HomeShard metadata;
    private final HomeLinks homes;
    private final List<HomeLink> links;

    /**
     * Receives the rows (receipts and retained message references) of a shard other than the metadata shard.
     */
    @FunctionalInterface
    public interface RowListener {
        /** The given rows replace all previously known rows of the shard. */
        void onRows(HomeRows rows);
    }

    /**
     * A stored publication.
     *
     * @param shard the shard that holds the publication and its receipt
     * @param isDuplicate whether the publication was already stored by a previous attempt, so that this attempt
     *     changed nothing
     * @param retained its retained copy or tombstone, if it has one
     */
    public record Published(
            int shard, boolean isDuplicate, @Nullable RetainedRef retained) {}

    Publisher(PubSubContext context, HomeLinks homes) {
        this.context = context;
        this.metadata = new HomeShard(context.messaging(), context.shard());
        this.homes = homes;
        this.links = homes.all();
    }

    /** Begins to load the rows of the other shards. Call once, before publishing. */
    public void start(RowListener listener) {
        links.forEach(link -> link.start(listener));
        homes.onAdded(link -> link.start(listener));
    }

    /** Returns whether the listener has the rows of all shards. */
    public boolean isLoaded() {
        return links.stream().allMatch(HomeLink::isLoaded);
    }

    /** Returns whether the listener has the current rows of this shard. */
    public boolean isLoaded(int shard) {
        return shard == 0 || link(shard).isLoaded();
    }

    /**
     * Returns whether rows are being loaded. While a shard is unavailable, both this and {@link #isLoaded} can be
     * false.
     */
    public boolean isLoading() {
        return links.stream().anyMatch(HomeLink::isLoading);
    }

    /**
     * Returns whether a publication may have to create its topic first. Until such a publication completes,
     * publications submitted after it could overtake it.
     */
    public boolean mayCreate(String topic, String name) {
        Topic known = context.catalog().topic(topic);
        int home = known == null ? 0 : home(known, name);
        return known == null || (home > 0 && !hasCopied(home, topic));
    }

    /**
     * Returns whether the shard is known to have replicated the current topic. False if the shard lacks the topic, or
     * may still have a deleted topic of the same name.
     */
    private boolean hasCopied(int shard, String topic) {
        Catalog copy = link(shard).shard().catalog();
        return copy.topic(topic) != null && MetadataReplicator.hasDeletedTopicsTo(copy, deletedAt(topic));
    }

    private long deletedAt(String topic) {
        return context.catalog().topicDeletedAt(topic);
    }

    /**
     * Returns the home shard of an MQTT topic name. The hash is over the topic's initial shards, not its queues, so that
     * retained messages need not move when the topic grows.
     */
    private int home(Topic topic, String name) {
        homes.update();
        return links.isEmpty()
                        || !topic.partitioning().isUnified()
                        || topic.name().equals(MqttRecords.DELAYED_TOPIC)
                ? 0
                : hashedHome(topic, orderingKey(name));
    }

    private int hashedHome(Topic topic, String key) {
        int shards = links.size() + 1;
        PartitionMap map = context.catalog().partitionMap(topic, shards);
        int home = map.shardAt(Partitioner.hashedShard(key, Math.min(map.initialShardCount(), shards)));
        return home < shards ? home : 0;
    }

    /**
     * Returns the key that selects the home shard, because messages are ordered only within a shard. Sparkplug numbers
     * an edge node's messages across all its topics, {@code spBv1.0/GROUP/TYPE/NODE[/DEVICE]}, so those topics must
     * share a key.
     */
    private static String orderingKey(String name) {
        List<String> levels = name.startsWith(SPARKPLUG) ? TopicFilter.split(name) : List.of();
        return levels.size() < SPARKPLUG_NODE_LEVELS ? name : levels.get(1) + TopicName.SEPARATOR + levels.get(3);
    }

    public boolean isReadOnly(String name) {
        Topic topic = context.catalog().topic(name);
        return topic != null && !Permission.isWritable(topic.config().permission());
    }

    /** Auto-creates the topic if needed. Fails if a publication to the topic would be rejected. */
    public void requireWritable(String topic, Callback<Topic> callback) {
        requireWritable(topic, Principal.OWNER, callback);
    }

    private void requireWritable(String topic, Principal creator, Callback<Topic> callback) {
        try {
            context.messaging()
                    .findOrCreateTopic(
                            context, creator, context.shard(), topic, PublicationSource.QUEUES_OF_NEW_TOPIC, callback);
        } catch (RejectedException rejection) {
            callback.onRejected(rejection);
        }
    }

    private HomeLink link(int shard) {
        return links.get(shard - 1);
    }

    /**
     * Stores a publication after all previous publications with the same MQTT topic name.
     *
     * @param publisherId the client id; after a publication with an unknown outcome, the client's pending publications
     *     (except wills) fail, so that they cannot overtake it
     * @param topicWhenDue the publication's topic, unless the server publishes it again after a delay
     * @param isNew evaluated once the receipts of the home shard are known; if it returns false, nothing is stored
     */
    public void publish(
            Principal user,
            String publisherId,
            boolean isWill,
            Publication publication,
            String topicWhenDue,
            BooleanSupplier isNew,
            Callback<Published> callback) {
        String clientId = isWill ? "" : publisherId;
        UserQuota quota = quotaOf(user);
        Topic topic = context.catalog().topic(publication.topic());
        try {
            requirePermission(user, publisherId, publication);
            // A will was accepted with its connection, and an empty message deletes a retained one.
            if (quota != null && !isWill && !(publication.retains() && publication.payload().length == 0)) {
                quota.requireSpace(false);
            }
        } catch (RejectedException denied) {
            callback.onRejected(denied);
            return;
        }
        homes.update();
        PublicationCharge charge = quota == null ? null : new PublicationCharge(quota, publication, topicWhenDue);
        if (topic == null && (!links.isEmpty() || !user.name().isEmpty())) {
            Callback<Topic> created =
                    callback.after(found -> append(found, clientId, publication, charge, isNew, callback));
            requireWritable(publication.topic(), isWill ? Principal.OWNER : user, created);
        } else {
            append(topic, clientId, publication, charge, isNew, callback);
        }
    }

    private @Nullable UserQuota quotaOf(Principal user) {
        return context.broker().authentication().quotas().of(user);
    }

    private static void requirePermission(Principal user, String publisherId, Publication publication) {
        user.requirePublish(TopicName.of(publication.name()).topic(), publication.name(), publisherId);
    }

    /**
     * Returns an empty batch for publications that differ from {@code common} only in their payloads. Submit the batch
     * in the same turn of the event loop.
     *
     * @param common a publication that is not retained and has no receipt
     * @return null if each publication must go through {@link #publish} instead, for example to be rejected there
     */
    public @Nullable PublicationBatch newBatch(Principal user, String publisherId, Publication common) {
        Topic topic = context.catalog().topic(common.topic());
        if (topic == null || topic.isCompacted() || home(topic, common.name()) > 0 || quotaOf(user) != null) {
            return null;
        }
        try {
            requirePermission(user, publisherId, common);
        } catch (RejectedException denied) {
            return null;
        }
        return new PublicationBatch(
                metadata, context.client(), common, context.broker().shard().limits());
    }

    private void append(
            @Nullable Topic topic,
            String clientId,
            Publication publication,
            @Nullable PublicationCharge charge,
            BooleanSupplier isNew,
            Callback<Published> callback) {
        int home = topic == null ? 0 : home(topic, publication.name());
        Callback<HomeChange.HomeResult> published = callback.after(
                result -> callback.onSuccess(new Published(home, result.position() < 0, result.retained())));
        if (charge == null) {
            write(home, clientId, message(topic, home, publication), isNew, published);
        } else {
            write(home, clientId, message(topic, home, charge.publication), isNew, charge.reserve(published));
        }
    }

    private HomeChange.AppendMessage message(@Nullable Topic topic, int home, Publication publication) {
        if (topic == null || home == 0) {
            return new HomeChange.AppendMessage(publication, TopicDirectory.NO_ID, null, null, -1);
        }
        boolean isCopied = hasCopied(home, topic.name());
        return new HomeChange.AppendMessage(
                publication,
                TopicDirectory.id(topic),
                isCopied ? null : topic.config(),
                isCopied ? null : context.catalog().sharedPartitioning(topic),
                deletedAt(topic.name()));
    }

    /** Sets or clears the retained message for a message that is in its topic already. Checks no permission. */
    public void retainAlone(Publication publication, Callback<Published> callback) {
        Topic topic = context.catalog().topic(publication.topic());
        if (topic == null) {
            callback.onRejected(RejectedException.unknownTopic(publication.topic()));
            return;
        }
        int home = home(topic, publication.name());
        write(
                home,
                "",
                new HomeChange.RetainMessage(message(topic, home, publication)),
                () -> true,
                callback.after(result -> callback.onSuccess(new Published(home, false, result.retained()))));
    }

    public void removeReceipts(int shard, List<String> keys, Callback<Boolean> callback) {
        write(shard, new HomeChange.RemoveReceipts(keys), callback);
    }

    /**
     * Removes retained messages of one shard by MQTT topic name. A retained message is kept if it is no longer the
     * expected one, because a newer message has replaced it.
     */
    public void removeRetained(int shard, Map<String, RetainedRef> expected, Callback<Boolean> callback) {
        write(shard, new HomeChange.RemoveRetained(expected), callback);
    }

    /**
     * Removes the key-value entries of retained messages that are now indexed in on-disk pages, and records that the
     * shard uses such pages. An entry that no longer has the expected value is kept.
     */
    public void forgetRetained(int shard, Map<String, RetainedRef> expected, Callback<Boolean> callback) {
        write(shard, new HomeChange.ForgetRetained(expected), callback);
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
