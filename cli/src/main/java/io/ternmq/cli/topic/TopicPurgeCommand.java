package io.ternmq.cli.topic;

import io.ternmq.admin.NumberedOffset;
import io.ternmq.admin.common.PurgePlan;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Listing;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes a topic's stored messages. The topic, its offsets, its delayed messages and its "
                    + "groups' retry topics and dead letters stay. Asks for confirmation; without a terminal, --yes is required.",
            "Messages that arrive after the command has counted them stay.",
            "With --json it prints an object: topic, purged. With --dry-run: topic, messages, partitions (objects: partition, first, end), before, dryRun."
        },
        footer = "  tern topic purge orders --yes")
final class TopicPurgeCommand extends QueueCommand {

    @Parameters(paramLabel = "TOPIC", description = "topic name")
    private String topic = "";

    @Option(
            names = "--before",
            paramLabel = "P=N,...",
            description = "only the messages before this offset of each partition, as a dry run prints it")
    private @Nullable String before;

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    TopicPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkTopic(topic);
        List<NumberedOffset> ends = before == null ? null : DryRun.offsets("--before", before);
        if (!dryRun.isSet()) {
            confirmation.requirePossible(context, "the topic '" + topic + "'");
        }
        return server.administer(context, admin -> {
            PurgePlan plan = PurgePlan.of(admin, Lookups.topic(admin, topic).name(), ends);
            if (dryRun.isSet()) {
                return print(plan);
            }
            if (!confirmation.isConfirmed(context, plan.messages() + " messages of topic " + topic)) {

                return ExitStatus.FAILED;
            }
            long purged = plan.apply(admin);
            return printResult(
                    Fields.of("topic", topic, "purged", purged), "purged " + purged + " messages of topic " + topic);
        });
    }

    private int print(PurgePlan plan) {
        var ranges = new Listing("partition", "first", "end");
        plan.partitions().forEach(range -> ranges.row(range.partitionNumber(), range.firstOffset(), range.endOffset()));
        String ends = NumberedOffset.format(plan.ends());
        Map<String, Object> json =
                Fields.of("topic", topic, "messages", plan.messages(), "partitions", ranges.objects());
        json.putAll(Fields.of("before", ends, "dryRun", true));
        if (!common.json() && ranges.size() > 0) {
            ranges.print(false, context.out());
        }
        return printResult(
                json,
                "would purge " + plan.messages() + " messages of topic " + topic
                        + (ends.isEmpty()
                                ? ""
                                : "; to do exactly this: tern topic purge " + topic + " --before " + ends));
    }
}
