package io.ternmq.mqtt;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.node.Caller;
import io.ternmq.node.Cancellable;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardLeader;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.codec.RecordCodec;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.pubsub.LoggingCallback;
import io.ternmq.shard.ShardLog;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.tail.FoundRecord;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The shard of another fixture, as a cluster node reaches it: through a replica that can lag, and through a link to its
 * leader that encodes every request and result and can lose them.
 */
final class FixturePeer implements PeerShardReader, ShardLeader {
    private static final long NOT_LAGGING = Long.MAX_VALUE;

    /** Whether it is read as if only other nodes had it. */
    volatile boolean isRemote;

    /** Whether the leader rejects all requests, as one of an earlier release does. */
    volatile boolean isUnreachable;

    /** The number of next writes that the leader executes without the caller hearing of it. */
    final AtomicInteger responsesToLose = new AtomicInteger();

    /** The number of next writes that are delayed until {@link #deliverLate}, while the caller gives up on them. */
    final AtomicInteger requestsToDelay = new AtomicInteger();

    /** The number of next writes that are rejected without being sent, as by a link with too many pending bytes. */
    final AtomicInteger requestsToReject = new AtomicInteger();

    private final int number;
    private final MqttFixture leader;
    private final List<Runnable> delayed = new CopyOnWriteArrayList<>();
    private volatile long replicaEnd = NOT_LAGGING;

    FixturePeer(int number, MqttFixture leader) {
        this.number = number;
        this.leader = leader;
    }

    ShardHandle newHandle() {
        var handle = ShardHandle.replicated(
                number, "broker-a-shard-" + number, () -> leader.broker().catalog(), System::nanoTime);
        handle.follow(this);
        return handle;
    }

    /** From now on the replica learns of no further commit. */
    void freezeReplica() {
        replicaEnd = position();
    }

    void deliverLate() {
        delayed.forEach(Runnable::run);
        delayed.clear();
    }

    @Override
    public <R> Cancellable attempt(Caller caller, ShardRequest<R> request, Callback<? super R> callback) {
        if (isUnreachable) {
            callback.onRejected(new RejectedException(ErrorCode.FAILED, "the leader runs an earlier release"));
            return () -> {};
        }
        ShardRequest<R> sent = overTheWire(request);
        boolean isWrite = request.getClass().getSimpleName().equals("WriteHome");
        if (isWrite && takeOne(requestsToReject)) {
            callback.onRejected(RejectedException.busy());
            return () -> {};
        }
        if (isWrite && takeOne(requestsToDelay)) {
            delayed.add(() -> caller.callerLoop().execute(() -> {
                var _ = leader.asShard(number).attempt(caller, sent, new LoggingCallback<>("a late write"));
            }));
            caller.callerLoop().later(50, () -> callback.onUnknown("the request timed out"));
            return () -> {};
        }
        boolean isLost = isWrite && takeOne(responsesToLose);
        return leader.asShard(number).attempt(caller, sent, callback.<R>after(result -> {
            if (isLost) {
                callback.onUnknown("the connection to the leader was lost");
            } else {
                callback.onSuccess(overTheWire(result));
            }
        }));
    }

    private static boolean takeOne(AtomicInteger count) {
        return count.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }

    @SuppressWarnings("unchecked")
    private static <T> T overTheWire(T value) {
        return (T) RecordCodec.decode(RecordCodec.encode(value), value.getClass());
    }

    @Override
    public int number() {
        return number;
    }

    @Override
    public boolean isRemote() {
        return isRemote;
    }

    @Override
    public long position() {
        ShardLog open = leader.shardLog();
        return open == null ? NOT_OPEN : Math.min(replicaEnd, open.log().committedPosition());
    }

    @Override
    public TailCursor read(LogTail tail, TailCursor from, Consumer<MessageRecord> taker, ReadScratch scratch) {
        if (replicaEnd != NOT_LAGGING) {
            return from;
        }
        ShardLog open = leader.shardLog();
        TailCursor[] end = {TailCursor.at(NOT_OPEN)};
        boolean _ = open != null
                && open.log().readIfOpen(visited -> end[0] = tail.read(visited, open.catalog(), from, taker, scratch));
        return end[0];
    }

    @Override
    public boolean find(long[] positions, FoundRecord found, ReadScratch scratch) {
        ShardLog open = leader.shardLog();
        return open != null
                && open.log().readIfOpen(visited -> {
                    MessageRecord record = new MessageRecord();
                    for (int i = 0; i < positions.length; i++) {
                        var _ = FormerPosition.read(
                                visited.reader(),
                                visited.keys(),
                                open.catalog(),
                                positions[i],
                                found.sink(i, record),
                                scratch);
                    }
                });
    }
}
