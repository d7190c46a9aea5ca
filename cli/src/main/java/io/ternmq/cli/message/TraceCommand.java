package io.ternmq.cli.message;

import io.ternmq.admin.MessageTrace;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DecodingFormat;
import io.ternmq.cli.command.MessageFormat;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.client.json.JsonText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "trace",
        description = {
            "Follows one message: whether each group has it waiting, held, retrying, done or dead, and then its failures"
                    + " and the events that clients have reported. 'tern list' finds the id.",
            "With --json it prints an object: message (as 'tern sub --json' does), groups (objects: group, state,"
                    + " attempts, holder, until) and events (objects: time, group, event, client, detail)."
        },
        footer = "  tern trace orders 7F0000010B2018B4AAC2512C4C7E0000")
final class TraceCommand extends QueueCommand {
    @Parameters(index = "0", paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "ID", description = "the message's id or offset id")
    private String id = "";

    private record Event(
            Instant time,
            String group,
            String event,
            @Nullable String client,
            @Nullable String detail) {}

    TraceCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkTopic(topic);
        MessageTrace trace =
                server.administer(context, admin -> admin.messages().trace(topic, id));
        Listing groups = groups(trace);
        Listing events = events(trace);
        try (var format = new DecodingFormat(context, server, false)) {
            if (common.json()) {
                context.out()
                        .println(JsonText.line(Fields.of(
                                "message",
                                format.fields(trace.message()),
                                "groups",
                                groups.objects(),
                                "events",
                                events.objects())));
            } else {
                context.out().println(format.line(trace.message(), false));
                print(groups);
                print(events);
                if (Boolean.TRUE.equals(trace.hidden())) {
                    context.out().println("groups for which you have no grant are hidden from you");
                } else if (groups.size() == 0) {
                    context.out().println("no group consumes this topic");
                }
            }
        }
        context.reportCut("trace", Boolean.TRUE.equals(trace.truncated()), "the topic has further groups");
        return ExitStatus.OK;
    }

    private void print(Listing listing) {
        if (listing.size() > 0) {
            context.out().println();
            listing.print(false, context.out());
        }
    }

    private Listing groups(MessageTrace trace) {
        var listing = new Listing("group", "state", "attempts", "holder", "until");
        for (MessageTrace.GroupTrace group : trace.groups()) {
            listing.row(
                    group.group(), word(group.standing()), group.attempts(), text(group.holder()), text(group.until()));
        }
        return listing;
    }

    private Listing events(MessageTrace trace) {
        List<Event> events = new ArrayList<>();
        for (MessageTrace.GroupTrace group : trace.groups()) {
            for (MessageTrace.Failure failure : group.failures()) {
                String event = "attempt " + failure.attempt() + " failed" + (failure.isLast() ? ", dead-lettered" : "");
                events.add(new Event(failure.time(), group.group(), event, failure.consumer(), failure.reason()));
            }
        }
        for (MessageTrace.Report report : trace.reports()) {
            String event = word(report.deed()) + (Boolean.FALSE.equals(report.isSuccess()) ? ", failed" : "");
            String took = report.tookMs() == null ? null : "in " + report.tookMs() + " ms";
            events.add(new Event(report.time(), report.group(), event, report.client(), took));
        }
        events.sort(Comparator.comparing(Event::time));
        var listing = new Listing("time", "group", "event", "client", "detail");
        events.forEach(event ->
                listing.row(text(event.time), text(event.group), event.event, text(event.client), text(event.detail)));
        return listing;
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private String text(@Nullable Object value) {
        String text = Objects.toString(value, "");
        return common.json() ? text : MessageFormat.escaped(text);
    }
}
