package io.ternmq.shard.dedup;

import io.ternmq.log.CommitLog;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.member.Connection;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Detects retried sends. A duplicate counts as a retry only if its sender may have missed the response to the
 * original. That is so if the original was stored under another leader, if the original's connection has closed, or if
 * the response was slow. A duplicate also counts as a retry if it was sent before the acknowledged send but arrived
 * after it.
 *
 * <p>If a producer got the response and sends the same message again, for example by reusing a {@code Message} object,
 * the message is stored again. Shard thread only, except {@link #deduplicate}.
 */
public final class RetriedSends {
    /** Used in place of a hash to skip deduplication. */
    public static final long ALWAYS_STORE = RecentSends.NO_HASH;

    /** The maximum age of the original message. */
    static final long WINDOW_MS = TimeUnit.SECONDS.toMillis(30);

    /** Clients may have timed out on a response that took this long. */
    private static final long LATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The maximum number of stored messages examined per hash. Of the messages that clients sent, only the newest
     * matters. More are examined because the broker's own copies have the same hash.
     */
    private static final int CANDIDATES_MAX = 8;

    private final RecentSends recent;
    private final CommitLog log;
    private final ReadScratch scratch = new ReadScratch();
    private final Senders senders;
    /** Responses for messages before this position may have arrived too late. */
    private long latePosition;

    private boolean isLate;

    /** @param log the leader's log */
    public RetriedSends(RecentSends recent, CommitLog log) {
        this.recent = recent;
        this.log = log;
        this.senders = new Senders(recent::newSender);
    }

    /**
     * Returns the hash that identifies a message for {@link #deduplicate}. Thread-safe.
     *
     * @param keyIndex the unique key's index within the record
     */
    public static long hash(EncodedMessage message, int keyIndex, int keyLength) {
        return RecentSends.hash(message.buffer(), message.index(), message.index() + keyIndex, keyLength);
    }

    /**
     * Returns a rule that stores each message once, even if it is retried. Thread-safe.
     *
     * @param rule applied to messages that are stored
     * @param sender the producer's connection; null if its clients never reuse an id
     * @param hashes the message hashes in order; {@link #ALWAYS_STORE} to always store a message
     */
    public AppendRule deduplicate(AppendRule rule, @Nullable Connection sender, long... hashes) {
        return new RetriedSendRule(this, rule, sender, hashes);
    }

    public void committed(long tookNanos) {
        boolean wasLate = isLate;
        isLate = tookNanos >= LATE_NANOS;
        // A slow commit also delays the next batch, which holds the requests that queued up meanwhile.
        if (isLate || wasLate) {
            latePosition = log.endPosition();
        }
    }

    /**
     * Returns whether the check must wait because a possible original is in the current, uncommitted batch. That
     * message becomes readable in the next iteration. By then the broker is also more likely to have noticed if the
     * original's connection has closed.
     */
    boolean isTooEarly(EncodedMessage message, long hash, @Nullable Connection sender) {
        int slot = find(message, hash, RecentSends.NONE);
        return slot != RecentSends.NONE
                && recent.position(slot) >= log.committedPosition()
                && (isLate || sender == null || recent.sender(slot) != senders.number(sender));
    }

    /** Returns the original if this send is a retry, otherwise null. */
    @Nullable
    DeduplicationEntry findOriginal(EncodedMessage message, long hash, @Nullable Connection sender, long nowMs) {
        int slot = find(message, hash, RecentSends.NONE);
        if (slot == RecentSends.NONE) {
            return null;
        }
        long bornMs = bornMs(message);
        DuplicateMatcher same = new DuplicateMatcher(message, new MessageId(hash, hash), nowMs - WINDOW_MS);
        for (int i = 0; i < CANDIDATES_MAX && slot != RecentSends.NONE; i++) {
            long position = recent.position(slot);
            if (isAcknowledged(slot) && !recent.isOvertaken(slot, bornMs)) {
                return null;
            }
            if (position < log.committedPosition()
                    && log.reader().tryReadEvenIfRemoved(position, same, scratch) == LogReader.ReadStatus.READ) {
                recent.markAcknowledged(slot, -senders.number(sender), bornMs);
                return same.original();
            }
            slot = find(message, hash, slot);
        }
        return null;
    }

    /**
     * Returns whether the sender of the original message can be assumed to get the response. The sender must still be
     * connected, and the response must not have been slow. A negative sender number marks a response to a retry, for
     * which only the connection is checked.
     */
    private boolean isAcknowledged(int slot) {
        int number = recent.sender(slot);
        return (number < 0 || recent.position(slot) >= latePosition) && senders.isConnected(Math.abs(number));
    }

    void stored(long hash, EncodedMessage message, @Nullable Connection sender, long nowMs) {
        recent.add(hash, message.position(), senders.number(sender), bornMs(message), nowMs);
    }

    void storedBatch(long[] idHashes, EncodedMessage batch, @Nullable Connection sender, long nowMs) {
        recent.addBatch(idHashes, batch.position(), senders.number(sender), bornMs(batch), nowMs);
    }

    boolean contains(long hash) {
        return recent.find(hash, RecentSends.NONE) != RecentSends.NONE;
    }

    /**
     * Like {@link RecentSends#find}, and continues with the messages of batches. Those are older, because a batch that
     * repeats a send is split.
     */
    private int find(EncodedMessage message, long hash, int after) {
        boolean isInBatches = after != RecentSends.NONE && recent.hashAt(after) != hash;
        int slot = isInBatches ? RecentSends.NONE : recent.find(hash, after);
        if (slot != RecentSends.NONE || !recent.hasBatches()) {
            return slot;
        }
        long idHash = RecentSends.toggleBody(
                hash, message.buffer().getInt(message.index() + MessageRecordLayout.BODY_CRC, ByteOrder.BIG_ENDIAN));
        return idHash == hash ? RecentSends.NONE : recent.find(idHash, isInBatches ? after : RecentSends.NONE);
    }

    private static long bornMs(EncodedMessage message) {
        return message.buffer().getLong(message.index() + MessageRecordLayout.BORN_TIMESTAMP, ByteOrder.BIG_ENDIAN);
    }
}
