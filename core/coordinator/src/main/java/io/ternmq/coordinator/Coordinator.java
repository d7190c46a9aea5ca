package io.ternmq.coordinator;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.member.CoordinatedMembers;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopReplies;
import io.ternmq.node.LocalShard;
import io.ternmq.node.messaging.PartitionDirectory;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.member.GroupState;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.SubscribedTopics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the groups' state machines, for as long as this node leads the metadata shard. Each request is a command of that
 * shard: it changes a group on the shard thread and appends the changed rows. The responses that it causes, also those
 * to requests that have waited, are sent only after its commit. Large assignments are computed
 * on another thread, one for each group at a time, because the shard thread also stores everybody's records. Thread-safe.
 */
public final class Coordinator implements AutoCloseable {
    private static final long TICK_MS = 200;
    private static final long THREAD_IDLE_MS = 10_000;

    /** The members whose part of a large assignment one batch of the shard stores. */
    private static final int HANDED_OUT_MAX = 16;

    private final LocalShard shard;
    private final Broker broker;
    private final ConsumerRules rules;
    private final AssignableTopics topics;
    private final TopicMatcher matcher;
    private final GroupExpiry expiry;
    private final PausedGroups pauses;
    private final long initialDelayMs;
    private final Map<String, Long> deadlines = new ConcurrentHashMap<>();
    private final Set<Pending<?>> pending = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isTickScheduled = new AtomicBoolean();
    private volatile boolean isClosed;

    /** Its queue has at most one task for each name in {@link #assigning}, and one for each paused group. */
    private final ThreadPoolExecutor assignorThread = new ThreadPoolExecutor(
            0,
            1,
            THREAD_IDLE_MS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            Coordinator::newAssignorThread,
            new ThreadPoolExecutor.DiscardPolicy());

    // Shard thread only. A group without members is loaded for each request.
    private final Map<String, StoredGroup> groups = new HashMap<>();
    private final Set<String> assigning = new HashSet<>();
    private List<Response<?>> responses = new ArrayList<>();

    /** Applies a request to its group. It must throw a {@link GroupException}, or see to it that the reply is sent. */
    interface Step<T> {
        void apply(StoredGroup group, Consumer<GroupReply<T>> reply, long nowMs);
    }

    Coordinator(LocalShard shard, PartitionDirectory directory, long retentionMs, long initialDelayMs) {
        this.initialDelayMs = initialDelayMs;
        this.topics = AssignableTopics.of(directory);
        this.matcher = new TopicMatcher(
                directory, shard::timeMs, shard.memory().limits().get(LimitKind.KAFKA_PATTERNS));
        this.shard = shard;
        this.broker = shard.broker();
        this.rules = new ConsumerRules(broker, shard.identity().creation(), true);
        this.expiry = new GroupExpiry(shard, retentionMs);
        this.pauses = new PausedGroups(shard, assignorThread, group -> runQuietly(group, (_, _, _) -> {}));
        expiry.start();
    }

    private static Thread newAssignorThread(Runnable work) {
        var thread = new Thread(work, "tern-assignor");
        thread.setDaemon(true);
        return thread;
    }

    /** Starts the session timeouts of the members that an earlier leader has stored. */
    void resume() {
        broker.coordinatedMembers().groups().forEach(group -> deadlines.putIfAbsent(group, 0L));
        scheduleTick();
    }

    /** Throws unless the client may join the group. Auto-creates the group. */
    void admit(Client client, String group) {
        client.principal().requireReceive(group);
        GroupConfig _ = rules.group(client::owner, group);
    }

    /** Like {@link #admit}, for a member. If its group was deleted, it finds out that it is no member any more. */
    void readmit(Client client, String group) {
        client.principal().requireReceive(group);
        if (broker.catalog().group(group) != null) {
            admit(client, group);
        }
    }

    TopicMatcher matcher() {
        return matcher;
    }

    void createIfMissing(Client client, String group) {
        GroupConfig _ = rules.find(client::owner, group);
    }

    Map<String, GroupState> list(Principal principal) {
        Catalog catalog = broker.catalog();
        Map<String, GroupState> all = new TreeMap<>();
        for (GroupConfig group : catalog.groups()) {
            GroupState row = catalog.table().get(CoordinatedMembers.GROUP_STATE.key(group.name()));
            if ((principal.mayViewGroup(group.name()) || principal.mayDescribeCluster())
                    && (row != null || !Names.isSystemGroup(group.name()))) {
                all.put(group.name(), row == null ? GroupState.UNUSED : row);
            }
        }
        return all;
    }

    /** Call on the client's event loop, after authorizing it. */
    <T> void run(Client client, String group, Callback<GroupReply<T>> callback, Step<T> step) {
        run(client, group, false, callback, step);
    }

    /** @param isJoin whether the request is rejected for good if the assignment that it waits for is too large */
    <T> void run(Client client, String group, boolean isJoin, Callback<GroupReply<T>> callback, Step<T> step) {
        var request = new Pending<>(client, isJoin, callback);
        pending.add(request);
        if (isClosed || !client.submit(new Transition<>(group, step, request).command())) {
            request.fail("the coordinator is busy or has moved");
        }
    }

    /** Runs a step that no client waits for. If the shard is busy, it tries again later. */
    void runQuietly(String group, Step<Boolean> step) {
        submit(new Transition<>(group, step, null));
    }

    private void submit(Transition<Boolean> transition) {
        if (!isClosed && !broker.shard().submit(transition.command())) {
            later(() -> submit(transition));
        }
    }

    /** Computes the assignment on the assignor's thread, and then submits it as a step. */
    private void startAssignment(String name, IncrementalGroup group, AssignmentTask task) {
        var result = new FutureTask<>(task::compute);
        Step<Boolean> finish = (stored, reply, timeMs) -> {
            if (stored.machine() == group) { // it may have been deleted or loaded again meanwhile
                group.assign(resultOf(result));
            }
        };
        assignorThread.execute(() -> {
            result.run();
            submit(new Transition<>(name, finish, null).ofAssignment());
        });
    }

    private static AssignmentTask.Result resultOf(FutureTask<AssignmentTask.Result> finished) {
        try {
            return finished.get();
        } catch (ExecutionException | InterruptedException failure) {
            throw new IllegalStateException("the assignor has failed", failure);
        }
    }

    private void later(Runnable task) {
        shard.node().internalCaller().callerLoop().later(TICK_MS, task);
    }

    private void scheduleTick() {
        if (!isClosed && !deadlines.isEmpty() && isTickScheduled.compareAndSet(false, true)) {
            later(this::tick);
        }
    }

    private void tick() {
        isTickScheduled.set(false);
        long nowMs = shard.timeMs();
        deadlines.forEach((group, deadlineMs) -> {
            // The step sets the next deadline. Should it fail, this one repeats it.
            if (!isClosed && deadlineMs <= nowMs && deadlines.replace(group, deadlineMs, nowMs + Decision.RETRY_MS)) {
                Step<Boolean> expire =
                        (stored, reply, timeMs) -> stored.machine().expire(timeMs);
                var _ = broker.shard().submit(new Transition<>(group, expire, null).command());
            }
        });
        scheduleTick();
    }

    @Override
    public void close() {
        isClosed = true;
        matcher.close();
        assignorThread.shutdown();
        assignorThread.getQueue().clear();
        pending.forEach(request -> request.fail("the coordinator has moved"));
    }

    /** A request without a response yet. */
    private final class Pending<T> {
        private final LoopReplies loop;
        private final Principal principal;
        private final boolean isJoin;
        private final Callback<GroupReply<T>> callback;

        Pending(Client client, boolean isJoin, Callback<GroupReply<T>> callback) {
            this.isJoin = isJoin;
            this.loop = client.replies();
            this.principal = client.principal();
            this.callback = callback;
        }

        void complete(GroupReply<T> reply) {
            if (pending.remove(this)) {
                loop.run(() -> callback.onSuccess(reply));
            }
        }

        void fail(String reason) {
            fail(GroupError.COORDINATOR_NOT_AVAILABLE, reason);
        }

        void fail(GroupError error, String reason) {
            complete(GroupReply.failed(error, reason));
        }
    }

    private record Response<T>(Pending<T> request, GroupReply<T> reply) {
        void send() {
            request.complete(reply);
        }
    }

    /** One step of one group, from its decision to its commit. */
    private final class Transition<T> implements Outcome<Boolean> {
        private final String name;
        private final Step<T> step;
        private final @Nullable Pending<T> request;
        private final List<Response<?>> caused = new ArrayList<>();
        private boolean isStored;
        private boolean isDecided;

        /** Whether this step holds the group's place in {@link #assigning} until it is decided. */
        private boolean isAssignment;

        /** Whether it holds that place for the step after it. */
        private boolean hasNextStep;

        Transition(String name, Step<T> step, @Nullable Pending<T> request) {
            this.name = name;
            this.step = step;
            this.request = request;
        }

        Transition<T> ofAssignment() {
            isAssignment = true;
            return this;
        }

        Command command() {
            return StateCommand.write(this, this::decide);
        }

        private boolean decide(Decision decision) {
            responses = caused;
            StoredGroup group = load(decision);
            isDecided = true;
            if (isAssignment) {
                assigning.remove(name);
            }
            try {
                group.setWithholding(pauses.withholds(name, decision.nowMs()), decision.nowMs());
                apply(group, decision.nowMs());
                int handedOutMax = handOut(group, decision.nowMs());
                if (!group.machine().members().isEmpty()) {
                    GroupExpiry.suspend(decision, name);
                } else if (group.isUsed()) {
                    expiry.noteUse(decision, name);
                }
                Set<String> changed = group.store(decision, handedOutMax);
                if (request != null && !changed.isEmpty()) {
                    SubscribedTopics.add(decision, name, SubscribedTopics.permitted(request.principal, name, changed));
                }
            } catch (RuntimeException failure) {
                // The machine may be ahead of the log, so the next request loads the group again.
                discard(String.valueOf(failure.getMessage()));
                throw failure;
            }
            isStored = true;
            if (group.machine().size() == 0) {
                discard("the group is empty");
                deadlines.remove(name);
                pauses.forget(name);
            } else {
                deadlines.put(name, group.machine().deadlineMs());
                scheduleTick();
                continueAssignment(group);
            }
            return true;
        }

        /** Computes a small assignment, and responds to waiting members. Returns how many this step may serve. */
        private int handOut(StoredGroup stored, long nowMs) {
            int countMax = isAssignment ? HANDED_OUT_MAX : 0;
            if (stored.machine() instanceof IncrementalGroup group) {
                AssignmentTask task = group.dueAssignment();
                if (task != null && task.isSmall()) {
                    group.assign(task.compute());
                    countMax = GroupLimits.MEMBERS_MAX;
                }
                if (countMax > 0) {
                    group.resumeWaiters(countMax, nowMs);
                }
            }
            return countMax;
        }

        /** Starts what a large assignment needs next, unless some of that is in progress. */
        private void continueAssignment(StoredGroup stored) {
            if (stored.isHandingOut()) {
                hasNextStep = assigning.add(name);
            } else if (stored.machine() instanceof IncrementalGroup group) {
                AssignmentTask task = group.dueAssignment();
                if (task != null && assigning.add(name)) {
                    startAssignment(name, group, task);
                }
            }
        }

        private void apply(StoredGroup group, long nowMs) {
            try {
                step.apply(group, this::respond, nowMs);
            } catch (GroupException rejection) {
                GroupReply<T> reply = rejection.toReply();
                countIfTooLarge(reply.error());
                respond(reply);
            }
        }

        private StoredGroup load(Decision decision) {
            StoredGroup group = groups.get(name);
            if (group == null || !group.refresh(decision)) {
                discard("the group was deleted");
                group = new StoredGroup(
                        name, decision, topics, shard.memory().newCharge(MemoryUse.SUBSCRIPTIONS), initialDelayMs);
                var _ = group.refresh(decision);
                groups.put(name, group);
            }
            return group;
        }

        private void respond(GroupReply<T> reply) {
            if (request != null) {
                responses.add(new Response<>(request, reply));
            }
        }

        private void discard(String reason) {
            StoredGroup group = groups.remove(name);
            if (group != null) {
                responses = caused;
                group.discard(reason);
            }
        }

        @Override
        public void onCommitted(Boolean result) {
            caused.forEach(Response::send);
            if (hasNextStep) { // only now, so that other clients' commands are committed in between
                submit(new Transition<Boolean>(name, (stored, reply, nowMs) -> {}, null).ofAssignment());
            }
        }

        @Override
        public void onRejected(ErrorCode errorCode, String detail) {
            countIfTooLarge(errorOf(errorCode));
            if (request != null) {
                request.complete(GroupReply.failed(errorOf(errorCode), detail));
            }
            if (hasNextStep) {
                assigning.remove(name);
            }
            if (isStored) {
                discard(detail); // its batch was not committed
            } else if (isAssignment && !isDecided) {
                assigning.remove(name);
                discard(detail); // or requests would wait for ever
            }
            caused.forEach(response -> response.request.fail(
                    isAssignment && response.request.isJoin ? errorOf(errorCode) : GroupError.COORDINATOR_NOT_AVAILABLE,
                    detail));
        }

        private void countIfTooLarge(GroupError error) {
            if (error == GroupError.GROUP_MAX_SIZE_REACHED) {
                shard.memory().limits().hit(LimitKind.KAFKA_GROUP_SIZE, name);
            }
        }

        private GroupError errorOf(ErrorCode errorCode) {
            return errorCode == ErrorCode.TOO_LARGE
                    ? GroupError.GROUP_MAX_SIZE_REACHED
                    : GroupError.COORDINATOR_NOT_AVAILABLE;
        }
    }
}
