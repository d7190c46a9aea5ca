package io.ternmq.shard.record;

import org.agrona.DirectBuffer;

/**
 * One change to the shard's state, as stored in the log. A record contains everything that {@code apply} needs, so
 * leaders, followers and recovery all reach the same state.
 */
public sealed interface ControlRecord
        permits TopicPut,
                TopicDeleted,
                GroupPut,
                GroupDeleted,
                OffsetsCommitted,
                OffsetsDeleted,
                DelayCursorMoved,
                FeatureLevelRaised,
                LogTrimmed,
                LogFreed,
                QueuesTrimmed,
                SettingPut,
                SettingDeleted,
                StateChanged,
                HalfMessageChange,
                TimerRecord,
                JobRecord,
                LeaseRecord,
                FirstSendChange,
                ProducerChange,
                TransactionChange {
    /** Returns the record type code, 1 to 127. Codes are never reused. */
    int kind();

    /** Writes all fields except the kind. */
    void encode(RecordOutput out);

    /**
     * Decodes a record.
     *
     * @param kind the type code stored with the record
     * @throws IllegalArgumentException if this version does not know the kind
     */
    static ControlRecord decode(int kind, DirectBuffer buffer, int index, int length) {
        RecordInput in = new RecordInput(buffer, index, length);
        return switch (kind) {
            case TopicPut.KIND, TopicPut.KIND_WITH_PART -> TopicPut.decode(in);
            case TopicDeleted.KIND -> TopicDeleted.decode(in);
            case GroupPut.KIND -> GroupPut.decode(in);
            case GroupDeleted.KIND -> new GroupDeleted(in.string());
            case OffsetsCommitted.KIND -> OffsetsCommitted.decode(in, false);
            case OffsetsCommitted.KIND_WITH_EPOCHS -> OffsetsCommitted.decode(in, true);
            case OffsetsDeleted.KIND -> new OffsetsDeleted(in.string(), in.string());
            case DelayCursorMoved.KIND -> new DelayCursorMoved(in.intValue(), in.longValue());
            case FeatureLevelRaised.KIND -> FeatureLevelRaised.decode(in);
            case LogTrimmed.KIND -> new LogTrimmed(in.longValue());
            case LogFreed.KIND -> new LogFreed(in.longValue(), in.longValue());
            case QueuesTrimmed.KIND -> QueuesTrimmed.decode(in);
            case SettingPut.KIND -> new SettingPut(SettingPut.decodeKey(in), in.string());
            case SettingDeleted.KIND -> new SettingDeleted(SettingPut.decodeKey(in));
            case StateChanged.KIND -> StateChanged.decode(in);
            case LeasesNoted.KIND -> LeasesNoted.decode(in);
            case HandOutMarked.KIND -> HandOutMarked.decode(in);
            case LeasesForgotten.KIND -> LeasesForgotten.decode(in);
            case LeasesChanged.KIND -> LeasesChanged.decode(in);
            case HalfPrepared.KIND -> HalfPrepared.decode(in);
            case HalfChecked.KIND -> HalfChecked.decode(in);
            case HalfCarried.KIND -> new HalfCarried(in.longValue(), in.longValue());
            case HalfDecided.KIND -> HalfDecided.decode(in);
            case TimersAdded.KIND -> new TimersAdded(in.string(), in.intValue());
            case TimersFired.KIND -> TimersFired.decode(in);
            case TimersMoved.KIND -> new TimersMoved(in.intValue(), in.longValue(), in.longValue());
            case TimerHandMoved.KIND -> new TimerHandMoved(in.longValue());
            case TimerCancelled.KIND -> new TimerCancelled(in.intValue(), in.longValue(), in.string());
            case ProducerBatchStored.KIND -> ProducerBatchStored.decode(in);
            case ProducersExpired.KIND -> new ProducersExpired(in.longValue());
            case TransactionBegun.KIND -> TransactionBegun.decode(in);
            case TransactionExtended.KIND -> TransactionExtended.decode(in);
            case TransactionEnded.KIND -> TransactionEnded.decode(in);
            case JobPlaced.KIND -> JobPlaced.decode(in, false);
            case JobPlaced.KIND_WITH_MESSAGE_ID -> JobPlaced.decode(in, true);
            case JobEnded.KIND -> JobEnded.decode(in);
            case JobDecided.KIND -> JobDecided.decode(in);
            case JobIdForgotten.KIND -> JobIdForgotten.decode(in);
            case FirstSendNoted.KIND -> FirstSendNoted.decode(in);
            case FirstSendForgotten.KIND -> FirstSendForgotten.decode(in);
            default ->
                throw new IllegalArgumentException("kind of control record: " + kind
                        + " (expected: one this version knows; the log was written by a newer TernMQ)");
        };
    }
}
