package io.ternmq.shard.transaction;

import io.ternmq.admin.common.DiscardReason;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.copy.MessageCopier;
import io.ternmq.shard.copy.Relocator;
import io.ternmq.shard.record.HalfDecided;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.state.ShardState;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A shard's transactions. Shard thread only, except for methods marked thread-safe. */
public final class Transactions {
    private final TransactionSettings settings;
    private final HalfMessageCopier copier;
    private final TransactionCheckScheduler scheduler;
    private final LongFunction<Relocator> relocators;
    private volatile int undecidedMax;
    private volatile TransactionCheckHook checker = TransactionCheckHook.NO_OP;

    /** @param startedMs the startup time, in epoch milliseconds */
    public Transactions(
            TransactionSettings settings,
            CommitLog log,
            ShardState state,
            LostHalfMessageListener lost,
            long startedMs) {
        this.settings = settings;
        this.undecidedMax = settings.undecidedMax();
        this.copier = new HalfMessageCopier(log.reader(), () -> queueNo(state), new ReadScratch());
        this.scheduler = new TransactionCheckScheduler(
                settings, state, new HalfMessageDiscarder(log, copier), half -> checker.send(half), startedMs);
        this.relocators = begin -> new HalfMessageRelocator(state, copier, lost, begin);
    }

    public int undecidedMax() {
        return undecidedMax;
    }

    private static int queueNo(ShardState state) {
        Topic topic = state.topics().get(Names.HALF_TOPIC);
        return topic == null ? -1 : topic.queueNo(0);
    }

    /**
     * Returns the rule for appending a half message to {@link Names#HALF_TOPIC}. Thread-safe.
     *
     * @param properties the message's {@link HalfRule#prepare prepared} properties
     */
    public AppendRule prepare(Map<String, String> properties) {
        return new PrepareRule(
                properties.getOrDefault(PropertyNames.PRODUCER_GROUP, ""),
                HalfRule.immunityMs(properties, settings.timeoutMs()),
                undecidedMax);
    }

    /** A new half message, and the rule for appending it. */
    public record Resumed(EncodedMessage message, AppendRule rule) {}

    /** Returns the half message that resumes the checks of a given-up transaction. Thread-safe. */
    public Resumed resumed(MessageRecord givenUp) {
        Map<String, String> properties = MessageCopier.properties(givenUp);
        var changes = new MessageCopier.Changes(Names.HALF_TOPIC, 0, givenUp.reconsumeTimes(), properties);
        return new Resumed(
                new MessageCopier().copyWithFallback(givenUp, changes),
                new PrepareRule(properties.getOrDefault(PropertyNames.PRODUCER_GROUP, ""), 0, undecidedMax));
    }

    /** Changes the maximum number of pending half messages. Thread-safe. */
    public void setUndecidedMax(int countMax) {
        undecidedMax = countMax;
    }

    /** Returns a command that ends a transaction. Thread-safe. */
    public Command end(TransactionEnd end, Outcome<TransactionEnd> outcome) {
        return end(end, null, CommitGuard.NONE, outcome);
    }

    /**
     * Returns a command that ends a transaction after an authorization check. Thread-safe.
     *
     * @param mayDecide tests the message's destination topic; null to allow all
     */
    public Command end(
            TransactionEnd end,
            @Nullable Predicate<String> mayDecide,
            CommitGuard guard,
            Outcome<TransactionEnd> outcome) {
        return new EndTransaction(end, mayDecide, guard, copier, settings.checkIntervalMs(), outcome);
    }

    /** Sets how checks are sent to producers. Thread-safe. */
    public void setCheckHook(TransactionCheckHook newChecker) {
        checker = newChecker;
    }

    /** Returns when the next check is due, in epoch milliseconds, or {@link Long#MAX_VALUE} if none is. */
    public long nextDueMs() {
        return scheduler.nextDueMs();
    }

    /** Submits a command for the checks that are due, and returns the number of commands. */
    public int check(long nowMs, Consumer<Command> executor) {
        return scheduler.check(nowMs, executor);
    }

    /** Rolls back a transaction if it is pending and its topic was deleted since it began. */
    public void rollBackIfDeleted(long id, Decision decision) {
        HalfMessage half = decision.state().halfMessages().get(id);
        if (half != null && DeletedTopics.of(decision.state()).wasDeletedAfter(copier.topic(half), id)) {
            decision.append(new HalfDecided(id, HalfDecided.Fate.ROLLED_BACK));
            decision.discarded(DiscardReason.TOPIC_DELETED, 1);
        }
    }

    /** Returns a new relocator for the pending half messages from a log position on. */
    public Relocator relocatorFrom(long begin) {
        return relocators.apply(begin);
    }
}
