package io.ternmq.mqtt.connection;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.admin.common.DiscardReason;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.mqtt.legacy.StoredWillText;
import io.ternmq.mqtt.message.PublishContent;
import io.ternmq.mqtt.session.PublishService;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.message.HostAddress;
import io.ternmq.protocol.mqtt.TopicName;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.AtomicBatch;
import io.ternmq.pubsub.PubSub;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wills of all clients. Each is stored as the row {@code will/CLIENT} before the CONNACK, so the next leader or the
 * restarted server publishes it if the client does not return. The row is removed after the will is published, so a
 * crash in between publishes it twice.
 *
 * <p>Wills share the stored state with sessions and retained messages, so they are limited to
 * {@code mqtt.wills-size-max}. Large wills may use only the first half of that limit. Event loop only.
 */
public final class Wills {
    /** By client id. */
    public static final StateType<StoredWill> ROWS =
            StateType.of(StateKind.MQTT_WILL, StoredWill.class, new StoredWillText());

    private static final Logger LOG = LoggerFactory.getLogger(Wills.class);

    /** An upper bound of the fixed heap overhead that the shard charges for each stored will. */
    private static final int ROW_HEAP_BYTES = 500;

    private static final int HEAP_BYTES_PER_STORED_BYTE = 12;

    /** Each will message counts as at least this many bytes, so that the size limit also bounds their number. */
    private static final int STORED_BYTES_MIN = 256;

    private static final int SMALL_BYTES_MAX = 4 * 1024;

    /** Limits the will messages published per sweep, because after a restart all may be due in the same second. */
    private static final int PER_SWEEP_MAX = 2_000;

    private static final long RETRY_MS = 2_000;

    private final MqttConnections connections;
    private final PubSub pubSub;
    private final Map<String, LastWill> byClientId = new HashMap<>();
    private final NavigableSet<LastWill> byDueTime =
            new TreeSet<>(Comparator.<LastWill>comparingLong(will -> will.dueMs).thenComparing(will -> will.clientId));

    /** The ids of the clients whose stored will message is out of date. */
    private final Set<String> unsaved = new LinkedHashSet<>();

    private final Owners owners = new Owners();
    private long storedBytes;
    private boolean isClosed;

    Wills(MqttConnections connections, PubSub pubSub) {
        this.connections = connections;
        this.pubSub = pubSub;
    }

    /**
     * Loads the stored wills. None is due immediately, because their clients could not connect while the server was
     * down.
     */
    void restore(long graceMs) {
        long nowMs = pubSub.nowMs();
        StateTable table = pubSub.state().table();
        table.keys(ROWS).forEach(key -> {
            String clientId = key.name(0);
            LastWill will;
            try {
                will = LastWill.of(
                        clientId,
                        Objects.requireNonNull(table.get(key)),
                        pubSub.caller().address(),
                        newCharge());
            } catch (IllegalArgumentException corrupt) {
                LOG.warn(
                        "Ignoring the corrupt stored will of the MQTT client '{}': {}", clientId, corrupt.getMessage());
                return;
            }
            will.charge.add(will.heapBytes());
            setStoredBytes(will, storedBytes(clientId, will.stored()));
            byClientId.put(clientId, will);
            if (will.dueMs > nowMs && will.dueMs != LastWill.NOT_DUE) {
                schedule(will, will.dueMs);
                return;
            }
            long delayMs = will.dueMs == LastWill.NOT_DUE ? TimeUnit.SECONDS.toMillis(will.delayS()) : 0;
            will.graceEndMs = nowMs + graceMs;
            schedule(will, nowMs + Math.max(graceMs, delayMs));
            if (delayMs > graceMs) {
                unsaved.add(clientId); // Stores the due time; otherwise each restart would begin the delay again.
            }
        });
    }

    private Charge newCharge() {
        return pubSub.memory().newCharge(MemoryUse.SUBSCRIPTIONS);
    }

    /**
     * Checks the will of a CONNECT and charges its memory. The caller must {@link #trigger} or {@link #discard} it.
     *
     * @throws PacketRejection if the CONNECT is to be rejected
     */
    LastWill admit(String clientId, Principal login, HostAddress address, Will requested) {
        LastWill will = new LastWill(clientId, login.identity(), address, requested, newCharge());
        if (!SysTopics.isBridgeState(clientId, will.content)) {
            authorize(will, user(will));
        }
        long bytes = storedBytes(clientId, will.stored());
        LastWill replaced = byClientId.get(clientId);
        String problem = sizeProblem(bytes, replaced == null ? 0 : replaced.storedBytes);
        if (problem != null && bytes > SMALL_BYTES_MAX) {
            pubSub.memory().limits().hit(LimitKind.MQTT_WILLS, clientId);
            throw new PacketRejection(ReasonCode.QUOTA_EXCEEDED, problem);
        }
        if (!will.charge.tryAdd(new Owner(login.name(), address, clientId), will.heapBytes())) {
            throw new PacketRejection(
                    ReasonCode.QUOTA_EXCEEDED, pubSub.memory().reportRejection(MemoryUse.SUBSCRIPTIONS, clientId));
        }
        return will;
    }

    private static long storedBytes(String clientId, StoredWill row) {
        return Math.max(STORED_BYTES_MIN, (long) ByteBufUtil.utf8Bytes(clientId) + row.sizeBytes());
    }

    long storedBytes() {
        return storedBytes;
    }

    /** Wills leave half of their category's reserve to the sessions, except for those of small parties. */
    private boolean mayStore(LastWill will, long bytes, long rowBytes) {
        MemoryAccount memory = pubSub.memory();
        long sessionsBytes = memory.budget().reservedBytes(MemoryUse.METADATA) / 2;
        long freeBytes = Math.max(0, memory.availableBytes(MemoryUse.METADATA) - sessionsBytes) * bytes / rowBytes;
        Owner owner = new Owner("", will.address, will.clientId);
        return owners.admits(owner.party(), bytes, storedBytes, storedBytes + freeBytes, SMALL_BYTES_MAX * 4L)
                && memory.admits(MemoryUse.METADATA, owner, rowBytes);
    }

    private void setStoredBytes(LastWill will, long bytes) {
        owners.release(Owner.of(will.address).party(), will.storedBytes - bytes);
        storedBytes += bytes - will.storedBytes;
        will.storedBytes = bytes;
    }

    /** Returns an error message if a will of this size may not be stored, or else null. */
    private @Nullable String sizeProblem(long bytes, long replacedBytes) {
        boolean isLarge = bytes > SMALL_BYTES_MAX;
        long bytesMax = connections.limits().willsBytesMax() / (isLarge ? 2 : 1);
        long totalBytes = storedBytes - replacedBytes + bytes;
        return totalBytes <= bytesMax
                ? null
                : "stored wills: " + totalBytes + " bytes (expected: at most " + bytesMax
                        + (isLarge ? " with a will of over " + SMALL_BYTES_MAX + " bytes" : "")
                        + "; see mqtt.wills-size-max)";
    }

    /** Returns the user who registered the will message. The permissions are current, and outlast the login. */
    private Principal user(LastWill will) {
        return pubSub.access().refresh(pubSub.access().restore(will.identity));
    }

    private PublishContent authorize(LastWill will, Principal user) {
        PublishContent content = PublishTopics.resolve(will.content, will.clientId, connections);
        String topic = TopicName.of(content.topic()).topic();
        if (!user.mayPublish(topic, content.topic(), will.clientId)) {
            throw new PacketRejection(ReasonCode.NOT_AUTHORIZED, "the user may not send to the topic '" + topic + "'");
        }
        return content;
    }

    /**
     * Discards or publishes the will of a client's previous connection, then runs {@code next}. The will is discarded
     * if the client has reconnected in time, and published if its session has ended.
     */
    void settle(String clientId, Principal user, boolean resumesSession, Runnable next) {
        LastWill will = byClientId.get(clientId);
        if (will == null) {
            next.run();
            return;
        }
        will.waiting.add(next);
        long nowMs = pubSub.nowMs();
        boolean isInGrace = nowMs < will.graceEndMs
                && (user.isOfProvider()
                        ? user.hasIdentity(will.identity)
                        : user.identity().equals(will.identity));
        if (will.attempts == 0 && nowMs < will.dueMs && (resumesSession || isInGrace)) {
            discard(will);
        } else if (!will.isPublishing) {
            publish(will);
        }
    }

    /**
     * Stores an admitted will, and then continues. A will that cannot be stored is kept in memory, so that a full
     * server does not lock its devices out. Wills use at most half of the memory reserved for stored state.
     */
    void arm(LastWill will, long sessionExpiryS, Runnable next) {
        will.sessionExpiryS = sessionExpiryS;
        byClientId.put(will.clientId, will);
        StoredWill row = will.stored();
        long bytes = storedBytes(will.clientId, row);
        long rowBytes = ROW_HEAP_BYTES
                + (long) HEAP_BYTES_PER_STORED_BYTE * (ByteBufUtil.utf8Bytes(will.clientId) + row.sizeBytes());
        Charge reserved = pubSub.memory().newCharge(MemoryUse.METADATA);
        Consumer<@Nullable String> done = problem -> {
            reserved.resize(0);
            if (problem != null) {
                connections.warn(
                        "will not stored",
                        "The will of the MQTT client '" + will.clientId + "' may not survive a restart",
                        problem);
            }
            next.run();
        };
        String tooLarge = sizeProblem(bytes, 0);
        if (tooLarge != null) {
            pubSub.memory().limits().hit(LimitKind.MQTT_WILLS, will.clientId);
            done.accept(tooLarge);
        } else if (mayStore(will, bytes, rowBytes)) {
            reserved.add(rowBytes);
            will.isStored = true;
            setStoredBytes(will, bytes);
            write(will.clientId, row, done);
        } else {
            done.accept(pubSub.memory().reportRejection(MemoryUse.METADATA, will.clientId));
        }
    }

    /** Publishes the will of a lost connection after its delay, or when its session ends if that is earlier. */
    void trigger(LastWill will, long sessionExpiryS) {
        will.sessionExpiryS = sessionExpiryS;
        long delayMs = TimeUnit.SECONDS.toMillis(will.delayS());
        if (isClosed) {
            discard(will);
        } else if (delayMs == 0) {
            publish(will);
        } else {
            schedule(will, pubSub.nowMs() + delayMs);
            if (will.isStored) {
                save(will.clientId);
            }
        }
    }

    /** Publishes the client's delayed will now, because an administrator has deleted its session. */
    void sessionDeleted(String clientId) {
        LastWill will = byClientId.get(clientId);
        if (will != null && !will.isPublishing) {
            publish(will);
        }
    }

    private void schedule(LastWill will, long dueMs) {
        byDueTime.remove(will);
        will.dueMs = dueMs;
        byDueTime.add(will);
    }

    private void publish(LastWill will) {
        byDueTime.remove(will);
        if (SysTopics.isBridgeState(will.clientId, will.content)) {
            connections.sys().setBridgeState(will.content);
            discard(will);
            return;
        }
        Principal user = user(will);
        PublishContent content;
        try {
            content = authorize(will, user);
        } catch (PacketRejection rejection) {
            boolean isDenied = rejection.reason() == ReasonCode.NOT_AUTHORIZED;
            drop(will, isDenied ? DiscardReason.MQTT_NOT_AUTHORIZED : DiscardReason.UNDELIVERABLE, rejection.detail());
            return;
        }
        will.isPublishing = true;
        will.attempts++;
        PublishService.Sender sender = new PublishService.Sender(will.clientId, null, user, will.address);
        connections.publishing().publish(sender, content, 0, Callback.of(stored -> discard(will), failure -> {
            switch (failure.errorCode().kind()) {
                case BUSY, READ_ONLY, UNAVAILABLE -> retry(will, failure.detail());
                case FORBIDDEN -> {
                    if (connections.publishing().isReadOnly(content)) {
                        retry(will, failure.detail());
                    } else {
                        drop(will, DiscardReason.UNDELIVERABLE, failure.detail());
                    }
                }
                case INVALID, NOT_FOUND -> drop(will, DiscardReason.UNDELIVERABLE, failure.detail());
            }
        }));
    }

    /**
     * Schedules another attempt to publish the will. Drops the will instead if the client
     * has reconnected, because the will would contradict the client's later messages.
     */
    private void retry(LastWill will, String problem) {
        will.isPublishing = false;
        if (isClosed) {
            discard(will);
        } else if (!will.waiting.isEmpty()) {
            drop(will, DiscardReason.UNDELIVERABLE, problem);
        } else {
            schedule(will, pubSub.nowMs() + RETRY_MS);
        }
    }

    private void drop(LastWill will, DiscardReason reason, String problem) {
        pubSub.discards().add(reason, 1);
        connections.warn("will", "Dropped the will of the MQTT client '" + will.clientId + "'", problem);
        discard(will);
    }

    /** Removes the will and its stored row. After {@link #close}, the row is kept for the next leader. */
    void discard(LastWill will) {
        byDueTime.remove(will);
        will.charge.resize(0);
        setStoredBytes(will, 0);
        if (byClientId.remove(will.clientId, will) && will.isStored) {
            save(will.clientId);
        }
        List<Runnable> waiting = List.copyOf(will.waiting);
        will.waiting.clear();
        waiting.forEach(Runnable::run);
    }

    /** Updates or removes the client's stored will message. */
    private void save(String clientId) {
        if (isClosed) {
            return;
        }
        LastWill will = byClientId.get(clientId);
        write(clientId, will == null || !will.isStored ? null : will.stored(), problem -> {});
    }

    /**
     * Writes a row. If that fails, the next sweep tries again.
     *
     * @param row null to remove the row
     * @param done receives null on success, or else the problem
     */
    private void write(String clientId, @Nullable StoredWill row, Consumer<@Nullable String> done) {
        unsaved.remove(clientId);
        AtomicBatch batch = pubSub.state().newBatch();
        if (row == null) {
            batch.remove(ROWS.key(clientId));
        } else {
            batch.putForClient(ROWS.key(clientId), row);
        }
        pubSub.state().store(batch, Callback.of(stored -> done.accept(null), failure -> {
            unsaved.add(clientId);
            done.accept(failure.detail());
        }));
    }

    /** Publishes the wills that are due. Call once per second. */
    void sweep() {
        long nowMs = pubSub.nowMs();
        for (int i = 0; i < PER_SWEEP_MAX && !byDueTime.isEmpty() && byDueTime.first().dueMs <= nowMs; i++) {
            publish(byDueTime.first());
        }
        if (!unsaved.isEmpty()) {
            unsaved.stream().limit(PER_SWEEP_MAX).toList().forEach(this::save);
        }
    }

    /** Stops publishing will messages. The stored ones are kept. */
    void close() {
        isClosed = true;
        byClientId.values().forEach(will -> will.charge.resize(0));
        byDueTime.clear();
    }
}
