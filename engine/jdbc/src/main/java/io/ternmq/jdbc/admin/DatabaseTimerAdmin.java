package io.ternmq.jdbc.admin;

import io.ternmq.Message;
import io.ternmq.RecallResult;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.jdbc.admin.WaitingRows.Waiting;
import io.ternmq.jdbc.send.JdbcRecallHandle;
import io.ternmq.protocol.limit.DutyCycle;
import io.ternmq.runtime.message.EpochMillis;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The delayed messages of a queue in a database. A message's recall handles stay valid when the message is rescheduled.
 */
final class DatabaseTimerAdmin implements TimerAdmin {
    /** If counting takes at least this long, the result is cached, so that at most 5% of the time is spent counting. */
    private static final long SLOW_MS = 1_000;

    private static final long COST_FACTOR = 20;

    private final AdminContext context;
    private final WaitingRows rows;
    private final DutyCycle cycle = new DutyCycle(COST_FACTOR);
    private Map<String, Long> counts = Map.of();
    private long recountMs = Long.MIN_VALUE;

    DatabaseTimerAdmin(AdminContext context) {
        this.context = context;
        this.rows = new WaitingRows(context);
    }

    @Override
    public synchronized Map<String, Long> counts() {
        long beganMs = context.nowMs();
        if (beganMs >= recountMs) {
            counts = Collections.unmodifiableMap(rows.counts());
            long costMs = context.nowMs() - beganMs;
            long pauseMs = cycle.pauseAfter(costMs);
            recountMs = costMs < SLOW_MS ? Long.MIN_VALUE : beganMs + pauseMs;
        }
        return counts;
    }

    @Override
    public Listing next(String topic, String id, int countMax) {
        PageSize.checkCount(countMax);
        if (topic.isEmpty() && !id.isEmpty()) {
            throw AdminException.invalid("topic: '' (expected: that of the message " + id + ")");
        }
        WaitingRows.Delayed next = rows.delayed(topic, id, countMax);
        return new Listing(next.rows().stream().map(DatabaseTimerAdmin::view).toList(), next.isComplete());
    }

    @Override
    public TimedMessage get(String topic, String id) {
        return rows.delayed(topic, id, 1).rows().stream()
                .findFirst()
                .flatMap(rows::whole)
                .map(DatabaseTimerAdmin::view)
                .orElseThrow(() -> SearchRules.unknownMessage(topic, id));
    }

    @Override
    public Page<TimedMessage> pendingOf(String topic, Page.Request page) {
        return rows.all(topic, page).map(DatabaseTimerAdmin::view);
    }

    private static TimedMessage view(Waiting waiting) {
        var handle =
                new JdbcRecallHandle(waiting.seq(), 0, waiting.partition().id(), waiting.dueMs(), waiting.idColumn());
        return new TimedMessage(
                handle.toString(), waiting.partition().topic(), Instant.ofEpochMilli(waiting.dueMs()), waiting.view());
    }

    @Override
    public String topicOf(String handle) {
        return find(handle).partition().topic();
    }

    @Override
    public void cancel(String handle) {
        TimedMessage pending = view(find(handle));
        if (context.await(context.parts().engine().recall(pending.topic(), pending.handle()))
                != RecallResult.CANCELLED) {
            throw unknown(handle);
        }
    }

    @Override
    public void move(String handle, @Nullable Instant deliverAt) {
        long dueMs = deliverAt == null ? context.nowMs() : EpochMillis.ms(deliverAt);
        if (dueMs - context.nowMs() > Message.DELAY_MAX.toMillis()) {
            throw AdminException.invalid("deliverAt: " + deliverAt + " (expected: at most ten years from now)");
        }
        Waiting pending = find(handle);
        if (!context.await(context.parts().delayed().move(pending.seq(), pending.idColumn(), pending.dueMs(), dueMs))) {
            throw unknown(handle);
        }
        context.parts().mover().expect(dueMs);
    }

    private Waiting find(String text) {
        JdbcRecallHandle handle = JdbcRecallHandle.parse(text);
        List<Waiting> found = handle.isReserved()
                ? rows.delayed("", handle.id(), 1).rows()
                : rows.read("w.seq = ? AND w.id = ? AND w.half IS NULL", List.of(handle.seq(), handle.id()), 1);
        return found.stream().findFirst().orElseThrow(() -> unknown(text));
    }

    private static AdminException unknown(String handle) {
        return Rejections.notFound("message", "handle: " + handle + " (expected: that of a message that still waits)");
    }
}
