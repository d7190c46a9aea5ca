package io.ternmq.mqtt.follow;

import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.TopicConfig;
import io.ternmq.broker.catalog.TopicTemplate;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.retry.HandBack;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.message.Publication;
import io.ternmq.mqtt.topic.SharedFilter;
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
public final class SharedFeed implements Arrivals {
    /** The backlog of copies at which copying pauses. The last batch may exceed it. */
    private static final int WAITING_MAX = 1_000;

    private static final int COPIES_MAX = 256;
    private static final long COPIED_BYTES_MAX = 1024 * 1024;
    /** The checkpoint interval, which bounds how much of a peer shard's log is rescanned after a restart. */
    private static final long NOTE_EVERY_BYTES = 16 * 1024 * 1024;

    private static final long TRY_AGAIN_MS = 500;

    private final Access access;
    private final SharedFilter shared;
    private final String retryTopic;
    private final Wants wants = new Wants();
    private final List<FollowedShard> shards;
    private final Queue<Runnable> paused = new ArrayDeque<>();
    private final List<Runnable> untilFollowing = new ArrayList<>();
    private int members;
    private long waiting;

    SharedFeed(Access access, SharedFilter shared) {
        this.access = access;
        this.shared = shared;
        this.retryTopic = Names.retryTopic(shared.group());
        this.shards = access.broker().copies().stream()
                .map(copy ->
                        new FollowedShard(access, copy, wants, this, SharedFeeds.row(copy.number(), shared.group())))
                .toList();
    }

    /** Called when a group member connects. */
    public void join() {
        members++;
        if (members == 1 && !shards.isEmpty()) {
            countWaiting();
        }
    }

    /** Runs the step as soon as no later message of another shard can be missed, or the last member has left. */
    public void whenFollowing(Runnable step) {
        if (shards.isEmpty() || members == 0 || !wants.isEmpty()) {
            step.run();
        } else {
            untilFollowing.add(step);
        }
    }

    private void following() {
        List<Runnable> steps = List.copyOf(untilFollowing);
        untilFollowing.clear();
        steps.forEach(Runnable::run);
    }

    /** Called when a group member disconnects. */
    public void leave() {
        members--;
        if (members == 0 && !wants.isEmpty()) {
            wants.remove(shared.filter());
            goOn();
        }
        if (members == 0) {
            following();
        }
    }

    /** Counts the copies left over from earlier members. */
    private void countWaiting() {
        Offsets offsets = access.receiving().offsets();
        offsets.backlog(access.own(), shared.group(), retryTopic, new Again<>(this::countWaiting) {
            @Override
            public void done(Long copies) {
                if (copies == Offsets.NONE) {
                    beginRetries();
                } else {
                    follow(copies);
                }
            }
        });
    }

    /**
     * Creates the retry topic with offsets of 0. Otherwise the group might start at the latest offset and skip the
     * first copies.
     */
    private void beginRetries() {
        TopicConfig config = TopicTemplate.retryTopic(group());
        List<CommittedOffset> starts = IntStream.range(0, config.queueCount())
                .mapToObj(queueId -> new CommittedOffset(shared.group(), retryTopic, queueId, 0))
                .toList();
        Bundle bundle = access.sending().bundle().makeTopic(config).goOnAt(starts);
        access.sending().store(access.own(), bundle, new Again<>(this::countWaiting) {
            @Override
            public void done(Bundle stored) {
                follow(0);
            }
        });
    }

    private void follow(long alreadyWaiting) {
        if (members > 0 && wants.isEmpty()) {
            waiting = alreadyWaiting;
            wants.add(shared.filter());
            shards.forEach(FollowedShard::followAgain);
            noteAll();
            following();
        }
    }

    /** Checkpoints all shards, so that a new group resumes from here even if all its members disconnect first. */
    private void noteAll() {
        Bundle bundle = access.sending().bundle();
        shards.forEach(shard -> shard.note(bundle));
        if (!bundle.isEmpty()) {
            access.sending().store(access.own(), bundle, new Again<>(this::noteAll) {
                @Override
                public void done(Bundle stored) {}
            });
        }
    }

    private GroupConfig group() {
        return Objects.requireNonNullElseGet(
                access.broker().catalog().group(shared.group()), () -> GroupConfig.of(shared.group()));
    }

    /**
     * Called when the group has acknowledged a message.
     *
     * @param topic the topic it was received from
     */
    public void done(String topic) {
        if (topic.equals(retryTopic)) {
            left(waiting - 1);
        }
    }

    private void left(long copies) {
        waiting = Math.max(0, copies);
        if (waiting < WAITING_MAX / 2) {
            goOn();
        }
    }

    /** Recounts the backlog, because copies may also be skipped by an operator, expire or be dead-lettered. */
    private void countAgain() {
        Unheard<Long> counted = new Unheard<>(copies -> left(Math.min(waiting, copies)));
        access.receiving().offsets().backlog(access.own(), shared.group(), retryTopic, counted);
    }

    private void goOn() {
        List<Runnable> next = List.copyOf(paused);
        paused.clear();
        next.forEach(Runnable::run);
    }

    /** Returns whether the bridge is idle and can be discarded. */
    boolean isOver() {
        return members == 0 && shards.stream().noneMatch(FollowedShard::isFollowed);
    }

    /** Checkpoints shards that advanced far without a copy, and resumes copying if possible. Call once per second. */
    void sweep() {
        if (shards.stream().anyMatch(shard -> shard.hasMoved(NOTE_EVERY_BYTES))) {
            noteAll();
        }
        if (!paused.isEmpty()) {
            countAgain();
        }
    }

    @Override
    public void arrived(Source from, List<Publication> messages, Runnable next) {
        copy(from, messages, 0, next);
    }

    private void copy(Source from, List<Publication> messages, int begin, Runnable next) {
        List<Publication> wanted = new ArrayList<>();
        long bytes = 0;
        int at = begin;
        while (at < messages.size() && wanted.size() < COPIES_MAX && bytes < COPIED_BYTES_MAX) {
            Publication message = messages.get(at++);
            if (shared.filter().matches(message.topic())) {
                wanted.add(message);
                bytes += message.heldBytes();
            }
        }
        int end = at;
        Runnable goOn = end == messages.size() ? next : () -> copy(from, messages, end, next);
        if (wanted.isEmpty()) {
            goOn.run();
        } else {
            copy(from, messages.get(end - 1), wanted, goOn);
        }
    }

    private void copy(Source from, Publication last, List<Publication> wanted, Runnable next) {
        long[] places = wanted.stream().mapToLong(Publication::place).toArray();
        HandBack.@Nullable Copy[] copies = new HandBack.@Nullable Copy[places.length];
        GroupConfig group = group();
        HandBack handBack = new HandBack();
        long nowMs = access.nowMs();
        access.places()
                .read(
                        places,
                        (i, record) -> copies[i] = handBack.forward(record, group, nowMs),
                        new Again<>(() -> copy(from, last, wanted, next)) {
                            @Override
                            public void done(Boolean all) {
                                store(from, last, copies, next);
                            }
                        });
    }

    private void store(Source from, Publication last, HandBack.@Nullable Copy[] copies, Runnable next) {
        Bundle bundle = access.sending().bundle();
        int count = 0;
        for (HandBack.Copy copy : copies) {
            if (copy != null) { // Null means that retention deleted the message in the meantime.
                Bundle unused = bundle.add(copy);
                count++;
            }
        }
        from.noteDone(last, bundle);
        int copied = count;
        access.sending().store(access.own(), bundle, new Again<>(() -> store(from, last, copies, next)) {
            @Override
            public void done(Bundle stored) {
                waiting += copied;
                if (waiting < WAITING_MAX || members == 0) {
                    next.run();
                } else {
                    paused.add(next);
                }
            }
        });
    }

    /** Retries a step after a short delay if it is rejected. */
    private abstract class Again<T> implements Answer<T> {
        private final Runnable step;

        Again(Runnable step) {
            this.step = step;
        }

        @Override
        public void refused(RefusedException why) {
            access.own().later(TRY_AGAIN_MS, step::run);
        }

        @Override
        public void unknown(String detail) {
            // The log has failed. The next start recovers from its contents.
        }
    }
}
