package io.ternmq.client.admin;

import io.ternmq.InvalidRequestException;
import io.ternmq.Schedule;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.CronForm;
import io.ternmq.admin.LastRun;
import io.ternmq.admin.MissedTicks;
import io.ternmq.admin.ScheduleAdmin;
import io.ternmq.client.json.JsonObject;
import io.ternmq.client.wire.Call;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.WireErrors;
import io.ternmq.protocol.message.MessageProperties;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.runtime.message.Awaiting;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Manages schedules. It sends them as string maps, a format that every TernMQ release supports. Requests go only to the
 * broker whose name sorts first, because a schedule stored on several brokers would send its message several times.
 */
record RemoteSchedules(Brokers brokers, Connections connections, long timeoutMs) implements ScheduleAdmin {

    private static final String PROPERTY = "property.";

    @Override
    public List<Status> list() {
        return call("list", "", Map.of());
    }

    @Override
    public Status get(String name) {
        return call("get", name);
    }

    @Override
    public Status put(Schedule schedule) {
        Map<String, String> fields = new LinkedHashMap<>();
        CronTiming cron = schedule.cron();
        if (cron == null) {
            fields.put("everyMs", Long.toString(schedule.everyMs()));
        } else {
            fields.put("cron", cron.expression());
            fields.put("form", cron.form().name().toLowerCase(Locale.ROOT));
            fields.put("timeZone", Objects.requireNonNullElse(cron.timeZone(), ""));
        }
        fields.put("missed", schedule.missed().name().toLowerCase(Locale.ROOT));
        fields.put("topic", schedule.topic());
        fields.put("body", Base64.getEncoder().encodeToString(schedule.body()));
        schedule.properties().forEach((name, value) -> fields.put(PROPERTY + name, value));
        fields.values().removeIf(String::isEmpty);
        fields.forEach((name, value) -> {
            if (value.chars().anyMatch(c -> c == 1 || c == 2)) {
                throw new InvalidRequestException(name + ": a control character (expected: text)");
            }
        });
        return call("put", schedule.name(), fields).get(0);
    }

    @Override
    public Status delete(String name) {
        return call("delete", name);
    }

    @Override
    public Status pause(String name) {
        return call("pause", name);
    }

    @Override
    public Status resume(String name) {
        return call("resume", name);
    }

    @Override
    public Status run(String name) {
        return call("run", name);
    }

    @Override
    public List<Instant> times(CronTiming cron, int count) {
        throw AdminException.unsupported("fire times: not in this request (expected: a call of the admin interface)");
    }

    private Status call(String action, String name) {
        return call(action, name, Map.of()).get(0);
    }

    private List<Status> call(String action, String name, Map<String, String> fields) {
        String what = action + " schedule" + (name.isEmpty() ? "s" : " " + name);
        boolean isChange = !action.equals("list") && !action.equals("get");
        Call call = new Call(RequestCode.TERN_SCHEDULES, what, timeoutMs);
        return Awaiting.get(brokers.find()
                .thenCompose(found -> (isChange ? call.change() : call)
                        .field("action", action)
                        .field("name", name)
                        .body(MessageProperties.format(fields))
                        .to(
                                connections.to(new TreeMap<>(found).firstEntry().getValue()),
                                response -> switch (response.code()) {
                                    case ResponseCode.SUCCESS ->
                                        JsonObject.read(response.body()).objects("schedules").stream()
                                                .map(RemoteSchedules::status)
                                                .toList();
                                    case ResponseCode.QUERY_NOT_FOUND ->
                                        throw new InvalidRequestException(
                                                String.valueOf(WireErrors.rejected(what, response)
                                                        .getMessage()));
                                    default ->
                                        throw isChange
                                                ? WireErrors.changeFailed(what, response)
                                                : WireErrors.rejected(what, response);
                                })));
    }

    private static Status status(JsonObject json) {
        Map<String, String> fields = new HashMap<>();
        Map<String, String> properties = new LinkedHashMap<>();
        for (String name : json.names()) {
            if (name.startsWith(PROPERTY)) {
                properties.put(name.substring(PROPERTY.length()), json.text(name, ""));
            } else {
                fields.put(name, json.text(name, ""));
            }
        }
        String cron = fields.get("cron");
        String lastFor = fields.get("lastFor");
        var schedule = new Schedule(
                json.text("name", ""),
                cron == null
                        ? null
                        : new CronTiming(
                                cron,
                                CronForm.valueOf(json.text("form", "").toUpperCase(Locale.ROOT)),
                                fields.get("timeZone")),
                Long.parseLong(json.text("everyMs", "0")),
                Long.parseLong(json.text("startMs", "0")),
                MissedTicks.valueOf(json.text("missed", "latest").toUpperCase(Locale.ROOT)),
                Boolean.parseBoolean(fields.get("paused")),
                json.text("topic", ""),
                properties,
                Base64.getDecoder().decode(json.text("body", "")));
        return new Status(
                schedule,
                Arrays.stream(json.text("next", "").split(","))
                        .filter(time -> !time.isEmpty())
                        .map(Instant::parse)
                        .toList(),
                Long.parseLong(json.text("sent", "0")),
                lastFor == null
                        ? null
                        : new LastRun(
                                Instant.parse(lastFor),
                                Instant.parse(json.text("lastAt", lastFor)),
                                fields.get("lastId"),
                                fields.get("lastError")),
                fields.get("waiting"));
    }
}
