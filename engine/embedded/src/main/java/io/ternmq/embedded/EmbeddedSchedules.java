package io.ternmq.embedded;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.catalog.SettingKey;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.broker.schedule.Schedules;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.engine.Engine.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Runs schedules; the scheduler is loaded only when it is needed. Thread-safe. */
final class EmbeddedSchedules implements AutoCloseable {

    private final Broker broker;
    private final EmbeddedTime time;
    private @Nullable Schedules schedules;
    private boolean closed;

    EmbeddedSchedules(Broker broker, EmbeddedTime time) {
        this.broker = broker;
        this.time = time;
    }

    /** Resumes the stored schedules, if there are any. */
    void start() {
        if (broker.shard().catalog().settings().keySet().stream()
                .anyMatch(key -> key.namespace().equals(SettingKey.SCHEDULES))) {
            opened().start();
        }
    }

    private synchronized Schedules opened() {
        if (schedules == null) {
            schedules = new Schedules(broker, new SendTerms(Application.HOST, "", true), (delayMs, call) -> {
                Scheduled alarm = time.schedule(Duration.ofMillis(delayMs), call);
                return alarm::cancel;
            });
            if (closed) {
                schedules.close();
            }
        }
        return schedules;
    }

    CompletableFuture<List<Map<String, String>>> ask(String action, String name, Map<String, String> fields) {
        return new ScheduleRequests(opened()).answer(action, name, fields).exceptionally(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            throw cause instanceof RefusedException refused
                    ? Refused.of(refused.refusal(), refused.detail())
                    : new CompletionException(cause);
        });
    }

    /** Blocks until all due messages have been sent. */
    void settle() {
        Schedules open;
        synchronized (this) {
            open = schedules;
        }
        if (open != null) {
            open.settle();
        }
    }

    @Override
    public void close() {
        Schedules open;
        synchronized (this) {
            closed = true;
            open = schedules;
        }
        if (open != null) {
            open.close();
        }
    }
}
