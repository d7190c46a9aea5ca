package io.ternmq.shard.command;

import io.ternmq.admin.common.DeclaredTopics;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsCommitted;
import io.ternmq.shard.state.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The offsets that groups lack in their {@link DeclaredTopics}. The command that declares a topic or adds its queues
 * stores them, so no message can come first, and every protocol finds a group that has already started. Shard thread
 * only.
 */
record DeclaredOffsets(Decision decision, List<CommittedOffset> offsets) {
    /** More than the encoded size of one offset without its names. */
    private static final int ROW_BYTES = 32;

    static DeclaredOffsets ofGroup(Decision decision, GroupConfig group) {
        List<CommittedOffset> offsets = new ArrayList<>();
        for (String name : topics(group)) {
            Topic topic = decision.state().topics().get(name);
            for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
                int queueNo = topic.queueNo(queueId);
                // A queue that this batch has added is not in the index yet.
                long first = decision.nextOffset(queueNo) == 0 ? 0 : decision.minOffset(queueNo);
                var offset = new CommittedOffset(group.name(), name, queueId, first);
                if (decision.progress().get(group.name(), name, queueId) == Progress.NONE
                        && !decision.progress().hasLeases(offset)) {
                    offsets.add(offset);
                }
            }
        }
        return new DeclaredOffsets(decision, offsets);
    }

    /** @param knownCount the queues that the topic has had so far */
    static DeclaredOffsets ofNewQueues(Decision decision, Topic topic, int knownCount) {
        List<CommittedOffset> offsets = new ArrayList<>();
        if (topic.queueCount() > knownCount && !Names.isRetryTopic(topic.name())) {
            decision.state().groups().forEach(group -> {
                if (topics(group).contains(topic.name())) {
                    IntStream.range(knownCount, topic.queueCount())
                            .forEach(queueId ->
                                    offsets.add(new CommittedOffset(group.name(), topic.name(), queueId, 0)));
                }
            });
        }
        return new DeclaredOffsets(decision, offsets);
    }

    private static List<String> topics(GroupConfig group) {
        List<String> topics = DeclaredTopics.of(group.attributes());
        return topics.isEmpty() || Names.isConsumerGroup(group.name()) ? topics : List.of();
    }

    /** @throws RejectedException if the offsets do not fit the command, the memory or the disk */
    DeclaredOffsets admitted() {
        if (offsets.isEmpty()) {
            return this;
        }
        long bytes = offsets.stream()
                .mapToLong(offset ->
                        ROW_BYTES + offset.group().length() + offset.topic().length())
                .sum();
        String problem = decision.limits().commandProblem(bytes);
        if (problem != null) {
            throw new RejectedException(ErrorCode.TOO_LARGE, "the offsets of declared groups: " + problem);
        }
        StateCommands.admitOffsets(decision, offsets);
        decision.requireSpace(Decision.RECORDS_BYTES + bytes);
        return this;
    }

    /** Call once the topics exist. */
    void append() {
        if (offsets.isEmpty()) {
            return;
        }
        for (CommittedOffset offset : offsets) {
            Topic topic = Objects.requireNonNull(decision.state().topics().get(offset.topic()));
            decision.delete(FirstStarts.key(topic.queueNo(offset.queueId())));
        }
        OffsetsCommitted.inParts(offsets).forEach(decision::append);
    }
}
