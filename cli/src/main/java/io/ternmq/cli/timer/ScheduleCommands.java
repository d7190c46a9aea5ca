package io.ternmq.cli.timer;

import io.ternmq.Message;
import io.ternmq.Schedule;
import io.ternmq.Schedule.CronForm;
import io.ternmq.Schedule.MissedTicks;
import io.ternmq.ScheduleStatus;
import io.ternmq.Schedules;
import io.ternmq.TernMQ;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.ServerOptions;
import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.HelpOption;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.cli.terminal.RawArguments;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.runtime.admin.TranslatedSchedules;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schedule",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lists, creates, pauses, resumes, runs and deletes schedules, which send a message periodically.")
final class ScheduleCommands extends HelpOption {
    private static final String JSON =
            "With --json it prints an object: schedule, timing, topic, paused, next (times), sent.";
    private static final Duration INTERVAL_MIN = Duration.ofSeconds(1);
    private static final Duration INTERVAL_MAX = Duration.ofDays(366);

    private final CommandContext context;

    ScheduleCommands(CommandContext context) {
        this.context = context;
    }

    @Command(
            name = "list",
            description = {
                "Lists the schedules with their next run time and the result of their last run.",
                "With --json it prints an array of objects: schedule, timing, topic, paused, next, sent, last, problem."
            },
            footer = "  tern schedule list")
    int list(@Mixin ServerOptions server, @Mixin CommonOptions common) {
        var listing = new Listing("schedule", "timing", "topic", "paused", "next", "sent", "last", "problem");
        for (ScheduleStatus one : call(server, Schedules::list)) {
            listing.row(
                    one.name(),
                    one.timing(),
                    one.topic(),
                    one.paused(),
                    one.next().stream().findFirst().map(Instant::toString).orElse(""),
                    one.sent(),
                    one.last().map(Instant::toString).orElse(""),
                    one.problem().orElse(""));
        }
        return context.print(common, listing);
    }

    @Command(
            name = "put",
            description = {
                "Creates or replaces a schedule. Each run sends exactly one message, even across crashes.",
                JSON
            },
            footer = {
                "  tern schedule put daily-report --cron '30 8 * * 1-5' --form unix --zone Europe/Berlin --topic reports",
                "  tern schedule put heartbeat --every 5m --topic beats --body alive --missed none"
            })
    int put(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "SCHEDULE", description = "schedule name") String name,
            @Option(names = "--topic", paramLabel = "TOPIC", required = true, description = "topic to send to")
                    String topic,
            @Option(names = "--cron", paramLabel = "EXPRESSION", description = "cron expression") @Nullable String cron,
            @Option(
                            names = "--form",
                            paramLabel = "unix|quartz|spring",
                            description = "cron dialect: weekday 2 is Monday in Quartz, else Tuesday")
                    @Nullable
                    String form,
            @Option(names = "--zone", paramLabel = "ZONE", description = "time zone (default: this machine's)")
                    @Nullable
                    String zone,
            @Option(names = "--every", paramLabel = "DURATION", description = "fixed interval between runs") @Nullable
                    String every,
            @Option(
                            names = "--missed",
                            paramLabel = "latest|all|none",
                            defaultValue = "latest",
                            description = "which missed runs are sent after an outage (default: ${DEFAULT-VALUE})")
                    String missed,
            @Option(names = "--body", paramLabel = "TEXT", defaultValue = "", description = "message body") String body,
            @Option(names = "--key", paramLabel = "KEY", description = "message key") @Nullable String key,
            @Option(names = "--tag", paramLabel = "TAG", description = "message tag") @Nullable String tag) {
        NameArguments.checkTopic(topic);
        Message message = Message.to(topic).body(RawArguments.bytes(body));
        message = key == null ? message : message.key(key);
        message = tag == null ? message : message.tag(tag);
        Schedule schedule = schedule(name, cron, form, every, message)
                .missed(Amounts.constant("--missed", MissedTicks.class, missed));
        Schedule zoned = zone == null ? schedule : schedule.timeZone(zone(zone));
        ScheduleStatus created = call(server, schedules -> schedules.put(zoned));
        String next = created.next().stream().map(Instant::toString).collect(Collectors.joining(", "));
        return context.print(common, fields(created), "schedule " + name + " sends next at " + next);
    }

    private static Schedule schedule(
            String name, @Nullable String cron, @Nullable String form, @Nullable String every, Message message) {
        if (every != null && cron == null) {
            return Schedule.every(name, Amounts.duration("--every", every, INTERVAL_MIN, INTERVAL_MAX), message);
        }
        if (every != null || cron == null) {
            throw new UsageException("choose the times with either --cron or --every");
        }
        if (form == null) {
            throw new UsageException("--form: missing (expected: unix, quartz or spring, as --cron is given)");
        }
        return Schedule.cron(name, Amounts.constant("--form", CronForm.class, form), cron, message);
    }

    private static ZoneId zone(String zone) {
        try {
            return ZoneId.of(zone);
        } catch (DateTimeException unknown) {
            throw new UsageException("--zone: '" + zone + "' (expected: a time zone such as Europe/Berlin)");
        }
    }

    @Command(
            name = "pause",
            description = {"Pauses a schedule until it is resumed.", JSON},
            footer = "  tern schedule pause daily-report")
    int pause(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "SCHEDULE", description = "schedule name") String name) {
        return change(server, common, name, "is paused", schedules -> schedules.pause(name));
    }

    @Command(
            name = "resume",
            description = {"Resumes a schedule, starting with its next run.", JSON},
            footer = "  tern schedule resume daily-report")
    int resume(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "SCHEDULE", description = "schedule name") String name) {
        return change(server, common, name, "is resumed", schedules -> schedules.resume(name));
    }

    @Command(
            name = "run",
            description = {"Sends a schedule's message now, in addition to its regular runs.", JSON},
            footer = "  tern schedule run daily-report")
    int run(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "SCHEDULE", description = "schedule name") String name) {
        return change(server, common, name, "has sent its message", schedules -> schedules.run(name));
    }

    @Command(
            name = "delete",
            description = {"Deletes a schedule, without confirmation. Messages already sent are kept.", JSON},
            footer = "  tern schedule delete daily-report")
    int delete(
            @Mixin ServerOptions server,
            @Mixin CommonOptions common,
            @Parameters(paramLabel = "SCHEDULE", description = "schedule name") String name) {
        return change(server, common, name, "is deleted", schedules -> schedules.delete(name));
    }

    private int change(
            ServerOptions server,
            CommonOptions common,
            String name,
            String outcome,
            Function<Schedules, ScheduleStatus> change) {
        ScheduleStatus status = call(server, change);
        return context.print(common, fields(status), "schedule " + name + " " + outcome);
    }

    private static Map<String, Object> fields(ScheduleStatus status) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("schedule", status.name());
        fields.put("timing", status.timing());
        fields.put("topic", status.topic());
        fields.put("paused", status.paused());
        fields.put("next", status.next().stream().map(Instant::toString).toList());
        fields.put("sent", status.sent());
        return fields;
    }

    private <T> T call(ServerOptions server, Function<Schedules, T> request) {
        if (server.isDatabase() || server.isHttp()) {
            return server.administer(context, admin -> request.apply(new TranslatedSchedules(admin)));
        }
        try (TernMQ mq = server.api(context, Map.of())) {
            return request.apply(mq.admin().schedules());
        }
    }
}
