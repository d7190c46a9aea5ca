package io.ternmq.coordinator;

import io.ternmq.broker.receive.ProgressGuard;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.node.LocalShard;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.member.OffsetMetadata;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.shard.catalog.EpochPage;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.FirstStarts;
import io.ternmq.shard.command.FirstStarts.FirstOffset;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.Progress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The requests for a group's offsets in one shard. */
sealed interface ShardOffsets {

    /**
     * Stores offsets with their metadata, and deletes those that are negative. The result has the outcome for each. Not
     * idempotent: a repeat could overwrite a later commit.
     *
     * @param offsets at most one for each partition
     * @param isManaging whether the client acts with its right to delete offsets, instead of as a consumer
     */
    record StoreGroupOffsets(String group, List<QueueOffset> offsets, boolean isManaging)
            implements ShardOffsets, ShardRequest<List<GroupError>> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<List<GroupError>> callback) {
            Principal principal = client.principal();
            if (isManaging) {
                principal.requireDeleteGroup(group);
            } else {
                principal.requireReceive(group);
            }
            List<CommittedOffset> guarded = isManaging
                    ? List.of()
                    : offsets.stream().map(this::committed).toList();
            new ProgressGuard(shard.broker())
                    .beforeCommit(
                            client,
                            guarded,
                            callback,
                            () -> client.submit(
                                    StateCommand.write(
                                            new LoopCallback<>(client, callback), d -> decide(d, principal, false)),
                                    callback));
        }

        /** @param isAdmitted whether a transaction has already been granted the memory */
        List<GroupError> decide(Decision decision, Principal principal, boolean isAdmitted) {
            List<GroupError> errors = offsets.stream()
                    .map(offset -> check(decision, principal, offset))
                    .toList();
            var rows = new RowChanges(decision, isAdmitted);
            List<CommittedOffset> committed = new ArrayList<>();
            Map<String, Set<Integer>> deleted = new TreeMap<>();
            for (int i = 0; i < offsets.size(); i++) {
                if (errors.get(i) != GroupError.NONE) {
                    continue;
                }
                QueueOffset sent = offsets.get(i);
                QueueOffset offset = sent.resolved(() -> decision.minOffset(
                        Objects.requireNonNull(decision.state().topics().get(sent.topic()))
                                .queueNo(sent.queueId())));
                if (isStored(decision, offset)) {
                    continue;
                }
                rows.reserve(2 * (group.length() + offset.topic().length())); // the offset, and the end of its leases
                OffsetMetadata row = offset.toRow();
                if (offset.offset() < 0) {
                    deleted.computeIfAbsent(offset.topic(), topic -> new HashSet<>())
                            .add(offset.queueId());
                } else {
                    committed.add(offset.toCommitted(group));
                    if (row != null) {
                        rows.rewrite(key(offset), row);
                    }
                }
            }
            boolean staysKafkaOnly =
                    (!committed.isEmpty() || !deleted.isEmpty()) && GroupExpiry.hasOnlyKafkaOffsets(decision, group);
            deleted.forEach((topic, queueIds) -> StateCommands.deleteOffsets(
                    decision,
                    group,
                    Objects.requireNonNull(decision.state().topics().get(topic)),
                    queueIds));
            if (!committed.isEmpty()) {
                if (isAdmitted) {
                    StateCommands.seek(decision, committed, FirstOffset.COMMIT);
                } else {
                    StateCommands.resetOffsets(decision, committed, FirstOffset.COMMIT);
                }
                rows.append(true); // after the offsets, which end the earlier rows
            }
            if (staysKafkaOnly) {
                GroupExpiry.note(decision, GroupRows.KAFKA_ONLY.key(group), true);
            }
            return errors;
        }

        private GroupError check(Decision decision, Principal principal, QueueOffset offset) {
            Topic topic = decision.state().topics().get(offset.topic());
            if (!mayChange(principal, offset.topic())) {
                return GroupError.TOPIC_AUTHORIZATION_FAILED;
            } else if (topic == null || !topic.hasQueue(offset.queueId())) {
                return GroupError.UNKNOWN_TOPIC_OR_PARTITION;
            }
            return offset.metadata().length() > GroupLimits.OFFSET_METADATA_CHARS_MAX
                    ? GroupError.OFFSET_METADATA_TOO_LARGE
                    : GroupError.NONE;
        }

        private boolean mayChange(Principal principal, String topic) {
            if (isManaging) {
                return principal.mayViewTopic(topic);
            }
            try {
                principal.requireReceive(topic, group);
                return true;
            } catch (RejectedException denied) {
                return false;
            }
        }

        /** Idle consumers commit the same offsets again and again. */
        private boolean isStored(Decision decision, QueueOffset offset) {
            return !decision.progress().hasLeases(committed(offset))
                    && decision.state().progress().get(group, offset.topic(), offset.queueId()) == offset.offset()
                    && decision.progress().get(group, offset.topic(), offset.queueId()) == offset.offset()
                    && decision.state().progress().leaderEpoch(group, offset.topic(), offset.queueId())
                            == offset.toCommitted(group).leaderEpoch()
                    && Objects.equals(decision.state().table().get(key(offset)), offset.toRow());
        }

        private CommittedOffset committed(QueueOffset offset) {
            return new CommittedOffset(group, offset.topic(), offset.queueId(), offset.offset());
        }

        private StateKey<OffsetMetadata> key(QueueOffset offset) {
            return OffsetMetadata.key(group, offset.topic(), offset.queueId());
        }
    }

    /**
     * Reads the offsets in the topics that the client may see.
     *
     * @param topics null for all
     * @param requiresStable whether to {@linkplain GroupOffset#isUnstable withhold} offsets with a pending successor
     */
    record ReadGroupOffsets(String group, @Nullable List<String> topics, boolean requiresStable)
            implements ShardOffsets, ShardRequest<List<QueueOffset>> {

        @Override
        public void execute(LocalShard shard, Client client, Callback<List<QueueOffset>> callback) {
            Principal principal = client.principal();
            principal.requireViewGroup(group);
            var outcome = new LoopCallback<List<QueueOffset>>(client, callback);
            if (!requiresStable || shard.broker().readOnlyReason() != null) {
                client.submit(StateCommand.read(outcome, decision -> read(decision, principal)), callback);
                return;
            }
            client.submit(
                    StateCommand.write(outcome, decision -> {
                        if (decision.hasSpace(Decision.RECORDS_BYTES)) {
                            LeaderBarrier.append(
                                    shard, decision); // a stale offset would repeat a committed transaction
                        }
                        return read(decision, principal);
                    }),
                    callback);
        }

        private List<QueueOffset> read(Decision decision, Principal principal) {
            List<QueueOffset> found = new ArrayList<>();
            Map<String, Set<Integer>> pending = requiresStable ? PendingOffsets.queuesOf(decision, group) : Map.of();
            for (String name : topics == null ? decision.progress().topics(group) : topics) {
                Topic topic = decision.state().topics().get(name);
                int count = topic != null && principal.mayViewTopic(name) ? topic.queueCount() : 0;
                for (int queue = 0; queue < count; queue++) {
                    long offset = topics == null
                            ? decision.progress().get(group, name, queue)
                            : FirstStarts.askForOffset(decision, group, name, queue);
                    if (pending.getOrDefault(name, Set.of()).contains(queue)) {
                        found.add(new QueueOffset(name, queue, GroupOffset.UNSTABLE, -1, ""));
                    } else if (offset != Progress.NONE) {
                        int epoch = EpochPage.history(decision.state().table(), name, queue)
                                .current();
                        found.add(QueueOffset.stored(decision.state(), group, name, queue, offset)
                                .withEpochUpTo(epoch));
                    }
                }
            }
            return found;
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    /** Asks whether a consumer could resume at an offset of the group in each of the topics' partitions in the shard. */
    record HasEveryOffset(String group, List<String> topics) implements ShardOffsets, ShardRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            client.principal().requireOperator();
            client.submit(
                    StateCommand.read(
                            new LoopCallback<>(client, callback),
                            decision -> topics.stream().allMatch(topic -> hasOffsets(decision, topic))),
                    callback);
        }

        private boolean hasOffsets(Decision decision, String name) {
            Topic topic = decision.state().topics().get(name);
            return topic == null
                    || IntStream.range(0, topic.queueCount())
                            .allMatch(queue -> decision.progress().get(group, name, queue)
                                    >= decision.minOffset(topic.queueNo(queue)));
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    /**
     * Asks whether nothing in the shard keeps a group from expiring.
     *
     * @param deletesRetryTopic whether to delete the group's unused retry topic in that case
     * @param topics those that the group holds in any shard; null from version 0.5
     */
    record CheckGroupExpiry(
            String group,
            boolean deletesRetryTopic,
            @Nullable List<String> topics) implements ShardOffsets, ShardRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            client.principal().requireOperator();
            client.submit(
                    StateCommand.write(new LoopCallback<>(client, callback), decision -> {
                        boolean mayExpire = GroupExpiry.isKafkaOnly(shard, decision, group)
                                && (topics == null ? decision.progress().topics(group) : topics)
                                        .stream()
                                                .noneMatch(
                                                        topic -> GroupExpiry.hasBacklog(shard, decision, group, topic));
                        if (mayExpire && deletesRetryTopic) {
                            decision.requireSpace(Decision.RECORDS_BYTES);
                            decision.state()
                                    .topics()
                                    .decideDelete(Names.retryTopic(group))
                                    .ifPresent(decision::append);
                        }
                        return mayExpire;
                    }),
                    callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    /**
     * Asks whether nothing in the shard keeps a group's offsets in one topic from expiring.
     *
     * @param deletes whether to delete them in that case
     */
    record CheckTopicExpiry(String group, String topic, boolean deletes)
            implements ShardOffsets, ShardRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            client.principal().requireOperator();
            client.submit(
                    StateCommand.write(new LoopCallback<>(client, callback), decision -> {
                        boolean mayExpire = GroupExpiry.isKafkaOnly(shard, decision, group)
                                && !GroupExpiry.hasBacklog(shard, decision, group, topic);
                        if (mayExpire && deletes) {
                            decision.requireSpace(Decision.RECORDS_BYTES);
                            decision.append(new OffsetsDeleted(group, topic));
                        }
                        return mayExpire;
                    }),
                    callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }
}
