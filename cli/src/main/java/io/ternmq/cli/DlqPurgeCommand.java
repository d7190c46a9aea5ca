package io.ternmq.cli;

import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "purge",
        description = {
            "Permanently deletes all dead letters of a group. Asks for confirmation; without a "
                    + "terminal, --yes is required.",
            "With --json it prints an object: group, purged."
        },
        footer = {"", "Example:", "  tern dlq purge billing --yes"})
final class DlqPurgeCommand extends QueueCommand {

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    DlqPurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        NameArguments.checkGroup(group);
        if (!yes && !context.console().terminal()) {
            throw new UsageException("purging the dead letters of group '" + group + "' (expected: --yes)");
        }
        return server.administer(context, admin -> {
            long count = DeadLetterShard.all(admin, group).stream()
                    .mapToLong(DeadLetterShard::count)
                    .sum();
            if (!yes && !isConfirmed(context, count + " dead letters of group " + group)) {
                context.err().println("nothing was purged");
                return ExitStatus.FAILED;
            }
            print(admin.deadLetters().purge(group).count());
            return ExitStatus.OK;
        });
    }

    static boolean isConfirmed(CommandContext context, String what) throws IOException {
        context.err().print("Delete " + what + " permanently? Type 'yes': ");
        context.err().flush();
        var reader = new BufferedReader(new InputStreamReader(context.console().in(), StandardCharsets.UTF_8));
        String answer = reader.readLine();
        return answer != null && answer.strip().equals("yes");
    }

    private void print(long count) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group", group);
        fields.put("purged", count);
        printResult(fields, "purged " + count + " dead letters of group " + group);
    }
}
