package io.ternmq.mqtt.session;

import io.ternmq.admin.MessageKeys;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.message.MqttOrigin;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.PubSub;
import io.ternmq.pubsub.Publication;
import io.ternmq.pubsub.PublicationBatch;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the messages that clients publish. Confined to the MQTT event loop. */
public final class PublishService {
    private static final Logger LOG = LoggerFactory.getLogger(PublishService.class);

    /** While the memory budget is exhausted, a session may have at most this many QoS 2 messages awaiting PUBREL. */
    private static final int UNRELEASED_MAX_WHILE_FULL = 32;

    private static final long LOAD_WAIT_MS = 20;
    private static final int LOAD_WAITS_MAX = 500;

    private final PubSub pubSub;
    private final MqttSessions sessions;
    private final RateLimitedLog warnings;
    private final Predicate<String> needsOwnTopic;
    private final DelayedRetained delayed;

    public PublishService(PubSub pubSub, MqttSessions sessions) {
        this.pubSub = pubSub;
        this.sessions = sessions;
        this.needsOwnTopic = sessions.subscriptions()::hasSharedOn;
        this.warnings = new RateLimitedLog(LOG, pubSub::nowMs);
        this.delayed = new DelayedRetained(sessions.context(), this);
    }

    /** Call once per second. */
    public void sweep() {
        delayed.sweep();
    }

    /**
     * The publisher of a message.
     *
     * @param session null for a will or a delayed message; these may outlive the session, so a rejection cannot be
     *     reported to the client
     * @param user whose permissions are checked
     * @param userName the user that has published the message; empty on a server without users
     * @param isDue whether the message is a delayed one, which its topic has accepted earlier
     */
    public record Sender(
            String clientId,
            @Nullable MqttSession session,
            Principal user,
            String userName,
            HostAddress address,
            boolean isDue) {
        public Sender(String clientId, @Nullable MqttSession session, Principal user, HostAddress address) {
            this(clientId, session, user, user.name(), address, false);
        }

        boolean isWill() {
            return session == null;
        }
    }

    /**
     * Stores a message. QoS 2 messages are deduplicated, because the client resends them until acknowledged, possibly
     * on another connection. The QoS 2 packet id and any retained copy are stored atomically with the message.
     *
     * @param packetId the packet id for QoS 2; 0 otherwise
     */
    public void publish(Sender from, PublishContent content, int packetId, Callback<Boolean> callback) {
        MqttSession session = from.session();
        if (packetId == 0 || session == null) {
            store(from, content, packetId, callback);
        } else if (session.received().containsKey(packetId)) {
            callback.onSuccess(true); // A duplicate: the client missed the PUBREC.
        } else {
            Callback<Boolean> all = session.pendingPublishes().begin(packetId, callback);
            if (all != null) {
                store(from, content, packetId, all);
            }
        }
    }

    private void store(Sender from, PublishContent content, int packetId, Callback<Boolean> callback) {
        MqttSession session = from.session();
        RejectedException error = packetId == 0 || session == null ? null : checkPacketIdMemory(session);
        if (error == null && content.isRetainedLater()) {
            String topic = place(content.topic()).topic();
            delayed.admit(
                    from, content, topic, callback.after(ready -> store(from, content, packetId, false, callback)));
            return;
        }
        if (error == null && needsPage(content)) {
            BooleanSupplier isAwaited = session == null ? () -> true : session.keepsConnection();
            sessions.retained().pages().load(content.topic(), isAwaited, () -> {
                if (isAwaited.getAsBoolean()) {
                    store(from, content, packetId, callback);
                } else { // The message could overtake those of the client's next connection.
                    callback.onUnknown("the connection has ended");
                }
            });
            return;
        }
        Charge reserved = pubSub.memory().newCharge(MemoryUse.METADATA);
        if (error == null && content.isRetained() && content.payload().length > 0) {
            error = sessions.reserveRetained(
                    new Owner(from.user().name(), from.address(), from.clientId()), content.topic(), reserved);
        }
        if (error == null) {
            store(from, content, packetId, content.isRetained(), new ReservationCallback<>(reserved, callback));
        } else if (content.qos() == 0 || from.isWill()) {
            // A rejection of a will or a QoS 0 message cannot be reported, so at least deliver it to current
            // subscribers.
            warnings.warn(
                    "not retained",
                    "Delivered a message of the MQTT client '" + from.clientId() + "' without retaining it: "
                            + error.detail());
            store(from, content, packetId, false, callback);
        } else {
            callback.onRejected(error);
        }
    }

    private boolean needsPage(PublishContent content) {
        return content.isRetained() && content.payload().length > 0 && sessions.needsPageToRetain(content.topic());
    }

    private @Nullable RejectedException checkPacketIdMemory(MqttSession session) {
        MemoryAccount memory = pubSub.memory();
        MemoryUse use = Subscriptions.useOf(session);
        boolean fits = session.received().size() < UNRELEASED_MAX_WHILE_FULL
                || memory.hasCapacity(use, MqttDelivery.HEAP_BYTES);
        return fits ? null : RejectedException.overBudget(memory, use);
    }

    private void store(Sender from, PublishContent content, int packetId, boolean retains, Callback<Boolean> callback) {
        MqttSession session = from.session();
        SessionQueue queue = session == null ? null : session.queue();
        String receipt = packetId > 0 && queue != null ? Receipts.key(queue, packetId) : null;
        Publication publication = publication(from, content, retains, receipt);
        pubSub.publisher()
                .publish(
                        from.user(),
                        from.clientId(),
                        from.isWill(),
                        publication,
                        content.isRetainedLater() ? place(content.topic()).topic() : publication.topic(),
                        () -> session == null || !session.received().containsKey(packetId),
                        callback.after(published -> {
                            if (packetId > 0 && session != null && !published.isDuplicate()) {
                                sessions.received(session, packetId, published.shard());
                            }
                            if (retains && !published.isDuplicate()) {
                                sessions.retainedMessages()
                                        .stored(
                                                published.shard(),
                                                content.topic(),
                                                published.retained(),
                                                () -> callback.onSuccess(true));
                            } else {
                                callback.onSuccess(true);
                            }
                        }));
    }

    /**
     * Returns an empty batch for messages that {@linkplain PublishContent#mayShareBatchWith may share one} with this
     * message, or null if they must be published one by one.
     */
    public @Nullable PublicationBatch newBatch(Sender from, PublishContent content) {
        return pubSub.publisher().newBatch(from.user(), from.clientId(), publication(from, content, false, null));
    }

    private Publication publication(Sender from, PublishContent content, boolean retains, @Nullable String receipt) {
        TopicName target = content.isRetainedLater() ? DelayedRetained.TARGET : place(content.topic());
        Map<String, String> properties = content.recordProperties(target, from.clientId());
        addOrigin(from.clientId(), from.userName(), properties);
        return new Publication(
                content.topic(),
                target.topic(),
                content.payload(),
                properties,
                retains,
                receipt,
                from.address(),
                pubSub.nowMs(),
                from.isDue());
    }

    /** Adds the optional properties that name a message's publisher. */
    private void addOrigin(String clientId, String userName, Map<String, String> properties) {
        FleetSettings fleet = sessions.fleet();
        if (fleet.recordsUser() && !userName.isEmpty()) {
            properties.put(MqttOrigin.USER, userName);
        }
        if (fleet.keysByClientId() && MessageKeys.isValid(clientId)) {
            properties.put(PropertyNames.KEYS, MessageKeys.escape(clientId));
        }
    }

    /** Returns whether an operator has closed the topic that would store the message. */
    public boolean isReadOnly(PublishContent content) {
        return pubSub.publisher().isReadOnly(place(content.topic()).topic());
    }

    private TopicName place(String name) {
        return pubSub.mapping().place(name, needsOwnTopic);
    }

    /**
     * Returns whether publishing the message may have to create a topic or load a page first. Later messages could
     * overtake it meanwhile.
     */
    public boolean mayBeOvertaken(PublishContent content) {
        return pubSub.publisher().mayCreate(place(content.topic()).topic(), content.topic()) || needsPage(content);
    }

    /** Releases a QoS 2 packet id, and completes once that is persisted. */
    public void release(MqttSession session, int packetId, Callback<Boolean> callback) {
        release(session, packetId, callback, LOAD_WAITS_MAX);
    }

    /**
     * Releases a QoS 2 packet id. If the id is unknown, waits until the stored ids of all shards have been loaded.
     * Without this wait, the id could remain stored, and the client's next message with that id would be dropped as a
     * duplicate.
     */
    @SuppressWarnings("ReferenceEquality") // the same instance is meant
    private void release(MqttSession session, int packetId, Callback<Boolean> callback, int waitsLeft) {
        SessionQueue queue = session.queue();
        Integer shard = session.received().get(packetId);
        if (queue != null && shard != null) {
            pubSub.publisher()
                    .removeReceipts(
                            shard,
                            List.of(Receipts.key(queue, packetId)),
                            callback.after(stored -> callback.onSuccess(session.removeReceived(packetId))));
        } else if (queue == null || pubSub.publisher().isLoaded()) {
            callback.onSuccess(session.removeReceived(packetId));
        } else if (waitsLeft == 0) {
            callback.onUnknown("a shard is unavailable");
        } else {
            SessionConnection asking = session.connection();
            pubSub.later(LOAD_WAIT_MS, () -> {
                if (session.connection() == asking) {
                    release(session, packetId, callback, waitsLeft - 1);
                } else { // The client's connection has changed, so the packet id may by now belong to a new message.
                    callback.onUnknown("the connection has ended");
                }
            });
        }
    }
}
