package io.ternmq.shard;

import io.ternmq.log.CommitLog;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.partition.EpochHistory;
import io.ternmq.protocol.state.StateId;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.InternalCommand;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.ControlRecord;
import io.ternmq.shard.record.LeasesForgotten;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.record.StateChanged;
import io.ternmq.shard.record.TopicDeleted;
import io.ternmq.shard.record.TopicPut;
import io.ternmq.shard.state.ShardState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;

/**
 * Starts a new epoch in the partitions whose offsets can be reused. A log that has lost its end has also lost the epochs
 * that were started there, so an epoch is at least the time in seconds. Shard thread only.
 */
public final class PartitionEpochs {
    /** New topics start in this epoch, which is higher than that of every deleted one. */
    private static final StateKey<Integer> HIGHEST =
            StateType.of(StateKind.HIGHEST_EPOCH, Integer.class).key();

    /** Exists while consumers may have seen messages that the log lacks. True if it also lacks some before its end. */
    private static final StateKey<Boolean> UNCERTAIN_END =
            StateType.of(StateKind.UNCERTAIN_LOG_END, Boolean.class).key();

    /** The start of 2020, from which 31 bits of seconds last until 2087. */
    private static final long ORIGIN_SECONDS = 1_577_836_800;

    /** Leaves room for further epochs if the clock is far ahead. */
    private static final int SECONDS_MAX = Integer.MAX_VALUE - (1 << 24);

    private final CommitLog log;
    private final ShardState state;
    private final EpochClock clock;
    private final boolean showsUnsynced;
    private final boolean wasCorrupt;
    private boolean hasBegun;

    /** @param showsUnsynced whether consumers get messages that a power failure can lose */
    PartitionEpochs(CommitLog log, ShardState state, EpochClock clock, boolean showsUnsynced) {
        this.log = log;
        this.state = state;
        this.clock = clock;
        this.showsUnsynced = showsUnsynced;
        this.wasCorrupt = log.readOnlyReason() != null;
    }

    /**
     * Makes the log's next writer start an epoch, under the conditions of {@link OfflineSettings#put}. Also forgets
     * MQTT's unreleased packet ids: their release may be lost, and a new message with such an id would pass for a
     * duplicate.
     *
     * @param hasGaps whether messages before the log's end may be missing too
     */
    public static void markTruncated(ShardLog opened, boolean hasGaps) {
        OfflineSettings.deleteAll(opened, StateKind.MQTT_RECEIPT);
        OfflineSettings.put(opened, UNCERTAIN_END, hasGaps);
    }

    /**
     * Does its work once, as soon as the disk allows it. Call before clients' commands.
     *
     * @return whether there are records, which must be durable before any later message is visible
     */
    boolean begin(Consumer<Command> executor) {
        if (hasBegun) {
            return false;
        }
        boolean isTruncated = wasCorrupt || state.table().contains(UNCERTAIN_END);
        if (!isTruncated && !showsUnsynced) {
            hasBegun = true;
            return false;
        }
        if (!log.hasSpace(Decision.RECORDS_BYTES, true)) {
            return false;
        }
        hasBegun = true;
        if (isTruncated) {
            startEverywhere(step -> executor.accept(new InternalCommand(step)));
        }
        // Last, so that a crash repeats the steps before it.
        executor.accept(new InternalCommand(decision -> {
            if (showsUnsynced) {
                decision.put(UNCERTAIN_END, false);
            } else {
                decision.delete(UNCERTAIN_END);
            }
        }));
        return true;
    }

    /** Records a clean shutdown. No message may follow. */
    void end(Consumer<Command> executor) {
        if (hasBegun && showsUnsynced && log.hasSpace(Decision.RECORDS_BYTES, true)) {
            executor.accept(new InternalCommand(decision -> decision.delete(UNCERTAIN_END)));
        }
    }

    private void startEverywhere(Consumer<Consumer<Decision>> steps) {
        int epoch = after(highest());
        steps.accept(decision -> decision.put(HIGHEST, epoch));
        state.topics().forEach(topic -> {
            if (hasEpochs(topic.name())) {
                // The first page goes last, because queues without a page of their own have its epoch.
                for (int page = (topic.queueCount() - 1) / EpochPage.QUEUES; page >= 0; page--) {
                    int firstQueueId = page * EpochPage.QUEUES;
                    steps.accept(decision -> startPage(decision, topic, firstQueueId, epoch));
                }
            }
        });
        // Clients that know no epochs then join again, and resume at the committed offsets instead of their own.
        for (StateId member : List.copyOf(state.table().ids(StateKind.GROUP_MEMBER))) {
            steps.accept(decision -> decision.append(new StateChanged(member, null)));
        }
        if (wasCorrupt || state.table().getOrDefault(UNCERTAIN_END, false)) {
            offsetsBeyondEnd()
                    .forEach(offset -> steps.accept(decision -> {
                        decision.append(new LeasesForgotten(offset.group(), offset.topic(), offset.queueId()));
                        decision.append(new OffsetsCommitted(List.of(offset)));
                    }));
        }
    }

    private void startPage(Decision decision, Topic topic, int firstQueueId, int epoch) {
        int end = Math.min(topic.queueCount(), firstQueueId + EpochPage.QUEUES);
        while (end > firstQueueId && log.nextOffset(topic.queueNo(end - 1)) == 0) {
            end--;
        }
        List<EpochHistory> queues = IntStream.range(firstQueueId, end)
                .mapToObj(id -> EpochPage.history(state.table(), topic.name(), id)
                        .with(epoch, log.nextOffset(topic.queueNo(id))))
                .toList();
        decision.put(EpochPage.key(topic.name(), firstQueueId), new EpochPage(epoch, decision.nowMs(), queues));
    }

    /** Returns the end offsets for the groups whose commits have outlived the messages that they had consumed. */
    private List<CommittedOffset> offsetsBeyondEnd() {
        List<CommittedOffset> ends = new ArrayList<>();
        state.progress().forEach((group, name) -> {
            Topic topic = state.topics().get(name);
            for (int id = 0; topic != null && id < topic.queueCount(); id++) {
                long end = log.nextOffset(topic.queueNo(id));
                if (state.progress().get(group, name, id) > end) {
                    ends.add(new CommittedOffset(group, name, id, end));
                }
            }
        });
        return ends;
    }

    /** Appends what belongs to the creation or deletion of a topic. Call before that record is appended. */
    void before(ControlRecord record, Decision decision) {
        if (record instanceof TopicPut put) {
            String name = put.config().name();
            if (state.topics().get(name) == null && hasEpochs(name) && highest() > 0) {
                decision.put(EpochPage.key(name, 0), new EpochPage(highest(), decision.nowMs(), List.of()));
            }
        } else if (record instanceof TopicDeleted deleted && hasEpochs(deleted.topic())) {
            // The time keeps the shards in step, since a partition's successor may be in another one.
            int next =
                    after(EpochPage.history(state.table(), deleted.topic(), 0).current());
            decision.put(HIGHEST, Math.max(highest(), next));
            state.table().keys(EpochPage.TYPE, deleted.topic()).forEach(decision::delete);
        }
    }

    private boolean hasEpochs(String topic) {
        return !Names.isInternalTopic(topic);
    }

    private int highest() {
        return state.table().getOrDefault(HIGHEST, 0);
    }

    private int after(int epoch) {
        long seconds = Math.min(SECONDS_MAX, clock.time() / 1_000 - ORIGIN_SECONDS);
        return (int) Math.min(Integer.MAX_VALUE, Math.max(epoch + 1L, seconds));
    }
}
