package io.ternmq.cli.dlq;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.MessageAdmin;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "edit",
        description = {
            "Resends a modified copy of a dead letter: with --retry to its own group only, otherwise to every group of "
                    + "its topic. Without --body or --file it opens the body in your editor (VISUAL, EDITOR). The original is unchanged and marked as resolved.",
            "With --json it prints an object: group, offset, topic, id."
        },
        footer = {
            "  tern dlq edit billing --offset 4 --retry",
            "  tern dlq edit billing --offset 4 --body '{\"amount\": 12}' --property checked=yes",
            "  tern dlq edit billing --id 7F0000010B2018B4AAC2512C4C7E0000 --to orders-repaired"
        })
final class DlqEditCommand extends QueueCommand {

    @Mixin
    private final DeadLetterChange change = new DeadLetterChange();

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--retry", description = "deliver it to this group only")
    private boolean isRetry;

    DlqEditCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkGroup(group);
        change.check(context.console().terminal());
        if (isRetry && change.topic().isPresent()) {
            throw new UsageException("--retry together with --to (expected: one of them)");
        }
        return server.administer(context, this::edit);
    }

    private int edit(ServerAdmin admin) throws IOException {
        List<DeadLetterShard> shards = DeadLetterShard.all(admin, group);
        DeadLetterShard.Located found = change.id()
                .map(id -> DeadLetterShard.withId(shards, id))
                .orElseGet(() -> DeadLetterShard.at(shards, change.offset(), Integer.MAX_VALUE));
        MessageView dead = found.letter().message();
        Optional<byte[]> body = change.body(dead.body());
        if (change.isUnchanged(dead.body(), body)) {
            return fail("nothing was changed, so nothing was sent");
        }
        String topic = change.topic().orElse(found.letter().originTopic());
        if (topic == null) {
            return fail("not sent: its original topic is unknown");
        }
        if (AdminException.ifFound(() -> admin.topics().get(topic)).isEmpty()) {
            return fail("not sent: topic '" + topic + "' does not exist");
        }
        var edit = new MessageAdmin.Edit(isRetry ? null : topic, body.orElse(null), change.properties());
        if (isRetry) {
            var _ = found.shard().admin().retry(group, dead.offsetId(), edit);
        } else {
            new OtherGroups(admin, group, context.err()).warnAbout(topic);
            var _ = found.shard().admin().edit(group, dead.offsetId(), edit);
        }
        return printResult(
                Fields.of("group", group, "offset", dead.offset(), "topic", topic, "id", dead.id()),
                "sent dead letter " + dead.offset() + " of group " + group + ", changed, to "
                        + (isRetry ? "this group" : topic));
    }

    private int fail(String reason) {
        context.err().println("tern dlq edit: " + reason);
        return ExitStatus.FAILED;
    }
}
