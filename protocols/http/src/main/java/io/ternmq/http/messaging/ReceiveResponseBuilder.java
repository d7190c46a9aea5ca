package io.ternmq.http.messaging;

import io.ternmq.broker.admin.MessageViews;
import io.ternmq.broker.receive.ReceiveCollector;
import io.ternmq.broker.receive.ReceiveOutcome;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Problem;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.shard.command.RejectedException;
import io.ternmq.shard.lease.LeasedMessageSink;
import io.ternmq.shard.lease.QueueRef;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects leased messages and responds with them. */
final class ReceiveResponseBuilder implements ReceiveCollector {
    private static final long BYTES_MAX = 4L * 1024 * 1024;

    /** The copies of a body: as bytes, as text, and encoded. */
    private static final int COPIES = 3;

    private final HttpCall httpCall;
    private final MemoryLimit.Share memory;
    private final String group;
    private final long leaseMs;
    private final BodyText.@Nullable Encoding encoding;
    private final List<TakenMessage> messages = new ArrayList<>();
    private long popTimeMs;
    private long bytes;

    /**
     * A leased message.
     *
     * @param lease used to acknowledge, nack or extend it
     * @param until when it becomes visible again, unless the lease is extended
     * @param attempt the delivery count, including this delivery
     */
    public record TakenMessage(String lease, Instant until, int attempt, MessageJson message) {}

    ReceiveResponseBuilder(HttpCall httpCall, String group, long leaseMs, BodyText.@Nullable Encoding encoding) {
        this.httpCall = httpCall;
        this.memory = httpCall.client().memory();
        this.group = group;
        this.leaseMs = leaseMs;
        this.encoding = encoding;
    }

    @Override
    public void setPopTime(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public LeasedMessageSink begin(int bytesExpected, boolean isQuick) {
        discard();
        return this::accept;
    }

    private LeasedMessageSink.Result accept(MessageRecord record, LeasedMessageSink.Entry entry) {
        if (messages.isEmpty() ? !memory.hasCapacity() : bytes + entry.length() > BYTES_MAX) {
            return LeasedMessageSink.Result.FULL;
        }
        memory.hold((long) COPIES * entry.length());
        QueueRef queue = new QueueRef(group, entry.from().topic(), entry.from().queueId());
        messages.add(new TakenMessage(
                LeaseText.of(queue, entry.offset(), popTimeMs),
                Instant.ofEpochMilli(popTimeMs + leaseMs),
                entry.reconsumeTimes() + 1,
                MessageJson.of(MessageViews.of(record, Integer.MAX_VALUE, null), encoding)));
        bytes += entry.length();
        return LeasedMessageSink.Result.TAKEN;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isAbandoned() {
        return httpCall.response().closed();
    }

    @Override
    public void discard() {
        messages.clear();
        memory.release(COPIES * bytes);
        bytes = 0;
    }

    @Override
    public void onSuccess(ReceiveOutcome end) {
        if (end.kind() == ReceiveOutcome.Kind.TOO_MANY_WAIT) {
            httpCall.problem(Problem.of(RejectedException.busy()));
        } else {
            httpCall.json(Map.of("items", messages));
            discard();
        }
    }

    @Override
    public void onRejected(RejectedException rejection) {
        httpCall.problem(Problem.of(rejection));
    }

    @Override
    public void onUnknown(String detail) {
        httpCall.problem(Problem.of(500, "failed", "Internal server error", detail));
    }
}
