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
 * Brings clients that share a subscription what came into other shards. They take by lease, which only the shard does that has the message. So each message
 * is copied to the group's retry topic in the first shard, together with how far the other shard was read; the group takes from there as from the topic
 * itself. That is done while one of its clients is connected, and not far ahead of them. In MQTT's event loop.
 */
public final class SharedFeed implements Arrivals {
    /** So many copies wait for the group at most, and those that were read together with the last one. */
    private static final int WAITING_MAX = 1_000;

    private static final int COPIES_MAX = 256;
    private static final long COPIED_BYTES_MAX = 1024 * 1024;
    /** After a restart so much of another shard's log is looked at once more. */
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

    /** A client of the group has connected. */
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

    /** A client of the group has gone. */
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

    /** What was copied for earlier clients may still be there. */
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

    /** Else the group might begin behind the first copies, as groups do that come late to a topic. */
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

    /** A group that is new shall find again what comes from now on, also when all of its clients go before. */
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
     * The group has finished with a message.
     *
     * @param topic that it was taken from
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

    /** Not all copies are finished by clients: an operator skips some, and others expire or become dead letters. */
    private void countAgain() {
        Unheard<Long> counted = new Unheard<>(copies -> left(Math.min(waiting, copies)));
        access.receiving().offsets().backlog(access.own(), shared.group(), retryTopic, counted);
    }

    private void goOn() {
        List<Runnable> next = List.copyOf(paused);
        paused.clear();
        next.forEach(Runnable::run);
    }

    /** @return whether nothing is left to do, so that the feed may be forgotten */
    boolean isOver() {
        return members == 0 && shards.stream().noneMatch(FollowedShard::isFollowed);
    }

    /** Notes how far was read where no copy has said it for long, and looks whether more may be copied. To be called each second. */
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
            if (copy != null) { // else retention has taken the message meanwhile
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

    /** Tries a step again a moment later. */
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
            // the log has failed: the next start goes on from what it has
        }
    }
}
