package io.ternmq.http.messaging;

import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.broker.lease.TakenSink;
import io.ternmq.broker.manage.MessageView;
import io.ternmq.broker.receive.TakeEnd;
import io.ternmq.broker.receive.TakeGathering;
import io.ternmq.broker.request.MemoryLimit;
import io.ternmq.http.call.BodyText;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Problem;
import io.ternmq.protocol.message.MessageRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects leased messages and responds with them. */
final class TakenAnswer implements TakeGathering {
    private static final long BYTES_MAX = 4L * 1024 * 1024;

    /** The copies of a body: as bytes, as text, and encoded. */
    private static final int COPIES = 3;

    private final Call call;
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

    TakenAnswer(Call call, String group, long leaseMs, BodyText.@Nullable Encoding encoding) {
        this.call = call;
        this.memory = call.client().memory();
        this.group = group;
        this.leaseMs = leaseMs;
        this.encoding = encoding;
    }

    @Override
    public void taken(long newPopTimeMs) {
        popTimeMs = newPopTimeMs;
    }

    @Override
    public TakenSink begin(int bytesExpected, boolean isQuick) {
        drop();
        return this::accept;
    }

    private TakenSink.Answer accept(MessageRecord record, TakenSink.Taken taken) {
        if (messages.isEmpty() ? !memory.hasRoom() : bytes + taken.length() > BYTES_MAX) {
            return TakenSink.Answer.FULL;
        }
        memory.hold((long) COPIES * taken.length());
        QueueRef queue = new QueueRef(group, taken.from().topic(), taken.from().queueId());
        messages.add(new TakenMessage(
                LeaseText.of(queue, taken.offset(), popTimeMs),
                Instant.ofEpochMilli(popTimeMs + leaseMs),
                taken.reconsumeTimes() + 1,
                MessageJson.of(MessageView.of(record, Integer.MAX_VALUE), encoding)));
        bytes += taken.length();
        return TakenSink.Answer.TAKEN;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    @Override
    public boolean isAbandoned() {
        return call.response().closed();
    }

    @Override
    public void drop() {
        messages.clear();
        memory.release(COPIES * bytes);
        bytes = 0;
    }

    @Override
    public void done(TakeEnd end) {
        if (end.kind() == TakeEnd.Kind.TOO_MANY_WAIT) {
            call.problem(Problem.of(RefusedException.busy()));
        } else {
            call.json(Map.of("items", messages));
            drop();
        }
    }

    @Override
    public void refused(RefusedException why) {
        call.problem(Problem.of(why));
    }

    @Override
    public void unknown(String detail) {
        call.problem(Problem.of(500, "failed", "Internal server error", detail));
    }
}
