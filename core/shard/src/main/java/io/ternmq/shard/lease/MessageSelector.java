package io.ternmq.shard.lease;

import io.ternmq.admin.common.DiscardCounts;
import io.ternmq.log.CommitLog;
import io.ternmq.log.index.IndexEntries;
import io.ternmq.protocol.attribute.Priority;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.LeasedMessages;
import io.ternmq.protocol.receive.Ordering;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.lease.ReceiveAttemptCache.Attempt;
import io.ternmq.shard.record.HandOutMarked;
import io.ternmq.shard.record.QueueLeaseState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Selects the messages for a request: redeliveries before new messages, and queues round-robin or by priority. Shard
 * thread only.
 */
final class MessageSelector {
    /** Every n-th request reads the retry topic first. The other requests read it last, to fill up the batch. */
    private static final int RETRIES_FIRST_INTERVAL = 5;

    private static final int ENTRY_BATCH_SIZE = 256;

    private final LeaseTopics topics;
    private final FairGroups fairGroups;
    private final OrderBarriers barriers;
    private final ReceiveAttemptCache receiveAttemptCache;
    private final Search.Sources sources;
    private int requestCounter;

    MessageSelector(
            CommitLog log,
            LeaseTopics topics,
            FairGroups fairGroups,
            OrderBarriers barriers,
            ReceiveAttemptCache receiveAttemptCache,
            DiscardCounts discards) {
        this.fairGroups = fairGroups;
        this.barriers = barriers;
        this.receiveAttemptCache = receiveAttemptCache;
        this.topics = topics;
        this.sources = new Search.Sources(
                log.queues(),
                new IndexEntries(ENTRY_BATCH_SIZE),
                new IndexEntries(1),
                new RoutingReader(log),
                discards);
    }

    /** Returns whether any message was delivered. */
    boolean receive(AcquireLeases command, TopicLeases topic, Decision decision) {
        DeliveryBatch batch = new DeliveryBatch(command, Math.max(decision.nowMs(), topic.popTimeMinMs()));
        boolean completed = false;
        try {
            boolean isFound = receive(batch, command, topic, decision);
            completed = true;
            return isFound;
        } finally {
            if (!completed) { // the request failed: release the selected messages to other consumers
                batch.toLeases().forEach(messageLease -> messageLease.queue().release(messageLease));
            }
        }
    }

    private boolean receive(DeliveryBatch batch, AcquireLeases command, TopicLeases topic, Decision decision) {
        Attempt attempt = attempt(command, topic);
        List<MessageLease> released =
                attempt == null ? List.of() : receiveAttemptCache.release(attempt, decision.nowMs());
        if (command.request().ordering() == Ordering.ALL && !released.isEmpty()) {
            fairGroups.refresh(topic.group(), decision.nowMs());
            released.get(0)
                    .queue()
                    .selection()
                    .chooseAgain(released, batch, search(command.request(), tagHash -> true, decision));
        }
        requestCounter = (requestCounter + 1) % RETRIES_FIRST_INTERVAL;
        if (requestCounter == 0) {
            chooseRetries(batch, command, decision);
        }
        if (batch.acceptsOtherTopic() || !released.isEmpty()) {
            choose(batch, command.request(), topic, decision);
            topic.resumeAt(batch.takePassedOver());
        }
        chooseRetries(batch, command, decision);
        command.searched(batch.isComplete());
        if (!batch.isComplete()) {
            topic.signal();
        }
        if (batch.isEmpty()) {
            return false;
        }
        deliver(batch, command, decision);
        if (attempt != null) {
            receiveAttemptCache.put(attempt, batch.toLeases(), batch.popTimeMs(), decision.nowMs());
        }
        return true;
    }

    private static @Nullable Attempt attempt(AcquireLeases command, TopicLeases topic) {
        String id = command.options().attemptId();
        return id == null ? null : new Attempt(topic.group(), topic.name(), id);
    }

    /** Gives a new group its offsets. Otherwise one that starts at the latest message would skip those of a pause. */
    void start(LeasePoll.Request request, TopicLeases topic, Decision decision) {
        var _ = queues(topic, 0, request, decision);
    }

    /** Returns whether any message is deliverable, ignoring tags. */
    boolean hasDeliverable(AwaitLeasable command, TopicLeases topic, Decision decision) {
        LeasePoll.Request request = command.request();
        List<QueueLeases> queues = queues(topic, 0, request, decision);
        if (hasDeliverable(search(request, tagHash -> true, topic, decision), queues)) {
            return true;
        }
        return hasDeliverableRetry(request, decision);
    }

    /** Returns the queues that have a deliverable message, ignoring tags. A retry counts towards queue 0. */
    List<Integer> deliverableQueues(LeasePoll.Request request, TopicLeases topic, Decision decision) {
        List<QueueLeases> queues = queues(topic, 0, request, decision);
        Search search = search(request, tagHash -> true, topic, decision);
        List<Integer> queueIds = queues.stream()
                .filter(queue -> queue.selection().hasDeliverable(search))
                .map(QueueLeases::queueId)
                .collect(Collectors.toCollection(ArrayList::new));
        if (!queueIds.contains(0) && hasDeliverableRetry(request, decision)) {
            queueIds.add(0);
        }
        return queueIds;
    }

    private boolean hasDeliverableRetry(LeasePoll.Request request, Decision decision) {
        TopicLeases retries = retries(request, decision);
        return retries != null
                && hasDeliverable(
                        search(request, tagHash -> true, decision),
                        queues(retries, 0, anyOf(retries, request), decision));
    }

    private static boolean hasDeliverable(Search search, List<QueueLeases> queues) {
        return queues.stream().anyMatch(queue -> queue.selection().hasDeliverable(search));
    }

    private void chooseRetries(DeliveryBatch batch, AcquireLeases command, Decision decision) {
        if (batch.isFull() || !batch.acceptsOtherTopic()) {
            return;
        }
        TopicLeases retries = retries(command.request(), decision);
        if (retries != null) {
            Search search = search(command.request(), tagHash -> true, decision);
            List<QueueLeases> queues = queues(retries, anyOf(retries, command.request()), decision);
            choose(batch, search, retries, queues, command.request().ordering());
            retries.resumeAt(batch.takePassedOver());
        }
    }

    private Search search(LeasePoll.Request request, IntPredicate tagFilter, Decision decision) {
        return new Search(
                request.topic(),
                request.member().lane(),
                tagFilter,
                request.tagFilter().expression(),
                sources,
                null,
                decision.nowMs());
    }

    /** Returns the search in the requested topic. Call after {@link #queues}, which gives a new group its offsets. */
    private Search search(LeasePoll.Request request, IntPredicate tagFilter, TopicLeases topic, Decision decision) {
        boolean isOrdered = request.ordering() == Ordering.ALL
                || (request.ordering() == Ordering.KEYS
                        && topic.hasFences()
                        && topic.queues().stream()
                                .anyMatch(queue -> queue.window().isOrdered()));
        OrderBarrier barrier = isOrdered ? barriers.closed(topic, decision) : null;
        return new Search(
                request.topic(),
                request.member().lane(),
                tagFilter,
                request.tagFilter().expression(),
                sources,
                barrier,
                decision.nowMs());
    }

    /** Returns the state of the group's retry topic if the request includes retries, otherwise null. */
    private @Nullable TopicLeases retries(LeasePoll.Request request, Decision decision) {
        String retryTopic = Names.retryTopic(request.group());
        boolean isWanted = request.withRetries() && !retryTopic.equals(request.topic());
        return isWanted && decision.state().topics().get(retryTopic) != null
                ? topics.getOrAdd(request.group(), retryTopic)
                : null;
    }

    private static LeasePoll.Request anyOf(TopicLeases topic, LeasePoll.Request request) {
        return new LeasePoll.Request(
                topic.group(),
                topic.name(),
                LeasePoll.ANY_QUEUE,
                false,
                tagHash -> true,
                request.ordering(),
                false,
                0,
                request.member());
    }

    private void choose(DeliveryBatch batch, LeasePoll.Request request, TopicLeases topic, Decision decision) {
        Ordering ordering = request.ordering();
        boolean byPriority = ordering != Ordering.ALL
                && topic.isPrioritized()
                && topic.isPriorityTurn(priorityFactor(topic, decision));
        List<QueueLeases> queues = byPriority ? queues(topic, 0, request, decision) : queues(topic, request, decision);
        Search search = search(request, request.tagFilter(), topic, decision);
        if (byPriority) {
            queues.stream()
                    .sorted(Comparator.comparingInt(QueueLeases::queueId).reversed())
                    .forEach(queue -> choose(batch, search, topic, List.of(queue), ordering));
        } else {
            choose(batch, search, topic, queues, ordering);
        }
    }

    private static int priorityFactor(TopicLeases topic, Decision decision) {
        GroupConfig group = decision.state().groups().get(topic.group());
        return group == null ? Priority.FACTOR_MAX : Priority.factor(group.attributes());
    }

    private static void choose(
            DeliveryBatch batch, Search search, TopicLeases topic, List<QueueLeases> queues, Ordering ordering) {
        if (topic.fairKeys() != null) {
            FairSelection.choose(batch, search, queues, ordering);
            return;
        }
        if (ordering == Ordering.ALL) {
            chooseOrdered(batch, search, queues);
            return;
        }
        for (QueueLeases queue : queues) {
            batch.visit(queue, queues, !batch.isFull());
            if (!isByKey(queue, ordering)) {
                queue.selection().chooseReady(batch, search);
            }
        }
        boolean byLane = topic.usesLanes();
        for (QueueLeases queue : queues) {
            batch.visit(queue, queues, !batch.isFull());
            boolean hasSeenAll;
            if (isByKey(queue, ordering)) {
                hasSeenAll = !batch.acceptsKey() || queue.selection().chooseOrdered(batch, search);
            } else if (byLane || queue.window().readsHeaders()) {
                hasSeenAll = queue.selection().chooseByLane(batch, search);
            } else {
                hasSeenAll = queue.selection().chooseNew(batch, search);
            }
            if (!hasSeenAll) {
                batch.markIncomplete();
            }
        }
    }

    private static boolean isByKey(QueueLeases queue, Ordering ordering) {
        return ordering == Ordering.KEYS && queue.window().isOrdered();
    }

    /** Selects one ordering key, so that a failure blocks no other, unless the consumer separates the keys itself. */
    private static void chooseOrdered(DeliveryBatch batch, Search search, List<QueueLeases> queues) {
        for (QueueLeases queue : queues) {
            batch.visit(queue, queues, batch.acceptsKey());
            if (!batch.acceptsKey()) {
                return;
            }
            queue.applyRules(Ordering.ALL, search.routing());
            if (!queue.selection().chooseOrdered(batch, search)) {
                batch.markIncomplete();
            }
        }
    }

    /** Returns the queues in round-robin order. */
    private List<QueueLeases> queues(TopicLeases topicLeases, LeasePoll.Request request, Decision decision) {
        Topic topic = decision.state().topics().get(topicLeases.name());
        int first = topic == null ? 0 : topicLeases.nextRotation(topic.queueCount());
        return queues(topicLeases, first, request, decision);
    }

    private List<QueueLeases> queues(
            TopicLeases topicLeases, int firstOfAny, LeasePoll.Request request, Decision decision) {
        Topic topic = decision.state().topics().get(topicLeases.name());
        if (topic == null) {
            return List.of();
        }
        boolean isAny = request.queueId() == LeasePoll.ANY_QUEUE;
        if (!isAny && !topic.hasQueue(request.queueId())) {
            return List.of();
        }
        fairGroups.onRequest(topicLeases.group(), decision.nowMs());
        int count = isAny ? topic.queueCount() : 1;
        int first = isAny ? firstOfAny : request.queueId();
        List<QueueLeases> queues = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            int queueId = (first + i) % topic.queueCount();
            QueueLeases queue = topics.queue(topicLeases, topic, queueId, request.fromLatest(), decision);
            if (queue != null) {
                queue.applyRulesFor(request.ordering(), sources.routing(), decision.nowMs());
                queues.add(queue);
                if (request.member().isBase()) {
                    queue.onRequest(decision.nowMs());
                }
            }
        }
        return Collections.unmodifiableList(queues);
    }

    private void deliver(DeliveryBatch batch, AcquireLeases command, Decision decision) {
        AcquireLeases.Options options = command.options();
        long deadlineMs = decision.nowMs() + options.invisibleMs();
        List<LeasedMessages> leased = new ArrayList<>(batch.queues().size());
        long remaining = 0;
        for (DeliveryBatch.OfQueue selected : batch.queues()) {
            for (MessageLease messageLease : selected.leases()) {
                messageLease.deliver(batch.popTimeMs(), deadlineMs, command.membership(), options.holder());
                if (options.renewal() != null) {
                    messageLease.keepAlive(options.renewal(), decision.nowMs());
                }
            }
            for (LeaseRange range : selected.ranges()) {
                range.deliver(batch.popTimeMs(), deadlineMs, options.holder());
            }
            QueueLeases queue = selected.queue();
            queue.recordParking(decision);
            LeasedMessages messages = selected.toLeasedMessages();
            QueueLeaseState mark = queue.onDelivered(
                    selected.leases(), messages.offsets().length, batch.popTimeMs(), options.invisibleMs());
            if (mark != null) {
                decision.append(new HandOutMarked(mark));
            }
            leased.add(messages);
            remaining += Math.max(0, queue.topic().index().endOffset(queue.queueNo()) - queue.nextOffset());
        }
        command.onDelivered(leased, batch.bytes(), batch.popTimeMs(), remaining);
    }
}
