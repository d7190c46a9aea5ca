package io.ternmq.pubsub;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.broker.core.Readers;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.Callback;
import io.ternmq.shard.tail.LogTail;
import io.ternmq.shard.tail.TailCursor;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tails another shard's log, from the local replica or else from that shard's leader. The position is checkpointed in
 * the metadata shard, together with the sessions, so a new leader resumes at the same message. Runs on the event loop,
 * except for the reads.
 */
final class PeerShardTailer<M extends TailedMessage> implements TailSource {
    private static final Logger LOG = LoggerFactory.getLogger(PeerShardTailer.class);
    private static final long POLL_MS = 10;

    /** The poll interval for a shard that has no local replica. */
    private static final long REMOTE_POLL_MS = 50;

    /** The poll interval grows by 1 ms per this many tailed queues, because each poll scans all of them. */
    private static final int QUEUES_PER_MS = 1_000;

    private static final long RETRY_MS = 500;
    private static final long UNKNOWN = PeerShardReader.NOT_OPEN;

    private final PubSubContext context;
    private final PeerShardReader replica;
    private final HomeLink link;
    private final SubscriptionCounts filters;
    private final TailedMessage.Decoder<M> decoder;
    private final TailListener<M> listener;
    private final BooleanSupplier mayRead;
    private final LogTail tail;
    private final TailCheckpoint checkpoint;

    /** All messages before this cursor have been processed. */
    private TailCursor processedTo = TailCursor.at(UNKNOWN);

    private TailCursor checkpointedTo = TailCursor.at(UNKNOWN);
    private boolean isRunning;

    /** The chunk that is being read or processed; null between reads. */
    private @Nullable TailChunk<M> chunk;

    /** The end of the messages that are being routed, if any; the checkpoint is then stored with them. */
    private @Nullable TailCursor routingTo;

    private boolean isChunkCheckpointed;

    /** The number of the most recently scheduled poll. A poll with an older number does nothing when it runs. */
    private long pollNumber;

    private boolean mayWake;

    /** @param mayRead whether the memory budget has room for another read */
    PeerShardTailer(
            PubSubContext context,
            PeerShardReader replica,
            HomeLink link,
            SubscriptionCounts filters,
            TailedMessage.Decoder<M> decoder,
            TailListener<M> listener,
            BooleanSupplier mayRead) {
        this.context = context;
        this.replica = replica;
        this.link = link;
        this.filters = filters;
        this.decoder = decoder;
        this.listener = listener;
        this.mayRead = mayRead;
        this.tail = new LogTail(filters);
        this.checkpoint = new TailCheckpoint(replica.number());
        link.onAcknowledged(this::wake);
    }

    /** Returns whether tailing can start, which is false while the local replica is opening. */
    boolean isReady() {
        return endPosition() != UNKNOWN;
    }

    /**
     * Returns the end of the shard's log as far as this node knows it. The position is past every acknowledged message
     * that this node's clients have published.
     */
    long endPosition() {
        return Math.max(processedTo.position(), Math.max(replica.position(), link.acknowledgedTo()));
    }

    /**
     * Returns a condition that becomes true once every message that clients have published before this call has been
     * processed.
     */
    BooleanSupplier catchingUp() {
        long position = link.acknowledgedTo();
        return () -> !isRunning || processedTo.position() >= position;
    }

    boolean isReading() {
        return chunk != null;
    }

    /** Starts tailing at the current end of the log. */
    void start() {
        if (!isRunning) {
            isRunning = true;
            processedTo = TailCursor.at(endPosition());
            idle(POLL_MS);
        }
    }

    /**
     * Resumes tailing from the stored checkpoint. An added shard has none if the subscriptions are older than the shard,
     * and is then read from its beginning.
     */
    void resume() {
        TailCursor stored = checkpoint.load(context.catalog());
        if (stored == null && !context.catalog().isLaterShard(replica.number())) {
            start();
        } else if (!isRunning) {
            isRunning = true;
            processedTo = stored == null ? TailCursor.at(0) : stored;
            checkpointedTo = processedTo;
            idle(POLL_MS); // Deferred until all subscriptions are restored.
        }
    }

    private void wake() {
        if (mayWake && link.acknowledgedTo() > processedTo.position()) {
            schedulePoll(0);
        }
    }

    private void idle(long delayMs) {
        schedulePoll(delayMs);
        mayWake = true;
    }

    private void schedulePoll(long delayMs) {
        mayWake = false;
        long number = ++pollNumber;
        context.later(delayMs, () -> {
            if (number == pollNumber) {
                mayWake = false;
                poll();
            }
        });
    }

    private void poll() {
        if (filters.isEmpty()) {
            isRunning = false;
            processedTo = TailCursor.at(UNKNOWN);
            checkpointedTo = TailCursor.at(UNKNOWN);
            return;
        }
        long position = replica.position();
        if (processedTo.position() == UNKNOWN) {
            processedTo = TailCursor.at(position);
        }
        // Read from the leader if this replica lacks an acknowledged message. A follower learns of a commit only with
        // the next batch or heartbeat, which would delay delivery on an idle topic.
        boolean asksLeader = processedTo.position() != UNKNOWN
                && position <= processedTo.position()
                && link.acknowledgedTo() > processedTo.position();
        boolean isAtEnd =
                position == processedTo.position() && processedTo.behind().isEmpty();
        if ((isAtEnd && !asksLeader) || !mayRead.getAsBoolean()) {
            idle(POLL_MS);
            return;
        }
        TailChunk<M> read = new TailChunk<>(replica.number(), decoder, context.account());
        chunk = read;
        if (asksLeader) {
            readLeader(read);
        } else {
            TailCursor from = processedTo;
            submit(context.readers(replica), read, scratch -> replica.read(tail, from, read::add, scratch));
        }
    }

    private void submit(Readers readers, TailChunk<M> read, Function<ReadScratch, TailCursor> reading) {
        TailCursor from = processedTo;
        boolean isSubmitted = readers.submit(
                context.client().replies(),
                scratch -> {
                    TailCursor next = reading.apply(scratch);
                    TailCursor end = from.towards(next, read.end(next.position()));
                    List<M> messages = read.messages();
                    return () -> onRead(messages, end);
                },
                () -> retry(RETRY_MS));
        if (!isSubmitted) {
            retry(RETRY_MS);
        }
    }

    private void readLeader(TailChunk<M> read) {
        long version = filters.version();
        ReadLog request = new ReadLog(processedTo.position(), processedTo.behind(), filters.names());
        Consumer<ReadLog.LogChunk> onRead = found -> {
            var next = new TailCursor(found.end(), found.behind());
            // The filters changed during the read, so the result may lack the messages of a new subscription.
            if (version != filters.version()) {
                retry(0);
                // The message was acknowledged before it was committed, so the leader cannot return it yet.
            } else if (next.position() < processedTo.position() || next.equals(processedTo)) {
                retry(POLL_MS);
            } else {
                submit(context.broker().readers(), read, scratch -> {
                    MessageRecord record = new MessageRecord();
                    found.records().forEach(each -> read.add(record.wrap(new UnsafeBuffer(each), 0, each.length)));
                    return next;
                });
            }
        };
        var _ = link.shard().call(context, request, Callback.of(onRead, failure -> retry(REMOTE_POLL_MS)));
    }

    private void retry(long delayMs) {
        endRead();
        schedulePoll(delayMs);
    }

    private void endRead() {
        if (chunk != null) {
            chunk.release();
            chunk = null;
        }
    }

    private void onRead(List<M> messages, TailCursor end) {
        if (end.position() == PeerShardReader.NOT_OPEN) {
            retry(RETRY_MS);
        } else if (messages.isEmpty()) {
            // A forced recovery after the loss of a quorum has dropped the tail of the log.
            if (end.position() < processedTo.position()) {
                LOG.warn(
                        "The log of shard {} was truncated; MQTT delivery continues from its new end",
                        replica.number());
            }
            boolean hasAdvanced = end.position() > processedTo.position();
            processedTo = end;
            endRead();
            long scanMs = tail.queueCount() / QUEUES_PER_MS;
            idle(replica.isRemote() ? REMOTE_POLL_MS : POLL_MS + scanMs);
            if (hasAdvanced && scanMs == 0) {
                wake();
            }
        } else {
            routingTo = end;
            // Route the messages only after pending writes of retained messages are acknowledged. If routing came
            // first, a client that subscribed in between would get neither the live message nor the retained one.
            link.afterRetained(() -> listener.onMessages(this, messages, () -> onRouted(end)));
        }
    }

    private void onRouted(TailCursor end) {
        routingTo = null;
        isChunkCheckpointed = false;
        processedTo = end;
        endRead();
        if (context.account().hasCapacity(MemoryUse.DELIVERIES, QueueReads.CONCURRENT_READS_FREE_BYTES_MIN)) {
            poll();
        } else {
            schedulePoll(POLL_MS); // Gives the other shards a turn.
        }
    }

    @Override
    public void checkpointAfter(TailedMessage last, AtomicBatch batch) {
        isChunkCheckpointed = true;
        long cut = MessageLocation.position(last.location()) + 1;
        checkpoint(processedTo.towards(Objects.requireNonNull(routingTo), cut), batch);
    }

    /** Adds the checkpoint to the batch, unless a later one was already stored while messages were being routed. */
    void checkpoint(AtomicBatch batch) {
        if (!isChunkCheckpointed && processedTo.position() != UNKNOWN) {
            checkpoint(processedTo, batch);
        }
    }

    private void checkpoint(TailCursor cursor, AtomicBatch batch) {
        checkpointedTo = cursor;
        checkpoint.store(cursor, batch);
    }

    /** Returns whether the cursor has moved since the checkpoint. */
    boolean hasAdvanced() {
        return routingTo == null && processedTo.position() != UNKNOWN && !processedTo.equals(checkpointedTo);
    }
}
