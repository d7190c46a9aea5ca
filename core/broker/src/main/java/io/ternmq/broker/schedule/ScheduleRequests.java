package io.ternmq.broker.schedule;

import io.ternmq.admin.LastRun;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Serves generic string-map requests for schedules, with the fields of {@link ScheduleText} plus each schedule's
 * status. Thread-safe.
 */
public final class ScheduleRequests {

    private final ScheduleService scheduleService;

    public ScheduleRequests(ScheduleService scheduleService) {
        this.scheduleService = scheduleService;
    }

    /** Returns the schedules after the action; fails with a {@link RejectedException} if it is rejected. */
    public CompletableFuture<List<Map<String, String>>> handle(String action, String name, Map<String, String> fields) {
        try {
            return switch (action) {
                case "list" ->
                    scheduleService
                            .list()
                            .thenApply(all ->
                                    all.stream().map(ScheduleRequests::toFields).toList());
                case "get" -> one(scheduleService.get(name));
                case "put" -> one(scheduleService.put(ScheduleText.schedule(name, fields)));
                case "delete" -> one(scheduleService.delete(name));
                case "pause" -> one(scheduleService.pause(name));
                case "resume" -> one(scheduleService.resume(name));
                case "run" -> one(scheduleService.run(name));
                default -> throw unknownAction(action);
            };
        } catch (RejectedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    public static RejectedException unknownAction(String action) {
        return new RejectedException(
                ErrorCode.ILLEGAL, "action: " + action + " (expected: list, get, put, delete, pause, resume or run)");
    }

    private static CompletableFuture<List<Map<String, String>>> one(CompletableFuture<ScheduleView> view) {
        return view.thenApply(found -> List.of(toFields(found)));
    }

    public static Map<String, String> toFields(ScheduleView view) {
        Map<String, String> texts = new LinkedHashMap<>(ScheduleText.fields(view.schedule()));
        texts.put("name", view.schedule().name());
        texts.put("next", view.next().stream().map(Instant::toString).collect(Collectors.joining(",")));
        texts.put("sent", Long.toString(view.sent()));
        LastRun last = view.last();
        if (last != null) {
            texts.put("lastFor", last.scheduledFor().toString());
            texts.put("lastAt", last.at().toString());
            put(texts, "lastId", last.messageId());
            put(texts, "lastError", last.error());
        }
        put(texts, "waiting", view.waiting());
        return texts;
    }

    private static void put(Map<String, String> texts, String name, @Nullable String value) {
        if (value != null) {
            texts.put(name, value);
        }
    }
}
