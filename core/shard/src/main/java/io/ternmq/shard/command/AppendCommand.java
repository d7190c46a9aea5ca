package io.ternmq.shard.command;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.log.append.CommandLimits;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.request.ErrorCode;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Atomically appends messages to one queue. Each message's offset and position are set by the time
 * {@link #onCommitted()} is called.
 */
public abstract class AppendCommand extends Command {
    private final int queueNo;
    private EncodedMessage[] messages;
    private final int recordBytes;
    private int reservedBytes;
    private long logBytes;
    private int largestBytes;
    private int mostKeys;
    private AppendRule rule;
    private long storeTimeMs;

    /** Takes ownership of the array. */
    protected AppendCommand(int queueNo, EncodedMessage... messages) {
        this(AppendRule.NONE, queueNo, messages);
    }

    /** Takes ownership of the array. The rule adds the checks and records that this kind of message needs. */
    protected AppendCommand(AppendRule rule, int queueNo, EncodedMessage... messages) {
        this.rule = rule;
        this.queueNo = queueNo;
        this.messages = messages;
        this.recordBytes = measure();
    }

    /** Returns the size of the records. */
    private int measure() {
        int bytes = 0;
        logBytes = 0;
        largestBytes = 0;
        mostKeys = 0;
        for (EncodedMessage message : messages) {
            bytes = Math.addExact(bytes, message.length());
            logBytes += message.logBytes();
            largestBytes = Math.max(largestBytes, message.length());
            mostKeys = Math.max(mostKeys, message.keyHashes().length);
        }
        return bytes;
    }

    /** Runs on the shard thread before each decision, and may call {@link #replace}. */
    protected void prepare() {}

    /** Appends other records instead. {@link #heldBytes} stays, because it has been charged already. */
    protected final void replace(AppendRule newRule, EncodedMessage... newMessages) {
        rule = newRule;
        messages = newMessages;
        var _ = measure();
    }

    /**
     * Checks the messages against the log's size limits. Thread-safe. Callers should check before submitting; the
     * shard rejects an oversized command anyway.
     *
     * @return an error message, or null if they fit
     */
    public final @Nullable String problem(CommandLimits limits) {
        return problem(limits, mostKeys, logBytes);
    }

    private @Nullable String problem(CommandLimits limits, int keyCount, long bytes) {
        String problem = limits.messageProblem(largestBytes, keyCount);
        return problem == null ? limits.commandProblem(bytes) : problem;
    }

    @Override
    public final void decide(Decision decision) {
        prepare();
        boolean isCompacted = decision.state().topics().isCompacted(queueNo);
        long bytes = isCompacted ? compactedBytes() : logBytes;
        String problem = problem(decision.limits(), isCompacted ? mostKeys + 1 : mostKeys, bytes);
        if (problem != null) {
            decision.memory().limits().hit(LimitKind.MESSAGE_SIZE, "");
            reject(ErrorCode.TOO_LARGE, problem);
        } else if (!decision.state().topics().isLive(queueNo)) {
            reject(ErrorCode.UNKNOWN_TOPIC, "queue: " + queueNo + " (expected: a queue of an existing topic)");
        } else if (isCompacted
                && !IntStream.range(0, messages.length).allMatch(i -> messages[i].hasKeyIn(queueNoOf(i)))) {
            reject(ErrorCode.KEY_MISSING, "KEYS: none (expected: a key in each message, since the topic is compacted)");
        } else if (isAdmitted(decision) && rule.admits(this, decision) && rule.admitsBytes(this, bytes, decision)) {
            storeTimeMs = decision.nowMs();
            for (int i = 0; i < messages.length; i++) {
                append(messages[i], queueNoOf(i), decision);
            }
        }
    }

    private void append(EncodedMessage message, int toQueueNo, Decision decision) {
        long countBefore = decision.appendCount();
        rule.append(message, toQueueNo, decision);
        if (decision.appendCount() > countBefore) {
            message.markStored();
            if (message.hasPayer()) {
                decision.charges().added(message.wrap(new MessageRecord()));
            }
        }
    }

    /** Makes the subclass's own checks. If one fails, it must reject this command. */
    protected boolean isAdmitted(Decision decision) {
        return true;
    }

    /** Returns the i-th message's queue. A subclass may choose among the queues of one topic. */
    protected int queueNoOf(int i) {
        return queueNo;
    }

    private long compactedBytes() {
        return IntStream.range(0, messages.length)
                .mapToLong(i -> messages[i].logBytesIn(queueNoOf(i)))
                .sum();
    }

    /** Charges the mailbox for larger records that may {@link #replace} these. Call it only before submitting. */
    public final void reserve(int bytes) {
        reservedBytes = bytes;
    }

    @Override
    public final int heldBytes() {
        return Math.max(recordBytes, reservedBytes);
    }

    /** Returns the size of the records as they were submitted. */
    public final int recordBytes() {
        return recordBytes;
    }

    public final int count() {
        return messages.length;
    }

    /** Returns the i-th message, whose offset and position are valid once committed. */
    public final EncodedMessage message(int i) {
        return messages[i];
    }

    protected final AppendRule rule() {
        return rule;
    }

    /** Returns the store time, in epoch milliseconds. */
    public final long storeTimeMs() {
        return storeTimeMs;
    }

    public final boolean allowsEarlyAck() {
        return rule.allowsEarlyAck();
    }
}
