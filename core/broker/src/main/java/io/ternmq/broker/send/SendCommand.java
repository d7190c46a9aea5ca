package io.ternmq.broker.send;

import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.protocol.access.UserQuota;
import io.ternmq.protocol.attribute.MessageType;
import io.ternmq.protocol.batch.BatchExpander;
import io.ternmq.protocol.batch.DecompressedBatch;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.Appended;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.OtherBroker;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.StoredMessages;
import io.ternmq.shard.catalog.Permission;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeduplicationRule;
import io.ternmq.shard.command.DuplicateDetectingRule;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.OtherShardOriginal;
import io.ternmq.shard.dedup.ProducerBatchRule;
import io.ternmq.shard.dedup.RetriedBatchRule;
import io.ternmq.shard.record.DeduplicationEntry;
import io.ternmq.shard.record.MessageId;
import io.ternmq.shard.timer.CancelledSends;
import io.ternmq.shard.timer.JobRule;
import io.ternmq.shard.timer.RecallHandle;
import io.ternmq.shard.timer.TimerCallRule;
import io.ternmq.shard.timer.TimerKey;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Appends messages to one queue and completes the sender's callback. */
final class SendCommand extends AppendCommand implements Completion, StoredMessages {
    private final Request request;
    private final StoredListener listener;
    private final @Nullable TimerKey timer;
    private @Nullable DuplicateDetectingRule once;
    private @Nullable RetriedBatchRule whole;
    private final @Nullable ProducerBatchRule batch;
    private final @Nullable DeduplicationRule window;
    private int @Nullable [] queueIds;
    private int uniqueKeyIndex;
    private int uniqueKeyLength;
    private @Nullable RejectedException rejection;
    private @Nullable UserQuota quota;
    private boolean isCounted;
    private @Nullable CancelledSends cancelled;
    private long attemptHash;
    private @Nullable Supplier<RejectedException> noSpace;

    /**
     * One send.
     *
     * @param sentMs when the request started, on the shard's monotonic clock
     * @param route null unless a key has selected the queue
     */
    record Request(
            Client client,
            ProduceCallback callback,
            Topic topic,
            int queueId,
            MessageType kind,
            long sentMs,
            RouteCheck.@Nullable Checked route) {
        int queueNo() {
            return topic.queueNo(queueId);
        }
    }

    /**
     * Takes ownership of the messages.
     *
     * @param rule additional checks and records for the append
     * @param queueNo the storage queue, which differs from the request's for delayed and half messages
     */
    SendCommand(
            Request request,
            StoredListener listener,
            AppendRule rule,
            int queueNo,
            @Nullable TimerKey timer,
            EncodedMessage... messages) {
        super(rule, queueNo, messages);
        this.request = request;
        this.listener = listener;
        this.timer = timer;
        this.whole = rule instanceof RetriedBatchRule given ? given : null;
        this.once = rule instanceof DuplicateDetectingRule given ? given : null;
        this.batch = rule instanceof ProducerBatchRule given ? given : null;
        AppendRule inner = rule instanceof TimerCallRule call ? call.inner() : rule;
        this.window = (batch == null ? inner : batch.inner()) instanceof DeduplicationRule given ? given : null;
    }

    /** Sets the location of a single message's unique key. */
    SendCommand withUniqueKey(int index, int length) {
        uniqueKeyIndex = index;
        uniqueKeyLength = length;
        return this;
    }

    /** @param newAttemptHash see {@link CancelledSends#shutsOut}; 0 if no cancellation concerns the message */
    SendCommand unlessCancelled(CancelledSends sends, long newAttemptHash) {
        cancelled = newAttemptHash == 0 ? null : sends;
        attemptHash = newAttemptHash;
        return this;
    }

    /** @param newQueueIds the queue of each message; null if all go to the request's */
    SendCommand withQueues(int @Nullable [] newQueueIds) {
        queueIds = newQueueIds;
        return this;
    }

    @Override
    protected int queueNoOf(int i) {
        return queueIds == null ? super.queueNoOf(i) : request.topic().queueNo(queueIds[i]);
    }

    /** Returns null unless this is a retry of a delayed message, which must first look for the earlier attempts. */
    @Nullable
    TimerCallRule retry() {
        return rule() instanceof TimerCallRule call && call.isRetry() ? call : null;
    }

    /** Returns the ids that the topic's deduplication window applies to. */
    List<MessageId> deduplicatedIds() {
        return window == null ? List.of() : window.ids();
    }

    void setOriginalsInOtherShards(Map<MessageId, OtherShardOriginal> found) {
        if (window != null) {
            window.setOriginalsInOtherShards(found);
        }
    }

    @Override
    public boolean isDuplicate(int i) {
        return window != null && (firstOf(i) != null || otherBroker(i) != null);
    }

    @Override
    public @Nullable OtherBroker otherBroker(int i) {
        return once == null ? null : once.otherBrokerOf(i);
    }

    /** Unlike {@link #count}, counts each message of a batch that is stored whole. */
    int messageCount() {
        return count() == 1 ? message(0).count() : count();
    }

    /** @param newQuota is charged with the result. If it is used up, the send succeeds only by storing nothing */
    void chargeTo(@Nullable UserQuota newQuota, boolean isSendBack) {
        quota = newQuota;
        isCounted = newQuota != null && request.client().paysFor(request.topic().name());
        noSpace = newQuota != null && isCounted ? newQuota.noSpace(isSendBack) : null;
    }

    /** @throws RejectedException if the shard is overloaded */
    void submit() {
        if (!request.client().submit(this)) {
            throw RejectedException.busy();
        }
        if (quota != null) {
            quota.onSent(isCounted, recordBytes());
        }
    }

    Request request() {
        return request;
    }

    /** A retry may be grouped differently than its original, so each of its messages needs its own decision. */
    @Override
    protected void prepare() {
        if (whole != null && whole.mayRepeatSends()) {
            DuplicateDetectingRule singly = whole.forSingleMessages();
            once = singly;
            whole = null;
            replace(singly, split(message(0)));
        }
    }

    private EncodedMessage[] split(EncodedMessage record) {
        var decompressed = new DecompressedBatch(record.wrap(new MessageRecord()));
        var expander = new BatchExpander();
        var properties = new SentProperties();
        var singles = new EncodedMessage[decompressed.count()];
        for (int i = 0; i < singles.length; i++) {
            MessageRecord single = expander.expand(decompressed, i);
            var copy = new UnsafeBuffer(new byte[single.length()]);
            copy.putBytes(0, single.buffer(), 0, single.length());
            properties.scan(request.topic().name(), copy, single.propertiesIndex(), single.propertiesLength());
            singles[i] = new EncodedMessage(copy, 0, single.length(), properties.tagHash(), properties.keyHashes());
        }
        return singles;
    }

    @Override
    protected boolean isAdmitted(Decision decision) {
        if (cancelled != null
                && cancelled.shutsOut(attemptHash, request.topic().name(), record(0, new MessageRecord()))) {
            markUnknown("a later attempt has stored this message, and it was cancelled");
            return false;
        }
        if (wasClosed(decision)) {
            reject(ErrorCode.NOT_PERMITTED, "the topic '" + request.topic().name() + "' is not writable");
            return false;
        }
        decision.forbidMessagesIfBlocked(request.topic().name());
        if (noSpace != null) {
            decision.forbidMessages(noSpace);
        }
        return request.route == null || request.route.admits(this, decision);
    }

    /** A bounded deletion counts a topic once it is read-only, so no send that was checked earlier may follow. */
    private boolean wasClosed(Decision decision) {
        Topic current = decision.state().topics().get(request.topic().name());
        return current != null
                && !Permission.isWritable(current.config().permission())
                && Permission.isWritable(request.topic().config().permission());
    }

    @Override
    protected void onCommitted() {
        request.client().replies().add(this);
    }

    @Override
    protected void onRejected(ErrorCode errorCode, String detail) {
        rejection = new RejectedException(errorCode, detail);
        request.client().replies().add(this);
    }

    @Override
    public void finish() {
        boolean isUnknown = rejection != null && rejection.errorCode() == ErrorCode.OUTCOME_UNKNOWN;
        int storedCount = 0;
        long storedBytes = 0;
        long waitingBytes = 0;
        for (int i = 0; (rejection == null || isUnknown) && i < count(); i++) {
            EncodedMessage message = message(i);
            if (message.isStored()) {
                storedCount += message.count();
                storedBytes += message.length();
                waitingBytes += message.hasPayer() ? message.length() : 0;
            }
        }
        if (quota != null) {
            quota.onResult(request.topic().name(), isCounted, recordBytes(), storedBytes, waitingBytes);
        }
        if (rejection == null) {
            if (storedCount > 0) {
                listener.stored(request.topic().name(), request.kind(), storedCount, storedBytes, request.sentMs());
            }
            request.callback().onSuccess(this);
        } else if (isUnknown) {
            request.callback().onUnknown(rejection.detail());
        } else {
            request.callback().onRejected(rejection);
        }
    }

    @Override
    public long storedBytes() {
        long bytes = 0;
        for (int i = 0; i < count(); i++) {
            bytes += message(i).isStored() ? message(i).length() : 0;
        }
        return bytes;
    }

    @Override
    public void failed() {
        if (rejection == null) {
            request.callback().onUnknown("the messages were stored, but the response could not be built");
        }
    }

    @Override
    public int queueId(int i) {
        DeduplicationEntry first = firstOf(i);
        if (first != null) {
            return first.queueId();
        }
        return queueIds == null ? request.queueId() : queueIds[i];
    }

    private @Nullable DeduplicationEntry firstOf(int i) {
        return once == null ? null : once.originalOf(i);
    }

    @Override
    public int uniqueKeyIndex() {
        return uniqueKeyIndex;
    }

    @Override
    public int uniqueKeyLength() {
        return uniqueKeyLength;
    }

    @Override
    public long offset(int i) {
        return message(i).queueOffset();
    }

    @Override
    public long baseOffset() {
        return batch == null ? offset(0) : batch.baseOffset();
    }

    @Override
    public long position(int i) {
        return message(i).position();
    }

    @Override
    public DirectBuffer buffer(int i) {
        return message(i).buffer();
    }

    @Override
    public MessageRecord record(int i, MessageRecord view) {
        return message(i).wrap(view);
    }

    @Override
    public @Nullable String recallHandle(String brokerName) {
        TimerKey key = storedTimer();
        OtherBroker other = otherBroker(0);
        return key == null || key.uniqueKey().isEmpty() || Names.isRetryTopic(key.topic())
                ? null
                : new RecallHandle(other == null ? brokerName : other.name(), key).encode();
    }

    private @Nullable TimerKey storedTimer() {
        DeduplicationEntry first = firstOf(0);
        if (timer == null || first == null) {
            return timer;
        }
        return first.dueMs() == 0 ? null : new TimerKey(timer.topic(), timer.uniqueKey(), first.dueMs());
    }

    @Override
    public long appendTimeMs() {
        return request().topic().sendRules().usesAppendTime() && storeTimeMs() > 0 ? storeTimeMs() : Appended.NO_TIME;
    }

    @Override
    public @Nullable JobOutcome jobOutcome() {
        return rule() instanceof JobRule job ? job.outcome() : null;
    }
}
