package io.ternmq.mqtt.tail;

import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.request.Callback;
import io.ternmq.broker.send.AtomicBatch;
import io.ternmq.mqtt.context.MqttContext;
import io.ternmq.mqtt.message.ApplicationMessage;
import io.ternmq.mqtt.topic.SharedFilter;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Names;
import io.ternmq.shard.catalog.TopicConfig;
import io.ternmq.shard.catalog.TopicTemplate;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.record.CommittedOffset;
import io.ternmq.shard.retry.SendBackCopier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Bridges messages from peer shards to a shared subscription. Members receive by lease, which only the shard that
 * stores a message can grant. So each message is copied to the group's retry topic in the metadata shard, atomically
 * with the read position, and the group receives it from there. Copying runs only while a member is connected and
 * stays a bounded distance ahead. Confined to the MQTT event loop.
 */
public final class CrossShardBridge implements TailListener {
    /** The backlog of copies at which copying pauses. The last batch may exceed it. */
    private static final int BACKLOG_MAX = 1_000;

    private static final int COPIES_MAX = 256;
    private static final long COPIED_BYTES_MAX = 1024 * 1024;
    /** The checkpoint interval, which bounds how much of a peer shard's log is rescanned after a restart. */
    private static final long CHECKPOINT_INTERVAL_BYTES = 16 * 1024 * 1024;

    private static final long RETRY_MS = 500;

    private final MqttContext mqttContext;
    private final SharedFilter shared;
    private final String retryTopic;
    private final SubscriptionCounts filters = new SubscriptionCounts();
    private final List<PeerShardTailer> shards;
    private final Queue<Runnable> paused = new ArrayDeque<>();
    private final List<Runnable> untilTailing = new ArrayList<>();
    private int members;
    private long backlog;

    CrossShardBridge(MqttContext mqttContext, SharedFilter shared) {
        this.mqttContext = mqttContext;
        this.shared = shared;
        this.retryTopic = Names.retryTopic(shared.group());
        this.shards = mqttContext.broker().localReplicas().stream()
                .map(copy -> new PeerShardTailer(
                        mqttContext,
                        copy,
                        filters,
                        this,
                        CrossShardBridges.checkpointKey(copy.number(), shared.group())))
                .toList();
    }

    /** Called when a group member connects. */
    public void join() {
        members++;
        if (members == 1 && !shards.isEmpty()) {
            countBacklog();
        }
    }

    /** Runs the step as soon as no later message of another shard can be missed, or the last member has left. */
    public void whenTailing(Runnable step) {
        if (shards.isEmpty() || members == 0 || !filters.isEmpty()) {
            step.run();
        } else {
            untilTailing.add(step);
        }
    }

    private void notifyTailing() {
        List<Runnable> steps = List.copyOf(untilTailing);
        untilTailing.clear();
        steps.forEach(Runnable::run);
    }

    /** Called when a group member disconnects. */
    public void leave() {
        members--;
        if (members == 0 && !filters.isEmpty()) {
            filters.remove(shared.filter());
            resume();
        }
        if (members == 0) {
            notifyTailing();
        }
    }

    /** Counts the copies left over from earlier members. */
    private void countBacklog() {
        Offsets offsets = mqttContext.receiving().offsets();
        offsets.backlog(
                mqttContext.internalClient(), shared.group(), retryTopic, new RetryingCallback<>(this::countBacklog) {
                    @Override
                    public void onSuccess(Long copies) {
                        if (copies == Offsets.NONE) {
                            initRetryTopic();
                        } else {
                            startTailing(copies);
                        }
                    }
                });
    }

    /**
     * Creates the retry topic with offsets of 0. Otherwise the group might start at the latest offset and skip the
     * first copies.
     */
    private void initRetryTopic() {
        TopicConfig config = TopicTemplate.retryTopic(group());
        List<CommittedOffset> starts = IntStream.range(0, config.queueCount())
                .mapToObj(queueId -> new CommittedOffset(shared.group(), retryTopic, queueId, 0))
                .toList();
        AtomicBatch atomicBatch =
                mqttContext.sending().newBatch().createTopic(config).setOffsets(starts);
        mqttContext
                .sending()
                .store(mqttContext.internalClient(), atomicBatch, new RetryingCallback<>(this::countBacklog) {
                    @Override
                    public void onSuccess(AtomicBatch stored) {
                        startTailing(0);
                    }
                });
    }

    private void startTailing(long initialBacklog) {
        if (members > 0 && filters.isEmpty()) {
            backlog = initialBacklog;
            filters.add(shared.filter());
            shards.forEach(PeerShardTailer::resume);
            checkpointAll();
            notifyTailing();
        }
    }

    /** Checkpoints all shards, so that a new group resumes from here even if all its members disconnect first. */
    private void checkpointAll() {
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        shards.forEach(shard -> shard.checkpoint(atomicBatch));
        if (!atomicBatch.isEmpty()) {
            mqttContext
                    .sending()
                    .store(mqttContext.internalClient(), atomicBatch, new RetryingCallback<>(this::checkpointAll) {
                        @Override
                        public void onSuccess(AtomicBatch stored) {}
                    });
        }
    }

    private GroupConfig group() {
        return Objects.requireNonNullElseGet(
                mqttContext.broker().catalog().group(shared.group()), () -> GroupConfig.of(shared.group()));
    }

    /**
     * Called when the group has acknowledged a message.
     *
     * @param topic the topic it was received from
     */
    public void onAcknowledged(String topic) {
        if (topic.equals(retryTopic)) {
            setBacklog(backlog - 1);
        }
    }

    private void setBacklog(long copies) {
        backlog = Math.max(0, copies);
        if (backlog < BACKLOG_MAX / 2) {
            resume();
        }
    }

    /** Recounts the backlog, because copies may also be skipped by an operator, expire or be dead-lettered. */
    private void recountBacklog() {
        BestEffortCallback<Long> counted = new BestEffortCallback<>(copies -> setBacklog(Math.min(backlog, copies)));
        mqttContext.receiving().offsets().backlog(mqttContext.internalClient(), shared.group(), retryTopic, counted);
    }

    private void resume() {
        List<Runnable> next = List.copyOf(paused);
        paused.clear();
        next.forEach(Runnable::run);
    }

    /** Returns whether the bridge is idle and can be discarded. */
    boolean isIdle() {
        return members == 0 && shards.stream().noneMatch(PeerShardTailer::isRunning);
    }

    /** Checkpoints shards that advanced far without a copy, and resumes copying if possible. Call once per second. */
    void sweep() {
        if (shards.stream().anyMatch(shard -> shard.hasAdvanced(CHECKPOINT_INTERVAL_BYTES))) {
            checkpointAll();
        }
        if (!paused.isEmpty()) {
            recountBacklog();
        }
    }

    @Override
    public void onMessages(TailSource from, List<ApplicationMessage> messages, Runnable next) {
        copy(from, messages, 0, next);
    }

    private void copy(TailSource from, List<ApplicationMessage> messages, int begin, Runnable next) {
        List<ApplicationMessage> matching = new ArrayList<>();
        long bytes = 0;
        int at = begin;
        while (at < messages.size() && matching.size() < COPIES_MAX && bytes < COPIED_BYTES_MAX) {
            ApplicationMessage message = messages.get(at++);
            if (shared.filter().matches(message.topic())) {
                matching.add(message);
                bytes += message.heldBytes();
            }
        }
        int end = at;
        Runnable continuation = end == messages.size() ? next : () -> copy(from, messages, end, next);
        if (matching.isEmpty()) {
            continuation.run();
        } else {
            copy(from, messages.get(end - 1), matching, continuation);
        }
    }

    private void copy(TailSource from, ApplicationMessage last, List<ApplicationMessage> matching, Runnable next) {
        long[] locations =
                matching.stream().mapToLong(ApplicationMessage::location).toArray();
        SendBackCopier.@Nullable Copy[] copies = new SendBackCopier.@Nullable Copy[locations.length];
        GroupConfig group = group();
        SendBackCopier sendBackCopier = new SendBackCopier();
        long nowMs = mqttContext.nowMs();
        mqttContext
                .locator()
                .read(
                        locations,
                        (i, record) -> copies[i] = sendBackCopier.forward(record, group, nowMs),
                        new RetryingCallback<>(() -> copy(from, last, matching, next)) {
                            @Override
                            public void onSuccess(Boolean all) {
                                store(from, last, copies, next);
                            }
                        });
    }

    private void store(
            TailSource from, ApplicationMessage last, SendBackCopier.@Nullable Copy[] copies, Runnable next) {
        AtomicBatch atomicBatch = mqttContext.sending().newBatch();
        int count = 0;
        for (SendBackCopier.Copy copy : copies) {
            if (copy != null) { // Null means that retention deleted the message in the meantime.
                AtomicBatch unused = atomicBatch.add(copy);
                count++;
            }
        }
        from.checkpointAfter(last, atomicBatch);
        int copied = count;
        mqttContext
                .sending()
                .store(
                        mqttContext.internalClient(),
                        atomicBatch,
                        new RetryingCallback<>(() -> store(from, last, copies, next)) {
                            @Override
                            public void onSuccess(AtomicBatch stored) {
                                backlog += copied;
                                if (backlog < BACKLOG_MAX || members == 0) {
                                    next.run();
                                } else {
                                    paused.add(next);
                                }
                            }
                        });
    }

    /** Retries a step after a short delay if it is rejected. */
    private abstract class RetryingCallback<T> implements Callback<T> {
        private final Runnable step;

        RetryingCallback(Runnable step) {
            this.step = step;
        }

        @Override
        public void onRejected(RejectedException rejection) {
            mqttContext.internalClient().later(RETRY_MS, step::run);
        }

        @Override
        public void onUnknown(String detail) {
            // The log has failed. The next start recovers from its contents.
        }
    }
}
