package io.ternmq.pubsub;

import io.ternmq.broker.admin.MetadataReplicator;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.Messaging;
import io.ternmq.node.messaging.MqttRecords;
import io.ternmq.protocol.attribute.CleanupPolicy;
import io.ternmq.protocol.attribute.TopicSetting;
import io.ternmq.protocol.message.MalformedMessageException;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.legacy.HomeRowsText;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.Partitioning;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.TopicChanges;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link HomeChange}s to a shard that this node leads. A write is admitted only if it has the next sequence
 * number of the current epoch. That epoch must have been opened since this node became leader. A write therefore never
 * overtakes an earlier write that was lost. Thread-safe.
 */
final class HomeShard {
    /**
     * The placeholder epoch for writes to the metadata shard. They need no fencing, because its leader is the only
     * writer.
     */
    static final long UNFENCED = -1;

    private static final StateKey<Long> EPOCH =
            StateType.of(StateKind.MQTT_HOME_EPOCH, Long.class).key();
    private static final long NO_SEQUENCE = -1;
    private static final TopicConfig RETAINED = compacted(Names.MQTT_RETAINED_TOPIC);

    private final LocalShard shard;
    private final Catalog catalog;
    private final Messaging messaging;
    private long epoch = UNFENCED;
    private long nextSequence = NO_SEQUENCE;

    HomeShard(Messaging messaging, LocalShard shard) {
        this.shard = shard;
        this.catalog = shard.broker().catalog();
        this.messaging = messaging;
    }

    static TopicConfig compacted(String name) {
        return new TopicConfig(
                name,
                1,
                1,
                Permission.READ | Permission.WRITE,
                false,
                Map.of(TopicSetting.CLEANUP_POLICY.key(), CleanupPolicy.COMPACTION.name()));
    }

    /**
     * Opens a new epoch. Completes once the epoch is committed, and therefore after every write that the shard
     * accepted before the epoch.
     */
    void open(Client client, long requested, Callback<Long> callback) {
        Callback<Long> opened = callback.after(current -> {
            if (current == requested) {
                begin(requested);
            }
            callback.onSuccess(current);
        });
        Function<Decision, Long> raise = decision -> {
            long highest = Math.max(storedEpoch(decision), requested);
            decision.requireSpace(Decision.RECORDS_BYTES);
            decision.put(EPOCH, highest);
            return highest;
        };
        submit(client, StateCommand.write(new LoopCallback<>(client, opened), raise), callback);
    }

    private static long storedEpoch(Decision decision) {
        return decision.state().table().getOrDefault(EPOCH, UNFENCED);
    }

    private synchronized void begin(long opened) {
        if (opened > epoch) {
            epoch = opened;
            nextSequence = 0;
        }
    }

    /**
     * Returns whether the write is the next in sequence. If it is not, all later writes of its epoch are rejected too.
     */
    synchronized boolean admits(WriteHome write) {
        if (write.epoch() != epoch) {
            return false;
        }
        boolean isNext = write.sequence() == nextSequence && !awaitsDeletion(write.change());
        nextSequence = isNext ? nextSequence + 1 : NO_SEQUENCE;
        return isNext;
    }

    /**
     * Returns whether the message must wait because this shard has not yet replicated a deletion of its topic from the
     * metadata shard. Applying that deletion later would delete the new message too.
     */
    private boolean awaitsDeletion(HomeChange change) {
        HomeChange.AppendMessage append = messageOf(change);
        if (append == null || MetadataReplicator.hasDeletedTopicsTo(catalog, append.deletedAt())) {
            return false;
        }
        // The deletion will never be replicated if this node knows the recreated topic but has no record of the
        // deletion. Do not wait in that case.
        Catalog source = shard.node().router().metadata().catalog();
        String name = append.publication().topic();
        Topic known = source.topic(name);
        return known == null
                || TopicDirectory.id(known) < append.topicId()
                || !MetadataReplicator.hasDeletedTopicsTo(catalog, source.topicDeletedAt(name));
    }

    private static HomeChange.@Nullable AppendMessage messageOf(HomeChange change) {
        if (change instanceof HomeChange.RetainMessage retain) {
            return retain.message();
        }
        return change instanceof HomeChange.AppendMessage append ? append : null;
    }

    void apply(Client client, long writeEpoch, HomeChange change, Callback<HomeChange.HomeResult> callback) {
        HomeChange.AppendMessage append = messageOf(change);
        if (append != null) {
            Runnable store = change instanceof HomeChange.RetainMessage
                    ? () -> retainAlone(client, writeEpoch, append, callback)
                    : () -> append(client, writeEpoch, append, callback);
            TopicConfig config = append.config();
            if (config == null || catalog.topic(config.name()) != null) {
                store.run();
            } else {
                Callback<Topic> created = callback.after(topic -> store.run());
                Partitioning shared = append.partitioning() == null
                        ? null
                        : append.partitioning().decode();
                Function<Decision, Topic> copy = decision -> Objects.requireNonNullElseGet(
                        decision.state().topics().get(config.name()),
                        () -> TopicChanges.copy(decision, config, shared, shard.number(), null));
                submit(client, StateCommand.write(new LoopCallback<>(client, created), copy), callback);
            }
            return;
        }
        AtomicBatch batch = newBatch();
        if (change instanceof HomeChange.RemoveReceipts receipts) {
            receipts.keys().forEach(key -> batch.remove(HomeRowsText.receipt(key)));
        } else if (change instanceof HomeChange.RemoveRetained retained) {
            AtomicBatch plain = newBatch();
            AtomicBatch paged = newBatch();
            retained.expected().forEach((name, ref) -> {
                StateKey<RetainedRef.Stored> row = HomeRows.RETAINED.key(name);
                plain.ifValue(row, ref.stored()::equals, removal(name));
                AtomicBatch removal = newBatch();
                var _ = appendTombstone(name, removal);
                removal.put(row, ref.tombstone().stored());
                paged.ifValue(row, value -> value == null || value.equals(ref.stored()), removal);
            });
            batch.ifValue(HomeRows.PAGED, Objects::isNull, plain);
            batch.ifValue(HomeRows.PAGED, Objects::nonNull, paged);
            batch.requestErasure();
        } else if (change instanceof HomeChange.ForgetRetained forgotten) {
            batch.put(HomeRows.PAGED, true);
            forgotten.expected().forEach((name, ref) -> batch.removeIfEqual(HomeRows.RETAINED.key(name), ref.stored()));
        }
        StoreAtomicBatch.submit(
                shard,
                client,
                fenced(batch, writeEpoch),
                callback.after(stored -> callback.onSuccess(HomeChange.HomeResult.DONE)));
    }

    private void append(
            Client client, long writeEpoch, HomeChange.AppendMessage append, Callback<HomeChange.HomeResult> callback) {
        Publication publication = append.publication();
        var retained = new AtomicReference<RetainedRef>(); // set on the shard thread, before the send completes
        AppendRule alongside = AppendRule.NONE;
        if (publication.retains() || publication.receipt() != null || writeEpoch != UNFENCED) {
            AtomicBatch batch = fenced(newBatch(), writeEpoch);
            if (publication.receipt() != null) {
                batch.putForClient(HomeRowsText.receipt(publication.receipt()), true);
            }
            if (publication.retains()) {
                try {
                    retain(append, batch, retained);
                } catch (MalformedMessageException tooLarge) {
                    callback.onRejected(
                            new RejectedException(ErrorCode.BAD_MESSAGE, String.valueOf(tooLarge.getMessage())));
                    return;
                }
            }
            alongside = batch.asRule();
        }
        messaging.send(
                new PublishingClient(client, publication.bornHost()),
                shard,
                PublicationSource.request(catalog, publication, List.of(publication.payload()), alongside),
                ProduceCallback.mapping(
                        callback,
                        stored -> new HomeChange.HomeResult(
                                false, stored.position(0), retained.get(), stored.storedBytes())));
    }

    private void retainAlone(
            Client client, long writeEpoch, HomeChange.AppendMessage append, Callback<HomeChange.HomeResult> callback) {
        var retained = new AtomicReference<RetainedRef>();
        AtomicBatch batch = fenced(newBatch(), writeEpoch);
        String problem;
        try {
            retain(append, batch, retained);
            problem = shard.broker().shard().limits().messageProblem((int) batch.bytes(), 1);
        } catch (MalformedMessageException tooLarge) {
            problem = String.valueOf(tooLarge.getMessage());
        }
        if (problem != null) {
            callback.onRejected(new RejectedException(ErrorCode.TOO_LARGE, problem));
            return;
        }
        StoreAtomicBatch.submit(
                shard,
                client,
                batch,
                callback.after(stored -> callback.onSuccess(new HomeChange.HomeResult(false, -1, retained.get(), 0))));
    }

    /** Stores one message for each payload. Only for the metadata shard, whose writes need no epoch. */
    void appendAll(Client client, Publication common, List<byte[]> payloads, Callback<HomeChange.HomeResult> callback) {
        messaging.send(
                new PublishingClient(client, common.bornHost()),
                shard,
                PublicationSource.request(catalog, common, payloads, AppendRule.NONE),
                ProduceCallback.mapping(
                        callback,
                        stored -> new HomeChange.HomeResult(false, stored.position(0), null, stored.storedBytes())));
    }

    private void retain(HomeChange.AppendMessage append, AtomicBatch batch, AtomicReference<RetainedRef> retained) {
        Publication publication = append.publication();
        String name = publication.name();
        if (publication.payload().length == 0) {
            AtomicBatch plain = newBatch();
            plain.ifValue(HomeRows.RETAINED.key(name), Objects::nonNull, removal(name));
            batch.ifValue(HomeRows.PAGED, Objects::isNull, plain);
            AtomicBatch paged = newBatch();
            EncodedMessage tombstone = appendTombstone(name, paged);
            paged.putComputed(HomeRows.RETAINED.key(name), RETAINED.name(), topic -> {
                RetainedRef ref =
                        new RetainedRef(MessageLocation.of(shard.number(), tombstone.position()), 0).tombstone();
                retained.set(ref);
                return ref.stored();
            });
            batch.ifValue(HomeRows.PAGED, Objects::nonNull, paged);
            return;
        }
        Map<String, String> properties = new LinkedHashMap<>(publication.properties());
        properties.put(MqttRecords.NAME_PROPERTY, name);
        properties.put(PropertyNames.KEYS, compactionKey(name));
        batch.createTopic(RETAINED);
        EncodedMessage copy = batch.append(RETAINED.name(), publication.payload(), properties);
        batch.putComputed(HomeRows.RETAINED.key(name), publication.topic(), topic -> {
            RetainedRef ref = new RetainedRef(
                    MessageLocation.of(shard.number(), copy.position()),
                    shard.number() == 0 ? TopicDirectory.id(topic) : append.topicId());
            retained.set(ref);
            return ref.stored();
        });
    }

    /**
     * Returns the changes that remove a retained message. They append an empty record (a tombstone), which lets
     * compaction remove the retained message from the log.
     */
    private AtomicBatch removal(String name) {
        AtomicBatch removal = newBatch();
        var _ = appendTombstone(name, removal);
        removal.remove(HomeRows.RETAINED.key(name));
        return removal;
    }

    private static EncodedMessage appendTombstone(String name, AtomicBatch batch) {
        batch.createTopic(RETAINED);
        return batch.append(RETAINED.name(), new byte[0], Map.of(PropertyNames.KEYS, compactionKey(name)));
    }

    private static String compactionKey(String name) {
        return TopicName.SEPARATOR + name;
    }

    private AtomicBatch newBatch() {
        return new AtomicBatch(shard.identity().storeHost());
    }

    /**
     * Makes the batch check the epoch again when it is stored, because an admitted write may reach the shard only
     * after the next epoch has been opened.
     */
    private static AtomicBatch fenced(AtomicBatch batch, long writeEpoch) {
        if (writeEpoch != UNFENCED) {
            batch.require(decision -> {
                long current = storedEpoch(decision);
                if (current != writeEpoch) {
                    throw new RejectedException(
                            ErrorCode.STOPPED, "MQTT epoch: " + writeEpoch + " (expected: " + current + ")");
                }
            });
        }
        return batch;
    }

    private static void submit(Client client, Command command, Callback<?> callback) {
        if (!client.submit(command)) {
            callback.onRejected(RejectedException.busy());
        }
    }
}
