package io.ternmq.node.gateway;

import io.ternmq.broker.core.FollowerReads;
import io.ternmq.broker.request.Client;
import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.message.RecordSink;
import io.ternmq.protocol.request.Callback;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves reads from this node's replicas. The leader still authorizes and plans every read, and returns only the
 * records' locations. This node advertises its replicas to the leader in periodic offers. Thread-safe.
 */
public final class ReplicaReads {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaReads.class);

    private static final long OFFER_MS = 500;

    /**
     * This node periodically tells the leader whether its replica can serve reads. After a failed read, this many of
     * those reports say that it cannot.
     */
    private static final int OFFERS_AFTER_FAILURE = 20;

    private final Node node;
    private final String host;
    private final String zone;
    private final long lagMin;
    private final List<Source> sources = new CopyOnWriteArrayList<>();
    private final AtomicLongArray unreportedCounts = new AtomicLongArray(ShardRouter.SHARDS_MAX);
    private final AtomicIntegerArray suspendedOffers = new AtomicIntegerArray(ShardRouter.SHARDS_MAX);

    /**
     * One shard on this node.
     *
     * @param name this node's broker address for the shard
     * @param port the port for consumers
     * @param log supplies null while this node has no open replica
     */
    public record Source(String name, int port, Supplier<@Nullable CommitLog> log) {}

    record OfferReads(FollowerReads.Offer offer) implements ShardRequest<Boolean> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            shard.broker().followerReads().onOffer(offer);
            callback.onSuccess(true);
        }
    }

    /**
     * @param host the advertised host
     * @param zone this node's; empty for none
     * @param lagMin this node serves a consumer only if the consumer lags by at least this many messages in the queue
     */
    public ReplicaReads(Node node, String host, String zone, long lagMin) {
        this.zone = zone;
        this.node = node;
        this.host = host;
        this.lagMin = lagMin;
    }

    /** Serves the reads of the next shard. Add the first one before {@link #start}. */
    public void add(Source source) {
        sources.add(source);
    }

    /** Starts advertising this node's replicas to the leaders periodically, until the node closes. */
    public void start() {
        if (!sources.isEmpty()) {
            node.internalCaller().callerLoop().later(OFFER_MS, this::start);
            IntStream.range(0, sources.size()).forEach(this::offer);
        }
    }

    private void offer(int shard) {
        ShardHandle handle = node.router().shard(shard);
        if (handle.state() == ShardHandle.State.LEADERLESS) {
            return;
        }
        int followed = IntStream.range(0, sources.size())
                .filter(number -> followerLog(number) != null)
                .map(number -> 1 << number)
                .sum();
        CommitLog log = followerLog(shard);
        boolean isSuspended = suspendedOffers.getAndUpdate(shard, count -> Math.max(0, count - 1)) > 0;
        var offer = new FollowerReads.Offer(
                name(shard),
                host,
                sources.get(shard).port(),
                followed,
                lagMin,
                log == null || isSuspended ? 0 : log.committedPosition(),
                unreportedCounts.getAndSet(shard, 0),
                zone,
                handle.local() != null);
        // The result is ignored: if this offer is lost, the next one replaces it.
        var _ = node.callAsync(handle, node.internalCaller(), new OfferReads(offer));
    }

    private @Nullable CommitLog followerLog(int shard) {
        return node.router().shard(shard).local() == null
                ? sources.get(shard).log().get()
                : null;
    }

    /**
     * Returns the name under which this node advertises its replica to the shard's leader; empty if this node serves no
     * reads.
     */
    String name(int shard) {
        return shard >= sources.size() ? "" : sources.get(shard).name();
    }

    void read(int shard, long[] locations, RecordSink sink, Consumer<Boolean> done) {
        boolean isAccepted = node.readers().submit(scratch -> {
            boolean[] isRead = {false};
            try {
                CommitLog log = sources.get(shard).log().get();
                boolean _ = log != null
                        && log.readIfOpen(open -> isRead[0] = open.reader().readLocated(locations, sink, scratch));
            } finally {
                onRead(shard, isRead[0], locations);
                done.accept(isRead[0]);
            }
        });
        if (!isAccepted) {
            onRead(shard, false, locations);
            done.accept(false);
        }
    }

    private void onRead(int shard, boolean isRead, long[] locations) {
        if (isRead) {
            unreportedCounts.addAndGet(shard, locations.length / LogReader.LONGS_PER_LOCATION);
        } else if (suspendedOffers.getAndSet(shard, OFFERS_AFTER_FAILURE) == 0) {
            LOG.warn(
                    "Failed to read at position {} of {} for a consumer; the leader serves the reads for {} s",
                    locations[0],
                    node.router().shard(shard).brokerName(),
                    OFFERS_AFTER_FAILURE * OFFER_MS / 1_000);
            offer(shard);
        }
    }
}
