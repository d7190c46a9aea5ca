package io.ternmq.shard.catalog;

import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The epochs of up to {@link #QUEUES} consecutive queues of a topic. A topic without pages is in epoch 0.
 *
 * @param epoch the current one, which is the same in all pages of a topic
 * @param startedMs when that epoch started, in log time
 * @param queues a queue beyond the list was empty then, or did not exist
 */
public record EpochPage(int epoch, long startedMs, List<EpochHistory> queues) {
    public static final int QUEUES = 128;

    /** By topic and page number. */
    public static final StateType<EpochPage> TYPE = StateType.of(StateKind.PARTITION_EPOCHS, EpochPage.class);

    public static StateKey<EpochPage> key(String topic, int queueId) {
        return TYPE.key(topic, Integer.toString(queueId / QUEUES));
    }

    /** Returns the topic's first page, which exists if any does. */
    public static @Nullable EpochPage first(StateTable table, String topic) {
        return table.count(TYPE) == 0 ? null : table.get(key(topic, 0));
    }

    public static EpochHistory history(StateTable table, String topic, int queueId) {
        EpochPage first = first(table, topic);
        if (first == null || queueId < 0) {
            return EpochHistory.INITIAL;
        }
        EpochPage page = queueId < QUEUES ? first : table.get(key(topic, queueId));
        int index = queueId % QUEUES;
        return page != null && index < page.queues.size() ? page.queues.get(index) : EpochHistory.of(first.epoch);
    }

    /**
     * Returns the start of the queue's current epoch, if the log lost its end after a log time. Returns null otherwise,
     * and for a topic that was empty then, which cannot be told from a new one.
     */
    public static EpochHistory.@Nullable Start truncatedSince(
            StateTable table, String topic, int queueId, long timeMs) {
        EpochPage first = first(table, topic);
        if (first == null || timeMs >= first.startedMs || first.queues.isEmpty()) {
            return null;
        }
        List<EpochHistory.Start> starts = history(table, topic, queueId).starts();
        return starts.get(starts.size() - 1);
    }

    /** Returns the queue's first offset that may have been reused since a log time, or {@link Long#MAX_VALUE}. */
    public static long firstReusedSince(StateTable table, String topic, int queueId, long timeMs) {
        EpochPage first = first(table, topic);
        return first == null || timeMs >= first.startedMs
                ? Long.MAX_VALUE
                : history(table, topic, queueId).endOffset(first.epoch - 1);
    }
}
