package io.ternmq.cli.group;

import io.ternmq.admin.Capability;
import io.ternmq.admin.GroupView;
import io.ternmq.admin.MemberView;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.OffsetAdmin.Given;
import io.ternmq.admin.Page;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.admin.common.NumberedPartition;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.client.json.JsonText;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = {
            "Shows a group's members with the settings that they have chosen, its committed offset and lag in each "
                    + "partition, and the message that has been held longest.",
            "With --json it prints an object: group, lagSeconds, members (objects: clientId, address, language, "
                    + "version), queues (objects: topic, partition, broker, queue, end, offset, lag, lagSeconds, and "
                    + "reader if members own partitions), settings (an object, named like the options of "
                    + "'tern group set'), consumerSettings (objects: members, settings), oldestHeld (an object: topic, "
                    + "partition, offset, attempts, holder, since; only if there is one).",
            "The lag excludes expired messages."
        },
        footer = "  tern group describe billing")
final class GroupDescribeCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "group name")
    private String group = "";

    GroupDescribeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        return server.administer(context, admin -> {
            GroupView view = Lookups.group(admin, group);
            List<MemberView> members = admin.members().ofGroup(group);
            Listing queues = queues(admin, view);
            Map<String, Object> settings = GroupOptions.fields(admin, group);
            boolean knowsClients = admin.capabilities().contains(Capability.MEMBERS);
            Listing table = table(members, knowsClients);
            Map<Map<String, String>, Integer> chosen = ConsumerSettings.count(admin, group, members);
            Optional<Given> held = oldestHeld(admin);
            PrintWriter out = context.out();
            if (common.json()) {
                Map<String, Object> json =
                        Fields.of("group", group, "members", table.objects(), "queues", queues.objects());
                json.put("settings", settings);
                json.put("lagSeconds", view.lagSeconds());
                json.put(
                        "consumerSettings",
                        chosen.entrySet().stream()
                                .map(each -> Fields.of("members", each.getValue(), "settings", each.getKey()))
                                .toList());
                held.ifPresent(lease -> json.put("oldestHeld", fields(lease)));
                out.println(JsonText.line(json));
                return ExitStatus.OK;
            }
            out.println("group " + group + ": " + members.size() + " members, lag " + view.lagMessages());
            if (view.lagSeconds() > 0) {
                out.println("the oldest message has waited for " + age(view.lagSeconds()));
            }
            if (!view.consumeEnabled()) {
                out.println(GroupPauseCommand.describe(view, context.clock().time()));
            }
            if (!knowsClients) {
                members.forEach(member -> out.println("member " + member.clientId()));
            } else if (!members.isEmpty()) {
                table.print(false, out);
            }
            if (queues.size() > 0) {
                queues.print(false, out);
            }
            held.ifPresent(lease -> out.println(text(lease)));
            chosen.forEach((own, count) -> out.println("settings of " + count
                    + (count == 1 ? " consumer: " : " consumers: ") + ConsumerSettings.text(own)));
            printSettings(out, settings);
            return ExitStatus.OK;
        });
    }

    private Optional<Given> oldestHeld(ServerAdmin admin) {
        return Lookups.ifPermitted(() -> admin.offsets().inFlight(group, Page.LIMIT_MAX), List.<Given>of()).stream()
                .filter(lease -> lease.standing() == OffsetAdmin.LeaseState.HELD)
                .findFirst();
    }

    private static Map<String, Object> fields(Given lease) {
        Map<String, Object> fields = Fields.of("topic", lease.topic(), "partition", NumberedPartition.numberOf(lease));
        fields.put("offset", lease.offset());
        fields.put("attempts", lease.attempts());
        if (lease.holder() != null) {
            fields.put("holder", lease.holder());
        }
        if (lease.since() != null) {
            fields.put("since", lease.since().toString());
        }
        return fields;
    }

    private String text(Given lease) {
        Instant since = lease.since();
        return "oldest held message: offset " + lease.offset() + " in partition " + NumberedPartition.numberOf(lease)
                + " of " + lease.topic() + ", attempt " + lease.attempts()
                + (lease.holder() == null ? "" : ", by " + lease.holder())
                + (since == null
                        ? ""
                        : ", since "
                                + TimeArgument.describe(
                                        since.toEpochMilli(), context.clock().time()));
    }

    private static String age(long seconds) {
        return TimeArgument.length(Duration.ofSeconds(seconds));
    }

    private static Listing table(List<MemberView> members, boolean knowsClients) {
        var table = new Listing("clientId", "address", "language", "version").titled("clientId", "MEMBER");
        if (!knowsClients) {
            List.of("address", "language", "version").forEach(table::omit);
        }
        members.stream()
                .sorted(Comparator.comparing(MemberView::clientId))
                .forEach(member -> table.row(member.clientId(), member.address(), member.language(), member.version()));
        return table;
    }

    private Listing queues(ServerAdmin admin, GroupView view) {
        var table = new Listing("topic", "partition", "broker", "queue", "end", "offset", "lag", "lagSeconds", "reader")
                .titled("lagSeconds", "AGE");
        if (view.lagMessages() == 0 && !common.json()) {
            table.omit("lagSeconds");
        }
        if (view.topics().stream()
                .flatMap(topic -> Stream.ofNullable(topic.partitions()).flatMap(List::stream))
                .allMatch(queue -> queue.reader() == null)) {
            table.omit("reader");
        }
        for (GroupView.TopicProgress topic : view.topics()) {
            for (GroupView.PartitionProgress queue : Lookups.inOutputOrder(
                    common.json(),
                    Objects.requireNonNullElse(topic.partitions(), List.<GroupView.PartitionProgress>of()))) {
                long offset = Objects.requireNonNullElse(queue.offset(), queue.endOffset() - queue.lagMessages());
                table.row(
                        topic.topic(),
                        NumberedPartition.numberOf(queue),
                        Lookups.broker(admin, queue.broker()),
                        queue.partition(),
                        queue.endOffset(),
                        offset,
                        queue.lagMessages(),
                        common.json() ? queue.lagSeconds() : queue.lagMessages() == 0 ? "" : age(queue.lagSeconds()),
                        Objects.requireNonNullElse(queue.reader(), ""));
            }
        }
        table.mergeIfEqual("partition", "queue");

        return table;
    }

    /** Prints only the settings that differ from the defaults. */
    private static void printSettings(PrintWriter out, Map<String, Object> settings) {
        Map<String, Object> defaults = GroupOptions.defaults();
        String text = settings.entrySet().stream()
                .filter(field -> !field.getValue().equals(defaults.get(field.getKey())))
                .map(field -> field.getKey() + " " + field.getValue())
                .collect(Collectors.joining(", "));
        if (!text.isEmpty()) {
            out.println("settings: " + text);
        }
    }
}
