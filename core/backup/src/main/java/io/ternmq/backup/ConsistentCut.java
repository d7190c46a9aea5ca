package io.ternmq.backup;

import io.ternmq.backup.BackupManifest.ShardImage;
import io.ternmq.backup.BackupManifest.Tail;
import io.ternmq.log.entry.ControlRecordLayout;
import io.ternmq.log.entry.EntryView;
import io.ternmq.log.entry.RecordKind;
import io.ternmq.log.recovery.LogAssembler;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.shard.ClockHistory;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TransactionBegun;
import io.ternmq.shard.record.TransactionEnded;
import io.ternmq.shard.record.TransactionExtended;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/**
 * Finds where to cut the log of a shard other than shard 0, so that it agrees with shard 0 on Kafka's transactions. Cuts
 * only move forward from the restore point, so they drop nothing that was acknowledged, and every checkpoint stays usable.
 *
 * <ol>
 *   <li>Shard 0 must include the decision of every commit that another shard has at the restore point. The backup has
 *       those, because shard 0 was pinned after the others.
 *   <li>The other shards must then include the records and offsets of every transaction that shard 0 has committed. The
 *       backup has those, because the others were extended after shard 0 was pinned.
 * </ol>
 *
 * What step 2 adds happened before shard 0's cut. So it includes no later commit, and no topic that shard 0 lacks.
 */
public final class ConsistentCut {
    private final ShardImage image;
    private final long untilMs;
    private final PieceReader reader;
    /** The number of each producer's latest transaction, as far as the log has been read. */
    private final Map<Long, Long> numbers = new HashMap<>();

    private long pointPosition;
    private long decisionsEnd;
    private long requiredEnd;

    interface PieceReader {
        byte[] read(BackupPiece piece) throws IOException;
    }

    /** @param untilMs the restore point in the shard's log time, or {@link Restore#EVERYTHING} */
    ConsistentCut(ShardImage image, long untilMs, PieceReader reader) {
        this.image = image;
        this.untilMs = untilMs;
        this.reader = reader;
        this.pointPosition = image.extensionPosition();
    }

    /** Step 1: returns the position that shard 0's log must reach. */
    long decisionsEnd() throws IOException {
        if (image.isExtended() && untilMs != Restore.EVERYTHING) {
            scan(0, pointPosition, this::beforePoint);
        }
        return decisionsEnd;
    }

    private boolean beforePoint(EntryView entry) {
        if (entry.timeMs() > untilMs) {
            pointPosition = entry.position();
            return false;
        }
        for (ControlRecord record : controlRecords(entry)) {
            if (record instanceof TransactionBegun begun) {
                numbers.put(
                        begun.transaction().producerId(), begun.transaction().number());
            } else if (record instanceof TransactionEnded ended) {
                numbers.remove(ended.producerId());
                decisionsEnd = Math.max(decisionsEnd, ended.isCommit() ? ended.decisionPosition() + 1 : 0);
            } else if (record instanceof StateChanged change && change.id().kind() == StateKind.UNCERTAIN_LOG_END) {
                decisionsEnd = 0; // shard 0 may have lost its end too, and reused those positions
            }
        }
        return true;
    }

    /** Step 2: returns the position that this shard's log must reach. */
    long requiredEnd(CommitDecisions decisions) throws IOException {
        if (image.isExtended()) {
            scan(pointPosition, Long.MAX_VALUE, entry -> afterPoint(entry, decisions));
        }
        return requiredEnd;
    }

    /** Like {@link #requiredEnd(CommitDecisions)}, for a standby, which has the entries after the cut in its rounds. */
    public static Predicate<EntryView> afterCut(long cut, CommitDecisions decisions, LongConsumer requiredEnds) {
        var none = new ShardImage(0, 0, Tail.NONE, List.of(), List.of(), ClockHistory.STEADY, cut);
        var scan = new ConsistentCut(none, Restore.EVERYTHING, piece -> new byte[0]);
        return entry -> {
            boolean continues = entry.position() < cut || scan.afterPoint(entry, decisions);
            requiredEnds.accept(scan.requiredEnd);
            return continues;
        };
    }

    private boolean afterPoint(EntryView entry, CommitDecisions decisions) {
        boolean isRequired = false;
        for (ControlRecord record : controlRecords(entry)) {
            if (record instanceof TransactionBegun begun) {
                numbers.put(
                        begun.transaction().producerId(), begun.transaction().number());
            } else if (record instanceof TransactionEnded ended) {
                if (ended.decisionPosition() >= decisions.endPosition()) {
                    return false;
                }
                // An unfinished commit may have reached the shard long after the cut, so the restore writes its end.
                isRequired |= ended.isCommit() && !decisions.isCommitting(ended.producerId(), ended.number());
                numbers.remove(ended.producerId());
            } else {
                long producerId = record instanceof TransactionExtended batch
                        ? batch.producerId()
                        : RestoredTransactions.producerOfOffsets(record);
                // A transaction that began before the part that was read cannot be later than the committing one.
                isRequired |= decisions.isCommitting(producerId, numbers.get(producerId));
            }
        }
        if (isRequired) {
            requiredEnd = entry.position() + entry.totalBytes();
        }
        return true;
    }

    /** @param end the boundary of a piece */
    private void scan(long from, long end, Predicate<EntryView> visitor) throws IOException {
        Predicate<EntryView> skipping = entry -> entry.position() < from || visitor.test(entry);
        for (BackupPiece piece : image.log()) {
            if (piece.end() > from
                    && piece.position() < end
                    && LogAssembler.takeWhile(image.logId(), piece.position(), reader.read(piece), skipping)
                            < piece.bytes()) {
                return;
            }
        }
    }

    private static List<ControlRecord> controlRecords(EntryView entry) {
        List<ControlRecord> records = new ArrayList<>();
        entry.beginRows();
        while (entry.nextRow()) {
            if (entry.kind() >= RecordKind.OWNER_MIN && entry.kind() <= RecordKind.OWNER_MAX && entry.isRecordValid()) {
                records.add(ControlRecord.decode(
                        entry.kind(),
                        entry.buffer(),
                        entry.recordIndex() + ControlRecordLayout.PAYLOAD,
                        entry.recordBytes() - ControlRecordLayout.PAYLOAD));
            }
        }
        return records;
    }
}
