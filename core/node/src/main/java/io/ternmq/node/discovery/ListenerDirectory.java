package io.ternmq.node.discovery;

import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ServiceRequest;
import io.ternmq.node.ShardHandle;
import io.ternmq.protocol.request.Callback;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that have a Kafka listener, and the shards that they lead. Each node announces itself to the metadata
 * shard's leader, and gets the other nodes' announcements in return. Nothing is stored. Who leads a shard is taken from
 * that shard's Raft group, because the announcements stop while the metadata shard elects a leader. Thread-safe.
 */
public final class ListenerDirectory {

    /** The leader of a shard during an election. */
    public static final int NO_LEADER = -1;

    private static final long ANNOUNCE_MS = 250;

    /** How long an announcement counts as current. Every running node repeats its own within this time. */
    private static final long LEADER_MS = 1_000;

    /**
     * How long a silent node stays listed. Older clients know only the listed nodes, so the list must outlast an
     * election.
     */
    private static final long LISTED_MS = 10_000;

    private final Node node;
    private final NanoClock clock;
    private final Table known;
    private volatile @Nullable Listener own;
    private volatile IntUnaryOperator raftLeaders = shard -> NO_LEADER;
    private volatile IntFunction<ShardReplicas> localView =
            shard -> new ShardReplicas(shard, List.of(), List.of(), null);

    /**
     * The nodes that store a shard, by the ids of their listeners.
     *
     * @param inSync those that keep up with the leader
     * @param quorum null unless the leader of the metadata shard reports on that shard
     */
    public record ShardReplicas(
            int shard,
            List<Integer> members,
            List<Integer> inSync,
            @Nullable Quorum quorum) {}

    /**
     * What only the leader of the metadata shard knows.
     *
     * @param committed the number of committed entries in the Raft log
     * @param replicas the leader and its followers
     * @param move the change of any shard's replicas that is in progress; null if there is none
     */
    public record Quorum(
            int leader,
            long term,
            long committed,
            List<ReplicaProgress> replicas,
            @Nullable Move move) {}

    /**
     * @param end the index after its last entry in the Raft log
     * @param silentMs the time since its last response
     * @param behindMs the age of the oldest entry that it lacks
     */
    public record ReplicaProgress(int id, long end, long silentMs, long behindMs) {}

    /** The nodes that gain and lose a replica of a shard. */
    public record Move(int shard, List<Integer> added, List<Integer> removed) {}

    /**
     * @param id the same after a restart
     * @param zone null if the node has none
     */
    public record Listener(
            int id, String host, int port, @Nullable String zone) {}

    /**
     * @param ledShards unused, but nodes of version 0.5 expect it in the request
     * @param ageMs the time since the node made the announcement
     */
    record Announcement(Listener listener, List<Integer> ledShards, long ageMs, List<ShardReplicas> replicas) {}

    record Announcements(List<Announcement> all) {}

    record AnnounceListener(Announcement announcement) implements ServiceRequest<Announcements, Table> {

        @Override
        public void executeOn(Table table, Client client, Callback<Announcements> callback) {
            client.principal().requireOperator();
            table.put(announcement);
            callback.onSuccess(new Announcements(table.announcements()));
        }
    }

    /** The latest announcement of each node. */
    static final class Table {

        private final NanoClock clock;
        private final Map<Integer, Entry> entries = new ConcurrentHashMap<>();

        private volatile boolean isComplete;

        private record Entry(
                Listener listener, List<Integer> ledShards, long announcedMs, List<ShardReplicas> replicas) {}

        Table(NanoClock clock) {
            this.clock = clock;
        }

        private long nowMs() {
            return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
        }

        void put(Announcement next) {
            entries.merge(
                    next.listener.id,
                    new Entry(next.listener, next.ledShards, nowMs() - next.ageMs, next.replicas),
                    (old, given) -> given.announcedMs >= old.announcedMs ? given : old);
        }

        /** Call once announcements have been exchanged for so long that every running listener is in the table. */
        void expire() {
            isComplete = true;
            entries.values().removeIf(entry -> nowMs() - entry.announcedMs > LISTED_MS);
        }

        /**
         * Returns the listener for the clients of a shard that another node leads. If that node has no listener, all
         * nodes name the same substitute, which forwards. With two substitutes, a producer's batches could overtake each
         * other.
         *
         * @param leaderId the id that the leader's listener would have, or {@link #NO_LEADER}
         */
        int listenerOf(int leaderId, int ownId) {
            if (leaderId == NO_LEADER || entries.containsKey(leaderId)) {
                return leaderId;
            }
            return isComplete ? entries.keySet().stream().reduce(ownId, Math::min) : NO_LEADER;
        }

        /** Returns the newest announcement first. */
        List<Announcement> announcements() {
            long nowMs = nowMs();
            return entries.values().stream()
                    .map(entry -> new Announcement(
                            entry.listener, entry.ledShards, nowMs - entry.announcedMs, entry.replicas))
                    .sorted(Comparator.comparingLong(Announcement::ageMs))
                    .toList();
        }
    }

    /** Construct it on every node, also on one without a listener, because any node may lead the metadata shard. */
    public ListenerDirectory(Node node, NanoClock clock) {
        this.node = node;
        this.clock = clock;
        this.known = new Table(clock);
        node.serve(new PerShard<>(metadata -> known), AnnounceListener.class);
    }

    /**
     * Call in a cluster. The functions take a shard's number, and must not block.
     *
     * @param byShard knows who is in sync only for the shards that this node leads
     * @param leaders returns the listener id for the address of the shard's leader, or {@link #NO_LEADER}
     */
    public void setReplicas(IntFunction<ShardReplicas> byShard, IntUnaryOperator leaders) {
        raftLeaders = leaders;
        localView = byShard;
    }

    /** Returns what the shard's leader has announced, or else this node's view. Both lists are empty without a cluster. */
    public ShardReplicas replicas(int shard) {
        return known.announcements().stream()
                .filter(announcement -> announcement.ageMs < LEADER_MS)
                .flatMap(announcement -> announcement.replicas.stream())
                .filter(replicas -> replicas.shard == shard)
                .findFirst()
                .orElseGet(() -> localView.apply(shard));
    }

    /** Announces this node's listener from now on. Call once. */
    public void start(Listener listener) {
        own = listener;
        if (isCluster()) {
            node.internalCaller().callerLoop().execute(() -> announce(listener, clock.nanoTime()));
        }
    }

    /** @param reachedSinceNs since when the announcements have succeeded */
    private void announce(Listener listener, long reachedSinceNs) {
        Caller caller = node.internalCaller();
        List<Integer> led = node.router().shards().stream()
                .filter(shard -> shard.local() != null)
                .map(ShardHandle::number)
                .toList();
        var _ = node.router()
                .metadata()
                .call(
                        caller,
                        new AnnounceListener(new Announcement(
                                listener,
                                led,
                                0,
                                led.stream().map(localView::apply).toList())),
                        Callback.<Announcements>of(
                                others -> {
                                    others.all.stream()
                                            .filter(other -> other.ageMs < LISTED_MS)
                                            .forEach(known::put);
                                    if (clock.nanoTime() - reachedSinceNs > TimeUnit.MILLISECONDS.toNanos(LEADER_MS)) {
                                        known.expire();
                                    }
                                    caller.later(ANNOUNCE_MS, () -> announce(listener, reachedSinceNs));
                                },
                                failure -> caller.later(ANNOUNCE_MS, () -> announce(listener, clock.nanoTime()))));
    }

    public boolean isCluster() {
        return node.router().metadata().isReplicated();
    }

    public Listener own() {
        return Objects.requireNonNull(own, "not started");
    }

    /** Returns the listeners sorted by id, including this node's. */
    public List<Listener> listeners() {
        Map<Integer, Listener> byId = new TreeMap<>();
        known.announcements().forEach(announcement -> byId.put(announcement.listener.id, announcement.listener));
        byId.put(own().id, own());
        return List.copyOf(byId.values());
    }

    /** Returns the id of the listener that a shard's clients should use, or {@link #NO_LEADER} if it is not known. */
    public int leader(int shard) {
        return switch (node.router().shard(shard).state()) {
            case LOCAL -> own().id;
            case LEADERLESS -> NO_LEADER;
            case REMOTE -> known.listenerOf(raftLeaders.applyAsInt(shard), own().id);
        };
    }
}
