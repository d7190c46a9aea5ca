package io.ternmq.broker.admin;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.AddedShard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.ShardCountChanges;
import io.ternmq.shard.command.StateCommand;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.agrona.concurrent.EpochClock;
import org.slf4j.LoggerFactory;

/**
 * Stores the server's shard count in the metadata shard, which fixes the partition maps of its topics. A server that
 * has only ever had one shard stores none, because a new cluster may take over its directory and spread its topics over
 * more shards. Not thread-safe.
 */
public final class ShardCountRecorder {
    private final BooleanSupplier knowsAllShards;
    private final IntPredicate hasLeader;
    private final RateLimitedLog log;

    /** @param hasLeader tests a shard by its number */
    public ShardCountRecorder(BooleanSupplier knowsAllShards, IntPredicate hasLeader, EpochClock clock) {
        this.hasLeader = hasLeader;
        this.knowsAllShards = knowsAllShards;
        this.log = new RateLimitedLog(LoggerFactory.getLogger(ShardCountRecorder.class), clock);
    }

    /** Stores the count before clients create topics, or else as soon as possible. Call on the metadata shard. */
    public void start(AdminExecutor executor) {
        boolean _ = executor.callAs(Principal.OWNER, admin -> {
            work(admin);
            return true;
        });
        executor.schedulePeriodic(MetadataReplicator.EVERY_MS, this::work);
    }

    /** Stores the count, even a count of one. Throws a rejection. */
    public static void record(AdminExecutor executor, int count) {
        change(executor, decision -> ShardCountChanges.set(decision, count));
    }

    /** See {@link ShardCountChanges#beginAddition}. */
    public static void beginAddition(AdminExecutor executor, AddedShard added) {
        change(executor, decision -> ShardCountChanges.beginAddition(decision, added));
    }

    private static void change(AdminExecutor executor, Predicate<Decision> rule) {
        boolean _ = executor.callAs(Principal.OWNER, admin -> {
            change(admin.shard(), rule);
            return true;
        });
    }

    /** Repeats the rule until it returns true. */
    private static void change(ShardAccess shard, Predicate<Decision> rule) {
        boolean isDone = false;
        while (!isDone) {
            isDone = shard.execute(outcome -> StateCommand.write(outcome, rule::test));
        }
    }

    void work(AdminService admin) {
        if (!knowsAllShards.getAsBoolean()) {
            return;
        }
        ShardAccess shard = admin.shard();
        int count = shard.broker().peerShards().size() + 1;
        int stored = shard.catalog().shardCount();
        if (count == 1 || count == stored) {
            return;
        }
        AddedShard added = shard.catalog().table().get(Catalog.ADDED_SHARD);
        // This node may not have started an added shard yet, and new topics must not get one that has no leader.
        if (added != null && (count < stored || (count == added.number() + 1 && !hasLeader.test(added.number())))) {
            return;
        }
        try {
            change(shard, decision -> ShardCountChanges.set(decision, count));
        } catch (RejectedException e) {
            if (e.errorCode() == ErrorCode.STOPPED) {
                throw e;
            }
            log.warn("rejected", "Cannot store the partition maps, retrying: " + e.detail());
        }
    }
}
