package io.ternmq.cli.copy;

import io.ternmq.Partition;
import io.ternmq.admin.PartitionView;
import io.ternmq.admin.TimerAdmin.TimedMessage;
import io.ternmq.admin.TopicView;
import io.ternmq.cli.copy.TopicAppend.Source;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.message.PropertyNames;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages of an old site's tail that the new site lacks. It lists each site's topics and delayed messages a
 * fixed number of times, and reads only those topics of the new site that have a tail. The old site must not change.
 * Each message can be visited once. Not thread-safe.
 */
final class TailComparison {
    private final List<Source> sources;
    private final List<Long> branchTimesMs;
    private final CopyEndpoint to;
    private final Map<String, Tail> tails = new TreeMap<>();
    private final Map<String, TopicView> targetTopics = new HashMap<>();

    /**
     * A message of the old site.
     *
     * @param partition where it is stored; null while it is delayed
     * @param timer null unless it is delayed
     */
    record Found(
            Source source,
            String topic,
            StoredMessage message,
            MessageContent content,
            @Nullable Partition partition,
            CopySource.@Nullable Delayed timer) {
        boolean isRetry() {
            return GroupTopics.isRetries(topic) || message.reserved().containsKey(PropertyNames.RETRY_GROUP);
        }
    }

    /** One topic's part of the tail. */
    static final class Tail {
        final TailJobs jobs = new TailJobs();
        /** Whether the new site has stored messages that are not the tail's. */
        boolean hasNewerMessages;

        private final Set<Source> storedIn = new HashSet<>();
        private final LongStream.Builder hashes = LongStream.builder();
        /** The tail's hashes. Those that the new site has are taken. */
        private HashMultiset lacking = new HashMultiset(LongStream.empty());

        /** Returns whether the message is one of the tail's. */
        private boolean match(StoredMessage ofNewSite) {
            var content = MessageContent.of(ofNewSite);
            return !isRetryInTopic(ofNewSite)
                    && (lacking.take(content.checksum()) || lacking.take(content.fingerprint()));
        }
    }

    /**
     * Reads both sites.
     *
     * @param branchTimesMs by source, the time until which the new site has the same log
     * @param isWanted selects topics by their escaped names
     * @param onCancelled receives the new site's delayed messages that the old site has cancelled
     */
    TailComparison(
            List<Source> sources,
            List<Long> branchTimesMs,
            CopyEndpoint to,
            Predicate<String> isWanted,
            Consumer<TimedMessage> onCancelled) {
        this.sources = sources;
        this.branchTimesMs = branchTimesMs;
        this.to = to;
        Set<String> topics = new HashSet<>();
        LongStream.Builder timers = LongStream.builder();
        sources.forEach(source -> readOldSite(source, isWanted, topics, timers));
        tails.values().forEach(tail -> tail.lacking = new HashMultiset(tail.hashes.build()));
        to.topics().forEach(view -> targetTopics.put(view.name(), view));
        // Timers come first, so that one that fires meanwhile is found in its partition.
        readNewTimers(topics, new HashMultiset(timers.build()), onCancelled);
        tails.forEach(this::readNewMessages);
    }

    private void readOldSite(Source source, Predicate<String> isWanted, Set<String> topics, LongStream.Builder timers) {
        for (TopicView view : source.endpoint().topics()) {
            if (isWanted.test(view.name())) {
                topics.add(view.name());
                if (view.messages() > 0) {
                    readStored(source, view.name(), found -> {
                        if (found.message.reserved().containsKey(PropertyNames.TIMER_OUT_MS)) {
                            timers.add(timerHash(found.topic, found.message));
                        }
                        add(found);
                    });
                }
            }
        }
        source.catalog().forEachDelayed(timer -> {
            if (isWanted.test(timer.topic())) {
                timers.add(timerHash(timer.topic(), timer.message()));
                visitIfInTail(source, timer, this::add);
            }
        });
    }

    private void add(Found found) {
        Tail tail = tails.computeIfAbsent(found.topic, topic -> new Tail());
        if (found.timer == null) {
            tail.storedIn.add(found.source);
        }
        if (!isRetryInTopic(found.message)) {
            tail.hashes.add(hash(found));
            tail.jobs.addOld(found.message);
        }
    }

    /** Such a retry has the id and the content of its message, and must not be mistaken for that. */
    private static boolean isRetryInTopic(StoredMessage message) {
        return message.reserved().containsKey(PropertyNames.RETRY_GROUP);
    }

    /** The versions of a job may differ in nothing but their time. */
    private static long hash(Found found) {
        return TailJobs.isJob(found.message) ? found.content.checksum() : found.content.fingerprint();
    }

    private static long timerHash(String topic, StoredMessage message) {
        long dueMs = MessageProperties.number(message.reserved().get(PropertyNames.TIMER_OUT_MS), 0);
        return MessageContent.mix(MessageContent.mix(dueMs, topic), message.id());
    }

    private void readNewTimers(Set<String> oldTopics, HashMultiset oldTimers, Consumer<TimedMessage> onCancelled) {
        long branchMs = Collections.min(branchTimesMs);
        long nowMs = to.engine().clock().millis();
        to.forEachTimer(timer -> {
            StoredMessage message = CopiedMessages.stored(timer);
            boolean isGone = !oldTimers.contains(timerHash(timer.topic(), message));
            Tail tail = tails.get(timer.topic());
            boolean isInTail = tail != null && (tail.match(message) || tail.jobs.addPending(timer, message, isGone));
            if (isGone
                    && !isInTail
                    && oldTopics.contains(timer.topic())
                    && !timer.handle().isEmpty()
                    && !GroupTopics.contains(timer.topic())
                    && !isRetryInTopic(message)
                    && message.storedAt().toEpochMilli() <= branchMs
                    && timer.deliverAt().toEpochMilli() > nowMs) {
                onCancelled.accept(timer);
            }
        });
    }

    private void readNewMessages(String topic, Tail tail) {
        long branchMs = Collections.min(branchTimesMs);
        for (Partition partition : targetTopics.containsKey(topic)
                ? to.partitions(topic, PartitionView::readable)
                : List.<Partition>of()) {
            long _ = to.readFrom(partition, firstOffset(to, partition, branchMs), message -> {
                if (!tail.match(message) && CopyMark.of(message) == null) {
                    tail.hasNewerMessages |= message.storedAt().toEpochMilli() > branchMs;
                    tail.jobs.addStored(message, branchMs);
                }
            });
        }
    }

    private void readStored(Source source, String topic, Consumer<Found> visitor) {
        for (Partition partition : source.catalog().partitions(topic)) {
            long _ = source.endpoint()
                    .readFrom(
                            partition,
                            firstOffset(source.endpoint(), partition, branchMs(source)),
                            message -> visitor.accept(
                                    new Found(source, topic, message, MessageContent.of(message), partition, null)));
        }
    }

    private void visitIfInTail(Source source, CopySource.Delayed timer, Consumer<Found> visitor) {
        StoredMessage message = timer.message();
        if (message.storedAt().toEpochMilli() >= branchMs(source)) {
            visitor.accept(new Found(source, timer.topic(), message, MessageContent.of(message), null, timer));
        }
    }

    private long branchMs(Source source) {
        return branchTimesMs.get(sources.indexOf(source));
    }

    private static long firstOffset(CopyEndpoint endpoint, Partition partition, long timeMs) {
        return timeMs <= 0 ? 0 : endpoint.await(endpoint.engine().offsetAt(partition, Instant.ofEpochMilli(timeMs)));
    }

    /** Returns the topics that have a tail. */
    Set<String> topics() {
        return tails.keySet();
    }

    Tail tail(String topic) {
        return Objects.requireNonNull(tails.get(topic));
    }

    /** Returns null if the new site lacks the topic. */
    @Nullable
    TopicView targetTopic(String topic) {
        return targetTopics.get(topic);
    }

    /**
     * Visits the stored messages that the new site lacks, topic by topic, and then the delayed ones.
     *
     * @param onSuperseded receives instead the delayed messages of which the new site has a later version
     */
    void forEachMissing(Consumer<Found> visitor, Consumer<Found> onSuperseded) {
        Consumer<Found> ifMissing = found -> {
            Tail tail = tails.get(found.topic);
            if (tail != null && (isRetryInTopic(found.message) || tail.lacking.take(hash(found)))) {
                boolean isSuperseded =
                        found.timer != null && tail.jobs.isSuperseded(found.message, found.timer.dueMs());
                (isSuperseded ? onSuperseded : visitor).accept(found);
            }
        };
        for (String topic : tails.keySet()) {
            for (Source source : sources) {
                if (tail(topic).storedIn.contains(source)) {
                    readStored(source, topic, ifMissing);
                }
            }
        }
        sources.forEach(source -> source.catalog().forEachDelayed(timer -> visitIfInTail(source, timer, ifMissing)));
    }
}
