package io.ternmq.embedded;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.schedule.ScheduleRequests;
import io.ternmq.broker.schedule.ScheduleService;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.engine.Engine.Scheduled;
import io.ternmq.shard.catalog.SettingKey;
import io.ternmq.shard.command.RejectedException;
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
    private @Nullable ScheduleService scheduleService;
    private boolean closed;

    EmbeddedSchedules(Broker broker, EmbeddedTime time) {
        this.broker = broker;
        this.time = time;
    }

    /** Resumes the stored schedules, if there are any. */
    void start() {
        if (broker.shard().catalog().settings().keySet().stream()
                .anyMatch(key -> key.namespace().equals(SettingKey.SCHEDULES))) {
            getOrCreate().start();
        }
    }

    private synchronized ScheduleService getOrCreate() {
        if (scheduleService == null) {
            scheduleService =
                    new ScheduleService(broker, new ProduceOptions(EmbeddedClient.HOST, "", true), (delayMs, call) -> {
                        Scheduled alarm = time.schedule(Duration.ofMillis(delayMs), call);
                        return alarm::cancel;
                    });
            if (closed) {
                scheduleService.close();
            }
        }
        return scheduleService;
    }

    CompletableFuture<List<Map<String, String>>> execute(String action, String name, Map<String, String> fields) {
        return new ScheduleRequests(getOrCreate()).handle(action, name, fields).exceptionally(failure -> {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            throw cause instanceof RejectedException rejected
                    ? ApiExceptions.of(rejected.errorCode(), rejected.detail())
                    : new CompletionException(cause);
        });
    }

    /** Blocks until all due messages have been sent. */
    void settle() {
        ScheduleService open;
        synchronized (this) {
            open = scheduleService;
        }
        if (open != null) {
            open.awaitIdle();
        }
    }

    @Override
    public void close() {
        ScheduleService open;
        synchronized (this) {
            closed = true;
            open = scheduleService;
        }
        if (open != null) {
            open.close();
        }
    }
}
