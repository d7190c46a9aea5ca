package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.AdminException;
import io.ternmq.admin.DefinitionAdmin.Kind;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.ScheduleAdmin.CronTiming;
import io.ternmq.admin.ScheduleAdmin.Schedule;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The schedules of a {@link DefinitionPlan}. */
final class ScheduleSection implements DefinitionSection<ScheduleBody> {
    private final AdminAreas admin;
    private final Map<String, Schedule> stored;
    private final Map<String, ScheduleBody> current;

    ScheduleSection(AdminAreas admin, List<Schedule> schedules) {
        this.admin = admin;
        this.stored = DefinitionDocument.byName(schedules, Schedule::name);
        this.current = DefinitionDocument.byName(
                schedules.stream().map(ScheduleBody::of).toList(), ScheduleBody::name);
    }

    @Override
    public Kind kind() {
        return Kind.SCHEDULE;
    }

    @Override
    public Map<String, ScheduleBody> current() {
        return current;
    }

    /** The timing and the topic have no defaults, so they are always kept. */
    @Override
    public Completed<ScheduleBody> complete(String name, ScheduleBody given, boolean keeps) {
        Schedule before = stored.get(name);
        ScheduleBody old = current.getOrDefault(name, given);
        Schedule wanted = given.keeping(keeps ? old : old.withoutMessage()).schedule(name);
        CronTiming cron = wanted.cron();
        String zone = cron == null ? null : cron.timeZone();
        boolean keepsStart = wanted.startMs() == 0 && before != null && before.cron() == null;
        return Completed.of(ScheduleBody.of(new Schedule(
                name,
                cron == null
                        ? null
                        : new CronTiming(cron.expression().strip(), cron.form(), zone == null ? null : zoneId(zone)),
                wanted.everyMs(),
                keepsStart && before != null ? before.startMs() : wanted.startMs(),
                wanted.missed(),
                null,
                Kind.TOPIC.shown(wanted.topic()),
                wanted.properties(),
                wanted.body())));
    }

    private static String zoneId(String zone) {
        try {
            return ZoneId.of(zone).getId();
        } catch (DateTimeException unknown) {
            return zone; // the server's check names it
        }
    }

    @Override
    public void check(List<ScheduleBody> entries) {
        admin.definitions().check(DefinitionSection.document(List.of(), List.of(), schedules(entries)));
    }

    @Override
    public void put(List<Completed<ScheduleBody>> entries) {
        schedules(entries.stream().map(Completed::stored).toList()).forEach(admin.schedules()::put);
    }

    private static List<Schedule> schedules(List<ScheduleBody> entries) {
        return entries.stream()
                .map(entry -> entry.schedule(DefinitionDocument.requireName(entry.name())))
                .toList();
    }

    @Override
    public List<String> topics(ScheduleBody entry) {
        return Stream.ofNullable(entry.topic()).map(NameEscaping::escape).toList();
    }

    /** Returns whether the entry asks for a pause, or its end, that is not in effect. */
    boolean differsInPause(ScheduleBody entry) {
        Schedule before = stored.get(entry.name());
        Boolean isPaused = entry.paused();
        return isPaused != null && isPaused != (before != null && Boolean.TRUE.equals(before.paused()));
    }

    @Override
    public long delete(String name, long messagesMax) {
        var _ = AdminException.runIfFound(() -> admin.schedules().delete(name)); // another instance may be first
        return 0;
    }
}
