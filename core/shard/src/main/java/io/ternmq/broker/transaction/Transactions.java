package io.ternmq.broker.transaction;

import io.ternmq.broker.catalog.Names;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.copy.Carrier;
import io.ternmq.broker.state.ShardState;
import io.ternmq.log.CommitLog;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.PropertyNames;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A shard's transactions. Shard thread only, except for methods marked thread-safe. */
public final class Transactions {
    private final TransactionSettings settings;
    private final HalfMessageCopier copier;
    private final CheckBacks checkBacks;
    private final Carrier carrier;
    private volatile TransactionQuestion question = TransactionQuestion.UNASKED;

    /**
     * @param lost notified of half messages that are no longer readable
     * @param startedMs the startup time, in epoch milliseconds
     */
    public Transactions(
            TransactionSettings settings, CommitLog log, ShardState state, LostHalfMessage lost, long startedMs) {
        this.settings = settings;
        this.copier = new HalfMessageCopier(log.reader(), () -> queueNo(state), new ReadScratch());
        this.checkBacks =
                new CheckBacks(settings, state, new GivingUp(log, copier), half -> question.ask(half), startedMs);
        this.carrier = new HalfMessageCarrier(state, copier, lost);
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
                settings.undecidedMax());
    }

    /** Returns a command that ends a transaction. Thread-safe. */
    public Command end(TransactionEnd end, Outcome<TransactionEnd> outcome) {
        return end(end, null, outcome);
    }

    /**
     * Returns a command that ends a transaction after an authorization check. Thread-safe.
     *
     * @param mayDecide tests the message's destination topic; null to allow all
     */
    public Command end(TransactionEnd end, @Nullable Predicate<String> mayDecide, Outcome<TransactionEnd> outcome) {
        return new EndTransaction(end, mayDecide, copier, settings.checkIntervalMs(), outcome);
    }

    /** Sets how checks are sent to producers. Thread-safe. */
    public void askThrough(TransactionQuestion newQuestion) {
        question = newQuestion;
    }

    /** Returns when the next check is due, in epoch milliseconds, or {@link Long#MAX_VALUE} if none is. */
    public long nextDueMs() {
        return checkBacks.nextDueMs();
    }

    /** Submits a command for the checks that are due, and returns the number of commands. */
    public int check(long nowMs, Consumer<Command> executor) {
        return checkBacks.check(nowMs, executor);
    }

    public Carrier carrier() {
        return carrier;
    }
}
