package io.ternmq.mqtt.follow;

import io.ternmq.broker.catalog.Permission;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.receive.Offsets;
import io.ternmq.broker.record.CommittedOffset;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.send.Bundle;
import io.ternmq.mqtt.access.Access;
import io.ternmq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.collections.IntArrayList;

/**
 * Tails the topics that have subscribers: those named by a filter's first level, or all application topics while a
 * filter starts with a wildcard. For persistent sessions, reading resumes after a restart at the committed offsets of
 * the group {@link #GROUP}. Event loop only.
 */
public final class Followers {
    /** The consumer group that reads on behalf of all MQTT clients. */
    public static final String GROUP = "TERN_MQTT";

    private static final String ROW = "followed/";
    private static final int OFFSETS_PER_BUNDLE = 2_048;

    private final Access access;
    private final QueueReads reads;
    private final Map<String, FollowedTopic> followed = new HashMap<>();
    private final Wants wants = new Wants();

    /** The filters of persistent sessions. */
    private final Wants lasting = new Wants();

    /** The queues whose stored offset is out of date. */
    private final QueueSet unstored = new QueueSet();

    private final List<FollowedShard> otherShards;
    private boolean isStoring;

    /** Where reading begins in a queue. */
    private enum Start {
        BEGIN,
        END,
        STORED
    }

    public Followers(Access access, Arrivals arrivals) {
        this.access = access;
        this.reads = new QueueReads(access, arrivals, this::moved);
        this.otherShards = access.broker().copies().stream()
                .map(copy -> new FollowedShard(access, copy, wants, arrivals, ROW + copy.number()))
                .toList();
        access.broker()
                .catalog()
                .whenTopicChanges(topic -> access.own().replies().run(() -> changed(topic)));
    }

    /** Returns whether no future message would be missed. Briefly false during startup. */
    public boolean isReady() {
        return otherShards.stream().allMatch(FollowedShard::isReady);
    }

    /**
     * Adds a filter and reads its messages from now on. For a persistent session, {@link #storeProgress} must follow.
     *
     * @param isLasting whether the session is persistent
     */
    public void want(TopicFilter filter, boolean isLasting) {
        boolean isCovered = (isLasting ? lasting : wants).includesAll();
        List<Topic> topics = isCovered ? List.of() : topics(filter);
        topics.forEach(topic -> follow(topic, Start.BEGIN)); // First catch up on a just-created topic for the existing subscribers.
        List<Topic> begun = isLasting
                ? topics.stream()
                        .filter(topic -> !lasting.include(topic.name()))
                        .toList()
                : List.of();
        wants.add(filter);
        if (isLasting) {
            lasting.add(filter);
        }
        topics.forEach(topic -> follow(topic, Start.END));
        otherShards.forEach(FollowedShard::follow);
        begun.forEach(topic -> Arrays.stream(topic.queueNos()).forEach(this::moved));
    }

    /** Restores a persisted filter and resumes reading at the stored offsets. */
    public void wantAgain(TopicFilter filter) {
        List<Topic> topics = wants.includesAll() ? List.of() : topics(filter);
        wants.add(filter);
        lasting.add(filter);
        topics.forEach(topic -> follow(topic, Start.STORED));
        otherShards.forEach(FollowedShard::followAgain);
    }

    public void leave(TopicFilter filter, boolean isLasting) {
        wants.remove(filter);
        if (isLasting) {
            lasting.remove(filter);
        }
        if (!wants.includesAll()) {
            String only = filter.queueTopic();
            List<String> candidates = only == null ? List.copyOf(followed.keySet()) : List.of(only);
            candidates.stream().filter(topic -> !wants.include(topic)).forEach(this::end);
        }
    }

    /**
     * Persists the read positions of all queues and peer shards, in one or more batches.
     *
     * @param lastChanges adds the caller's changes to the last batch, just before it is submitted
     */
    public void storeProgress(Consumer<Bundle> lastChanges, Answer<Bundle> answer) {
        storeProgress(unstored.size(), lastChanges, answer);
    }

    private void storeProgress(int leftCount, Consumer<Bundle> lastChanges, Answer<Bundle> answer) {
        IntArrayList queueNos = new IntArrayList();
        List<CommittedOffset> offsets = new ArrayList<>();
        int left = leftCount;
        for (; left > 0 && !unstored.isEmpty() && offsets.size() < OFFSETS_PER_BUNDLE; left--) {
            int queueNo = unstored.remove();
            CommittedOffset offset = reads.progress(queueNo);
            if (offset != null) {
                queueNos.addInt(queueNo);
                offsets.add(offset);
            }
        }
        int stillLeft = Math.min(left, unstored.size());
        Bundle bundle = access.sending().bundle();
        if (!offsets.isEmpty()) {
            Bundle unused = bundle.goOnAt(offsets);
        }
        if (stillLeft == 0) {
            otherShards.forEach(shard -> shard.note(bundle));
            lastChanges.accept(bundle);
        }
        if (bundle.isEmpty()) {
            answer.done(bundle);
            return;
        }
        access.sending().store(access.own(), bundle, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                if (stillLeft == 0) {
                    answer.done(stored);
                } else {
                    storeProgress(stillLeft, lastChanges, answer);
                }
            }

            @Override
            public void refused(RefusedException why) {
                queueNos.forEachInt(unstored::add);
                answer.refused(why);
            }

            @Override
            public void unknown(String detail) {
                answer.unknown(detail);
            }
        });
    }

    /** Persists offsets that advanced without a message for a persistent session. Call once per second. */
    public void noteProgress() {
        boolean hasMoved = !unstored.isEmpty() || otherShards.stream().anyMatch(shard -> shard.hasMoved(0));
        if (isStoring || lasting.isEmpty() || !hasMoved) {
            return;
        }
        isStoring = true;
        storeProgress(bundle -> {}, new Answer<>() {
            @Override
            public void done(Bundle stored) {
                isStoring = false;
            }

            @Override
            public void refused(RefusedException why) {
                isStoring = false;
            }

            @Override
            public void unknown(String detail) {
                isStoring = false;
            }
        });
    }

    public void close() {
        reads.close();
    }

    private void moved(int queueNo) {
        String topic = reads.topicName(queueNo);
        if (topic != null && lasting.include(topic)) {
            unstored.add(queueNo);
        }
    }

    private List<Topic> topics(TopicFilter filter) {
        String only = filter.queueTopic();
        if (only == null) {
            return List.copyOf(access.broker().catalog().topics());
        }
        Topic topic = access.broker().catalog().topic(only);
        return topic == null ? List.of() : List.of(topic);
    }

    private void end(String name) {
        FollowedTopic topic = followed.remove(name);
        for (int queueId = 0; topic != null && queueId < topic.queueCount(); queueId++) {
            reads.remove(topic.queueNo(queueId));
        }
    }

    /** A subscribed topic or partition that is not tailed yet is new, so it is read from the beginning. */
    private void changed(String name) {
        Topic topic = access.broker().catalog().topic(name);
        if (topic == null) {
            end(name);
        } else {
            follow(topic, Start.BEGIN);
        }
    }

    private void follow(Topic topic, Start start) {
        FollowedTopic known = followed.get(topic.name());
        if (known != null && !known.isSameAs(topic)) {
            end(topic.name());
        }
        if (!wants.include(topic.name())
                || !Permission.isReadable(topic.config().permission())) {
            return;
        }
        FollowedTopic found = followed.computeIfAbsent(topic.name(), name -> new FollowedTopic(topic));
        int knownCount = found.queueCount();
        if (knownCount < topic.queueCount()) {
            found.update(topic);
            for (int queueId = knownCount; queueId < topic.queueCount(); queueId++) {
                reads.add(found, queueId);
                begin(found, queueId, start);
            }
        }
    }

    private void begin(FollowedTopic topic, int queueId, Start start) {
        Offsets.Range range;
        try {
            range = access.receiving().offsets().range(access.own(), topic.name(), queueId);
        } catch (RefusedException deletedMeanwhile) {
            return; // The catalog is about to report the deletion.
        }
        if (start == Start.END || range.begin() == range.end()) {
            topic.offset(queueId, range.end());
        } else {
            topic.offset(queueId, start == Start.BEGIN ? range.begin() : FollowedTopic.STORED);
            reads.readSoon(topic.queueNo(queueId));
        }
    }
}
