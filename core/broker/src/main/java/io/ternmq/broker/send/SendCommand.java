package io.ternmq.broker.send;

import io.ternmq.broker.catalog.MessageType;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.AppendCommand;
import io.ternmq.broker.command.AppendRule;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StoredBefore;
import io.ternmq.broker.record.FirstSend;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.timer.TimerKey;
import org.jspecify.annotations.Nullable;

/** Appends messages to one queue and completes the sender's callback. */
final class SendCommand extends AppendCommand implements Completion, StoredMessages {
    private final Request request;
    private final StoredListener listener;
    private final @Nullable TimerKey timer;
    private final @Nullable StoredBefore once;
    private int uniqueKeyIndex;
    private int uniqueKeyLength;
    private @Nullable RefusedException refused;
    private @Nullable String unknown;

    /**
     * One send.
     *
     * @param sentMs the start of the request in shard time
     */
    record Request(Client client, SendAnswer answer, Topic topic, int queueId, MessageType kind, long sentMs) {
        /** Returns the shard-wide queue number. */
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
        this.once = rule instanceof StoredBefore given ? given : null;
    }

    /** Sets the location of a single message's unique key. */
    SendCommand withUniqueKey(int index, int length) {
        uniqueKeyIndex = index;
        uniqueKeyLength = length;
        return this;
    }

    Request request() {
        return request;
    }

    @Override
    protected void committed() {
        request.client().replies().add(this);
    }

    @Override
    protected void refused(Refusal refusal, String detail) {
        refused = new RefusedException(refusal, detail);
        request.client().replies().add(this);
    }

    @Override
    protected void unknown(String detail) {
        unknown = detail;
        request.client().replies().add(this);
    }

    @Override
    public void finish() {
        if (unknown != null) {
            request.answer().unknown(unknown);
        } else if (refused == null) {
            listener.stored(request.topic().name(), request.kind(), count(), heldBytes(), request.sentMs());
            request.answer().done(this);
        } else {
            request.answer().refused(refused);
        }
    }

    @Override
    public void failed() {
        if (refused == null) {
            request.answer().unknown("the messages were stored, but the response could not be built");
        }
    }

    @Override
    public int queueId(int i) {
        FirstSend first = firstOf(i);
        return first == null ? request.queueId() : first.queueId();
    }

    private @Nullable FirstSend firstOf(int i) {
        return once == null ? null : once.firstOf(i);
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
    public @Nullable TimerKey timer() {
        FirstSend first = firstOf(0);
        if (timer == null || first == null) {
            return timer;
        }
        return first.dueMs() == 0 ? null : new TimerKey(timer.topic(), timer.uniqueKey(), first.dueMs());
    }
}
