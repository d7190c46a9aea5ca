package io.ternmq.server.wiring;

import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRouter;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.server.settings.NewShard;
import io.ternmq.server.settings.ShardPlan;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of a server without a cluster. The directory of a shard is the record of its existence, so a restart
 * completes an interrupted {@link #add}. Thread-safe.
 */
public final class StandaloneShards implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandaloneShards.class);

    private final NodeRuntime runtime;
    private final NewShard newShard;
    private final List<StandaloneShard> opened = new CopyOnWriteArrayList<>();
    private final List<ShardServer> serving = new CopyOnWriteArrayList<>();
    private boolean isClosed;

    public StandaloneShards(NodeRuntime runtime, NewShard newShard) {
        this.runtime = runtime;
        this.newShard = newShard;
    }

    /** Recovers and serves the shards. Call {@link #close} even if this method throws. */
    public synchronized void start(List<ShardPlan> plans) throws IOException {
        for (ShardPlan plan : plans) {
            opened.add(new StandaloneShard(runtime, plan, opened));
        }
        // Shard 0 starts first, because it stores the user accounts.
        opened.forEach(this::serve);
    }

    private void serve(StandaloneShard shard) {
        serving.add(shard.serve(runtime, opened, new StandaloneCluster(runtime.inspector(), this)));
    }

    /** Returns a live view, indexed by shard number. */
    public List<ShardServer> serving() {
        return Collections.unmodifiableList(serving);
    }

    /** See {@link io.ternmq.admin.ClusterAdmin#addShard}. */
    synchronized boolean add(int shardCount) {
        if (isClosed) {
            throw new RejectedException(ErrorCode.STOPPED, "the server is stopping");
        }
        int number = serving.size();
        NewShard.checkCount(shardCount, number);
        ShardServer metadata = serving.get(0);
        if (shardCount > number) {
            String problem = newShard.portProblem(number, false);
            if (problem != null) {
                throw new RejectedException(ErrorCode.ILLEGAL, problem);
            }
            metadata.recordShardCount(number);
            open(number);
            metadata.coordinateShards();
            LOG.info("Added shard {}", number);
        }
        if (shardCount > 1) {
            metadata.recordShardCount(shardCount);
        }
        return shardCount > number;
    }

    private void open(int number) {
        ShardRouter router = runtime.node().router();
        try {
            ShardPlan plan = newShard.create(number);
            var shard = new StandaloneShard(runtime, plan, opened);
            router.resize(
                    number + 1,
                    added -> ShardHandle.unreplicated(added, plan.remoting().brokerName()));
            try {
                serve(shard);
            } catch (RuntimeException failure) {
                router.resize(number, router::shard);
                shard.close();
                throw failure;
            }
            opened.add(shard);
        } catch (IOException | RuntimeException failure) {
            LOG.error("Failed to start shard {}", number, failure);
            throw new RejectedException(
                    ErrorCode.FAILED,
                    "shard " + number + " did not start: " + failure.getMessage()
                            + "; repeat the request or restart the server to complete it");
        }
    }

    /** Closes every shard, even if one of them fails to flush. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        closeFrom(0);
    }

    private void closeFrom(int number) {
        if (number == serving.size()) {
            opened.stream().skip(number).forEach(StandaloneShard::close);
            return;
        }
        try {
            serving.get(number).close();
        } finally {
            closeFrom(number + 1);
        }
    }
}
