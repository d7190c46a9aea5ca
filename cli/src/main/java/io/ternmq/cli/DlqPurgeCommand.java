package io.ternmq.cli;

import io.ternmq.cli.terminal.CommonOptions;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tern dlq purge}. */
@Command(
        name = "purge",
        description = {
            "Permanently deletes all dead letters of a group. Asks for confirmation; without a "
                    + "terminal, --yes is required.",
            "With --json it prints an object: group, purged."
        },
        footer = {"", "Example:", "  tern dlq purge billing --yes"})
final class DlqPurgeCommand implements Callable<Integer> {

    private final CommandContext context;

    @Mixin
    private final ServerOptions server = new ServerOptions();

    @Mixin
    private final CommonOptions common = new CommonOptions();

    @Parameters(paramLabel = "GROUP", description = "consumer group")
    private String group = "";

    @Option(names = "--yes", description = "skip the confirmation")
    private boolean yes;

    DlqPurgeCommand(CommandContext context) {
        this.context = context;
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
                context.console().err().println("nothing was purged");
                return ExitStatus.FAILED;
            }
            print(admin.deadLetters().purge(group).count());
            return ExitStatus.OK;
        });
    }

    static boolean isConfirmed(CommandContext context, String what) throws IOException {
        context.console().err().print("Delete " + what + " permanently? Type 'yes': ");
        context.console().err().flush();
        var reader = new BufferedReader(new InputStreamReader(context.console().in(), StandardCharsets.UTF_8));
        String answer = reader.readLine();
        return answer != null && answer.strip().equals("yes");
    }

    private void print(long count) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("group", group);
        fields.put("purged", count);
        context.console()
                .out()
                .println(common.json() ? JsonText.line(fields) : "purged " + count + " dead letters of group " + group);
    }
}
