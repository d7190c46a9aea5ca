package io.ternmq.broker.admin;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.member.Membership;
import io.ternmq.log.LogReader;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.index.QueueIndex;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.command.UserPartitions;
import io.ternmq.shard.state.PendingProgress;
import io.ternmq.shard.state.ShardState;
import io.ternmq.shard.timer.MovedTimers;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Blocking, permission-checked access to the shard. Only admin threads may block on the shard like this. */
public final class ShardAccess {
    private static final long TIMEOUT_MS = 30_000;
    private static final int TRIES_MAX = 500;
    private static final long RETRY_NS = 1_000_000;

    private final Broker broker;
    private final String brokerName;
    private final @Nullable InternalProducer producer;
    private final Principal principal;
    private final String payer;
    private final Owner owner;
    private final ThreadLocal<ReadScratch> scratch;

    /** Creates an instance with all permissions, for the server's own tasks. */
    public ShardAccess(Broker broker) {
        this(broker, "", null);
    }

    ShardAccess(Broker broker, String brokerName, @Nullable InternalProducer producer) {
        this(
                broker,
                brokerName,
                producer,
                Principal.OWNER,
                "",
                Owner.SERVER,
                ThreadLocal.withInitial(ReadScratch::new));
    }

    private ShardAccess(
            Broker broker,
            String brokerName,
            @Nullable InternalProducer producer,
            Principal principal,
            String payer,
            Owner owner,
            ThreadLocal<ReadScratch> scratch) {
        this.producer = producer;
        this.brokerName = brokerName;
        this.broker = broker;
        this.principal = principal;
        this.payer = payer;
        this.owner = owner;
        this.scratch = scratch;
    }

    ShardAccess of(Principal caller, String payerIdentity, Owner memoryOwner) {
        return new ShardAccess(broker, brokerName, producer, caller, payerIdentity, memoryOwner, scratch);
    }

    InternalProducer producer() {
        return Objects.requireNonNull(producer, "this access cannot send").of(principal);
    }

    /** Like {@link #producer}, for messages that count for the quota of the user who has asked for them. */
    InternalProducer payingProducer() {
        return producer().paidBy(payer);
    }

    String payer() {
        return payer;
    }

    Owner owner() {
        return owner;
    }

    String brokerName() {
        return brokerName;
    }

    /** Returns the broker name with which results are labelled; null if there is only one shard. */
    @Nullable
    String label() {
        return broker.localReplicas().isEmpty() && broker.peerShards().isEmpty() ? null : brokerName;
    }

    /** Returns the number that a queue of this shard has in its topic; null if the queue is no partition. */
    @Nullable
    Integer partitionNumber(String topic, int queueId) {
        int number = broker.partitionMap(topic).partition(broker.shardNumber(), queueId);
        return number < 0 ? null : number;
    }

    Principal principal() {
        return principal;
    }

    Broker broker() {
        return broker;
    }

    Shard shard() {
        return broker.shard();
    }

    QueueIndex queues() {
        return shard().queues();
    }

    MovedTimers movedTimers() {
        return shard().movedTimers();
    }

    LogReader reader() {
        return shard().reader();
    }

    Membership membership() {
        return broker.membership();
    }

    long timeMs() {
        return shard().timeMs();
    }

    /** Returns the committed topics, groups and settings. Requires the reader role. */
    public Catalog catalog() {
        principal.requireRead();
        return broker.catalog();
    }

    Stream<Topic> visibleTopics() {
        principal.requireList();
        return broker.catalog().topics().stream().filter(topic -> principal.mayViewTopic(topic.name()));
    }

    Stream<GroupConfig> visibleGroups() {
        principal.requireList();
        return broker.catalog().groups().stream().filter(group -> principal.mayViewGroup(group.name()));
    }

    /** Returns the calling thread's read buffers. */
    ReadScratch scratch() {
        return scratch.get();
    }

    @Nullable
    Topic find(String name) {
        principal.requireViewTopic(name);
        return broker.catalog().topic(name);
    }

    @Nullable
    GroupConfig findGroup(String name) {
        principal.requireViewGroup(name);
        return broker.catalog().group(name);
    }

    Topic topic(String name) {
        Topic topic = find(name);
        if (topic == null) {
            throw AdminErrors.unknownTopic(name);
        }
        return topic;
    }

    GroupConfig group(String name) {
        GroupConfig group = findGroup(name);
        if (group == null) {
            throw AdminErrors.unknownGroup(name);
        }
        return group;
    }

    /** Returns the number of readable queues of the topic, including queues that are only being drained. */
    int readableQueues(Topic topic) {
        return broker.readableQueues(topic);
    }

    /** Returns the number of retained messages in all queues of the topic. */
    long messageCount(Topic topic) {
        return IntStream.of(topic.queueNos())
                .mapToLong(queueNo -> Math.max(0, queues().maxOffset(queueNo) - queues().minOffset(queueNo)))
                .sum();
    }

    /** Returns all readable partitions if {@code only} is null; otherwise just that partition, which must exist. */
    int[] queueIds(Topic topic, @Nullable Integer only) {
        if (only == null) {
            return IntStream.range(0, readableQueues(topic)).toArray();
        }
        requireQueue(topic, only);
        return new int[] {only};
    }

    static void requireQueue(Topic topic, int queueId) {
        if (!topic.hasQueue(queueId)) {
            throw AdminErrors.illegal("partition: " + queueId + " (expected: 0.." + (topic.queueCount() - 1) + ")");
        }
    }

    /** Runs a fast query on the shard thread, and blocks for its result. */
    <T> T query(Function<ShardState, T> query) {
        return execute(outcome -> StateCommand.read(outcome, decision -> query.apply(decision.state())));
    }

    /** Like {@link #query}, for consumer offsets, including those that are not persisted yet. */
    <T> T progress(Function<PendingProgress, T> query) {
        return execute(outcome -> StateCommands.readProgress(query, outcome));
    }

    /** Runs a rule that appends records on the shard thread, and blocks until they are committed. */
    public void change(Consumer<Decision> rule) {
        this.<Boolean>execute(outcome -> StateCommand.write(outcome, decision -> {
            rule.accept(decision);
            return true;
        }));
    }

    /**
     * Submits the command and blocks for its result. Throws {@link RejectedException} if it is rejected. A command that
     * changes state requires the operator role.
     */
    public <T> T execute(Function<Outcome<T>, Command> command) {
        return execute(command, false);
    }

    /** Executes a command that requires the manage right on the topic. */
    <T> T changeTopic(String name, Function<Outcome<T>, StateCommand<T>> command) {
        principal.requireManageTopic(name);
        return executeWithinQuota(name, command);
    }

    private <T> T executeWithinQuota(String topic, Function<Outcome<T>, StateCommand<T>> command) {
        UserQuota quota = broker.authentication().quotas().of(principal);
        return execute(outcome -> UserPartitions.charge(command.apply(outcome), topic, principal, quota), true);
    }

    /** Executes a command that deletes the topic or its messages. */
    <T> T deleteInTopic(String name, Function<Outcome<T>, Command> command) {
        principal.requireDeleteTopic(name);
        return execute(command, true);
    }

    <T> T deleteGroup(String name, Function<Outcome<T>, Command> command) {
        principal.requireDeleteGroup(name);
        return execute(command, true);
    }

    /** Executes a command that creates the topic, and changes no existing one. */
    <T> T createTopic(String name, Function<Outcome<T>, StateCommand<T>> command) {
        principal.requireCreateTopic(name);
        return executeWithinQuota(name, command);
    }

    /** Executes a command that requires the manage right on the group. */
    <T> T changeGroup(String name, Function<Outcome<T>, Command> command) {
        principal.requireManageGroup(name);
        return execute(command, true);
    }

    private <T> T execute(Function<Outcome<T>, Command> factory, boolean isPermitted) {
        CompletableFuture<T> future = new CompletableFuture<>();
        Command command = factory.apply(new Outcome<>() {
            @Override
            public void onCommitted(T result) {
                future.complete(result);
            }

            @Override
            public void onRejected(ErrorCode errorCode, String detail) {
                future.completeExceptionally(new RejectedException(errorCode, detail));
            }
        });
        if (!isPermitted && command.isChange()) {
            principal.requireOperator();
        }
        submit(command.ownedBy(owner));
        return command.isChange() ? awaitChange(future) : await(future);
    }

    /** Retries briefly while the shard's mailbox is full. */
    private void submit(Command command) {
        for (int tries = 1; !shard().submit(command); tries++) {
            if (tries == TRIES_MAX) {
                throw RejectedException.busy();
            }
            LockSupport.parkNanos(RETRY_NS);
        }
    }

    /** Blocks for the future's result, and rethrows a rejection. */
    public static <T> T await(CompletableFuture<T> future) {
        return await(future, false);
    }

    /** Like {@link #await}, for a change. It may still take effect after the wait has ended. */
    public static <T> T awaitChange(CompletableFuture<T> future) {
        return await(future, true);
    }

    private static <T> T await(CompletableFuture<T> future, boolean isChange) {
        try {
            return future.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RejectedException rejected) {
                throw rejected;
            }
            throw new IllegalStateException("an admin request failed", e.getCause());
        } catch (TimeoutException e) {
            throw isChange
                    ? new RejectedException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "the change was not confirmed within " + TIMEOUT_MS + " ms, and may still take effect")
                    : RejectedException.busy();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RejectedException(
                    isChange ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.STOPPED, "the server is stopping");
        }
    }

    /** Returns whether the caller may see the message, which for a retry or dead letter depends on its origin. */
    boolean mayRead(MessageRecord message) {
        return principal.mayRead() || principal.mayReadMessage(message.topic(), message::property);
    }
}
