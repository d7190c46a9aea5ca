package io.ternmq.server.wiring;

import io.ternmq.broker.admin.MetadataShardView;
import io.ternmq.broker.core.Cluster;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.core.Replicas;
import io.ternmq.broker.request.CommittedReplies;
import io.ternmq.cluster.config.ShardSpec;
import io.ternmq.cluster.replica.ShardReads;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.storage.DiskDirectory;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.remoting.RemotingSettings;
import io.ternmq.server.settings.ShardPlan;
import io.ternmq.shard.Shard;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.ShardSettings;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An open shard of a server without a cluster. The server's other shards read this shard's metadata and log through
 * this object. Thread-safe.
 */
public final class StandaloneShard implements MetadataShardView, PeerShardReader {
    private final ShardPlan plan;
    private final ShardLog log;
    private final Shard shard;
    private final CommittedReplies replies = new CommittedReplies();
    private @Nullable ShardAdapters adapters;
    private volatile Others others = new Others(0, List.of(), List.of());

    /** The other shards at a time when the server had {@code allCount} shards. */
    private record Others(int allCount, List<PeerShard> peers, List<PeerShardReader> readers) {}

    /**
     * Recovers the shard's log.
     *
     * @param earlier the shards with lower numbers
     */
    StandaloneShard(NodeRuntime runtime, ShardPlan plan, List<StandaloneShard> earlier) throws IOException {
        this.plan = plan;
        ShardSettings settings = plan.storage().withMemory(runtime.budget());
        var events = new ShardEvents(runtime.plan().dataDirectory(), replies);
        var directory = DiskDirectory.open(plan.logDirectory());
        this.log = ShardLog.open(settings, directory, runtime.clock(), events);
        try {
            Catalog metadata =
                    earlier.isEmpty() ? log.catalog() : earlier.get(0).catalog();
            this.shard = Shard.lead(
                    runtime.settingsToLead(plan.number(), log, metadata.featureLevel()),
                    log,
                    runtime.clock(),
                    runtime.nanoClock(),
                    events);
        } catch (RuntimeException | Error e) {
            log.close();
            throw e;
        }
    }

    /** @param all the server's shards, indexed by number; grows when a shard is added */
    ShardServer serve(NodeRuntime runtime, List<StandaloneShard> all, Cluster operations) {
        var view = new ClusterView(
                () -> Replicas.NONE,
                () -> others(all).peers,
                () -> true,
                () -> others(all).readers,
                number() == 0 ? null : all.get(0),
                operations,
                () -> adapters = new ShardAdapters(runtime, plan, null));
        return ShardServer.start(runtime, plan, shard, replies, view);
    }

    private Others others(List<StandaloneShard> all) {
        Others known = others;
        if (known.allCount != all.size()) {
            List<StandaloneShard> now = List.copyOf(all);
            List<StandaloneShard> rest =
                    now.stream().filter(other -> other != this).toList();
            known = new Others(
                    now.size(), rest.stream().map(other -> other.asPeerOf(this)).toList(), List.copyOf(rest));
            others = known;
        }
        return known;
    }

    private PeerShard asPeerOf(StandaloneShard other) {
        RemotingSettings remoting = plan.remoting();
        return new PeerShard(
                number(),
                remoting.brokerName(),
                remoting.advertisedHost() + ":" + remoting.brokerPort(),
                "",
                (number() - other.number()) * ShardSpec.PORTS_APART,
                catalog());
    }

    @Override
    public int number() {
        return plan.number();
    }

    @Override
    public Catalog catalog() {
        return log.catalog();
    }

    @Override
    public long position() {
        return log.log().committedPosition();
    }

    @Override
    public boolean isRemote() {
        return false;
    }

    @Override
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> consumer, ReadScratch scratch) {
        return reads().read(tail, from, consumer, scratch);
    }

    @Override
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        return reads().find(positions, found, scratch);
    }

    private ShardReads reads() {
        return new ShardReads(log::log, log::catalog, () -> true);
    }

    /** Closes the ports and the log, unless this shard's {@link ShardServer} has already closed them. */
    public void close() {
        if (adapters != null) {
            adapters.close();
        }
        shard.close();
    }
}
