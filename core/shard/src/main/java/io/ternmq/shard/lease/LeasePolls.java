package io.ternmq.shard.lease;

import io.ternmq.admin.problem.Limit;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.admin.problem.Limits;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.delivery.Deadlines;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Serves lease requests: immediately if messages are available, otherwise by long polling. Shard thread only. */
final class LeasePolls {
    /** The maximum number of waiting requests. Further ones end with {@code TOO_MANY_WAIT}. */
    private static final int WAITING_MAX = LimitKind.LONG_POLLS.max();

    private final LeaseTopics topics;
    private final Lanes lanes;
    private final Deadlines deadlines;
    private final MessageSelector selector;
    private final Limits limits;
    private final ArrayDeque<TopicLeases> signalled = new ArrayDeque<>();
    private final ArrayDeque<LeasePoll> expired = new ArrayDeque<>();
    private int waitingCount;
    private long waitingBytes;
    private boolean hasUncommittedAppends;
    private boolean stopped;

    LeasePolls(LeaseTopics topics, Lanes lanes, Deadlines deadlines, MessageSelector selector, Limits limits) {
        this.topics = topics;
        this.lanes = lanes;
        this.deadlines = deadlines;
        this.selector = selector;
        this.limits = limits;
        limits.get(LimitKind.LONG_POLLS).measure("receives", () -> new Limit.Use(waitingCount, WAITING_MAX));
    }

    void stop() {
        stopped = true;
    }

    /** Schedules the queue's waiting requests to run after the appended message is committed. */
    void messageAppended(int queueNo) {
        hasUncommittedAppends = true;
        if (waitingCount > 0) {
            topics.ofQueue(queueNo).forEach(TopicLeases::signal);
        }
    }

    /** Records that all earlier appends are committed. */
    void appendsCommitted() {
        hasUncommittedAppends = false;
    }

    boolean hasWork() {
        return !signalled.isEmpty() || !expired.isEmpty();
    }

    /** Schedules a topic's waiting requests. A retry topic wakes all waiting requests of its group. */
    void schedule(TopicLeases topic) {
        if (Names.isRetryTopic(topic.name())) {
            topics.waitedFor(topic.group()).forEach(TopicLeases::signal);
        }
        if (topic.waiting().isEmpty()) {
            topic.clearSignal();
        } else {
            signalled.add(topic);
        }
    }

    /** Completes expired requests and serves those with new messages. Returns the number examined. */
    int serve(Consumer<Command> executor) {
        int count = 0;
        for (LeasePoll wait = expired.poll(); wait != null; wait = expired.poll()) {
            executor.accept(wait);
            count++;
        }
        for (int left = signalled.size(); left > 0; left--) {
            count += serve(signalled.remove(), executor);
        }
        return count;
    }

    private static int serve(TopicLeases topic, Consumer<Command> executor) {
        topic.clearSignal();
        LeasePoll first = topic.waiting().peek();
        if (topic.usesLanes() || (first != null && first.request().tagFilter().differsInGroup())) {
            return serveByAudience(topic, executor);
        }
        int count = topic.waiting().size();
        for (int left = count; left > 0; left--) {
            LeasePoll wait = topic.waiting().remove();
            executor.accept(wait);
            if (foundNothingInAnyQueue(wait)) {
                break; // the remaining requests would find nothing either
            }
        }
        return count;
    }

    private static int serveByAudience(TopicLeases topic, Consumer<Command> executor) {
        Set<List<String>> served = new HashSet<>();
        int count = topic.waiting().size();
        for (int left = count; left > 0; left--) {
            LeasePoll wait = topic.waiting().remove();
            List<String> audience = List.of(
                    wait.request().member().lane(), wait.request().tagFilter().expression());
            if (served.contains(audience)) {
                topic.waiting().add(wait); // another request with this lane and filter already found nothing
                continue;
            }
            executor.accept(wait);
            if (foundNothingInAnyQueue(wait)) {
                served.add(audience);
            }
        }
        return count;
    }

    private static boolean foundNothingInAnyQueue(LeasePoll wait) {
        return wait.isWaiting()
                && wait instanceof AcquireLeases
                && wait.request().queueId() == LeasePoll.ANY_QUEUE;
    }

    /** Serves a request or parks it. */
    void decide(LeasePoll wait, Decision decision) {
        if (wait.isWaiting() || wait.hasExpired()) {
            decision.memory().disown(MemoryUse.WAITING, wait.owner(), wait.heapBytes());
        }
        if (wait.isWaiting()) {
            wait.endWaiting(decision.nowMs(), deadlines);
            waitingCount--;
            waitingBytes -= wait.heapBytes();
        }
        if (wait.isAbandoned()) {
            return;
        }
        if (wait.rejectIfMissing(decision.state())) {
            return;
        }
        if (!wait.join(lanes, decision.nowMs())) {
            limits.hit(LimitKind.GROUP_LANES, wait.request().group());
            wait.end(ReceiveOutcome.Kind.TOO_MANY_WAIT);
            return;
        }
        if (stopped || wait.hasLeft()) {
            wait.end(ReceiveOutcome.Kind.NOTHING);
            return;
        }
        if (!decision.admitsRecords(wait, Decision.RECORDS_BYTES)) {
            return;
        }
        topics.admit(wait.request(), decision);
        TopicLeases topic =
                topics.getOrAdd(wait.request().group(), wait.request().topic());
        topic.onRequest(decision.nowMs());
        if (isPaused(topic, decision)) {
            selector.start(wait.request(), topic, decision);
            if (wait.mayWait(decision.nowMs())) {
                topic.scheduleRecheck(decision.nowMs()); // a pause can end without a record
                wait.searched(true);
                await(wait, topic, decision);
            }
        } else if (wait.tryReceive(topic, selector, decision)) {
            wait.end(ReceiveOutcome.Kind.FOUND);
        } else if (wait.mayWait(decision.nowMs())) {
            await(wait, topic, decision);
        }
    }

    private static boolean isPaused(TopicLeases topic, Decision decision) {
        GroupConfig group = decision.state().groups().get(topic.group());
        return group != null && group.isPaused(decision.nowMs());
    }

    private void await(LeasePoll wait, TopicLeases topic, Decision decision) {
        if (waitingCount >= WAITING_MAX) {
            limits.hit(LimitKind.LONG_POLLS, topic.group());
            wait.end(ReceiveOutcome.Kind.TOO_MANY_WAIT);
            return;
        }
        // A request that has waited before keeps its place, and is only counted for its owner again.
        if (!decision.memory().admits(MemoryUse.WAITING, wait.owner(), wait.heapBytes()) && !wait.hasWaited()) {
            wait.reject(
                    ErrorCode.BUSY,
                    decision.memory()
                            .reportRejection(MemoryUse.WAITING, wait.owner().name()));
            return;
        }
        waitingCount++;
        waitingBytes += wait.heapBytes();
        wait.beginWaiting(deadlines);
        topic.waiting().add(wait);
        decision.postpone(wait);
        if (hasUncommittedAppends || wait.isSearchIncomplete()) {
            // Search again later: messages appended in this iteration are not readable until it ends.
            topic.signal();
        }
    }

    /** Ends a wait that expired or whose topic or group was deleted. The request completes in the next iteration. */
    void expire(LeasePoll wait) {
        TopicLeases topic = topics.get(wait.request().group(), wait.request().topic());
        if (topic != null) {
            topic.waiting().remove(wait);
        }
        end(wait);
    }

    /** Ends the waits of disconnected clients, and returns their count. */
    int endAbandoned() {
        int before = waitingCount;
        topics.forEach(topic -> {
            for (int left = topic.waiting().size(); left > 0; left--) {
                LeasePoll wait = topic.waiting().remove();
                if (wait.isAbandoned()) {
                    end(wait);
                } else {
                    topic.waiting().add(wait);
                }
            }
        });
        return before - waitingCount;
    }

    long waitingBytes() {
        return waitingBytes;
    }

    private void end(LeasePoll wait) {
        wait.endWaiting(wait.request().deadlineMs(), deadlines);
        wait.expire();
        waitingCount--;
        waitingBytes -= wait.heapBytes();
        expired.add(wait);
    }

    List<Command> drainAll() {
        List<Command> all = new ArrayList<>(expired);
        expired.clear();
        topics.forEach(topic -> {
            all.addAll(topic.waiting());
            topic.waiting().clear();
        });
        waitingCount = 0;
        waitingBytes = 0;
        return all;
    }
}
