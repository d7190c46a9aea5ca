package io.ternmq.cli.group;

import io.ternmq.admin.GroupView;
import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.KeyChange;
import io.ternmq.admin.common.KeyRule;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.NameArguments;
import io.ternmq.cli.command.Changes;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.Lookups;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.Fields;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set-key",
        description = {
            "Changes the weight, limits or pause of one fair key. Omitted options keep their values.",
            "With --json it prints an object: group, key, weight, concurrency, rate, consuming."
        },
        footer = {
            "  tern group set-key render acme --weight 3 --concurrency 8",
            "  tern group set-key render acme --consuming off",
            "  tern group set-key render acme --reset"
        })
final class GroupSetKeyCommand extends QueueCommand {
    @Parameters(index = "0", paramLabel = "GROUP", description = "group name")
    private String group = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "a value of the header; empty for messages without it")
    private String key = "";

    @Option(names = "--weight", paramLabel = "N", description = "messages in each turn, from 1 to 1000")
    private @Nullable Integer weight;

    @Option(names = "--concurrency", paramLabel = "N", description = "maximum leased messages; 0: no limit")
    private @Nullable Integer concurrency;

    @Option(names = "--rate", paramLabel = "N", description = "maximum messages per second; 0: no limit")
    private @Nullable Double rate;

    @Option(names = "--consuming", paramLabel = "on|off", description = "off pauses the key")
    private @Nullable String consuming;

    @Option(names = "--reset", description = "first remove the key's own settings, so that the group's apply")
    private boolean reset;

    GroupSetKeyCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        NameArguments.checkGroup(group);
        Boolean paused = consuming == null ? null : !Amounts.isOn("--consuming", consuming);
        var change = new KeyChange(key, reset, weight, concurrency, rate, paused);
        return server.administer(context, admin -> {
            Map<String, Object> before = fields(Lookups.group(admin, group));
            Map<String, Object> after = fields(change.applyTo(admin.groups(), group));
            Map<String, Object> line = Fields.of("group", group, "key", key);
            line.putAll(after);
            return printResult(
                    line,
                    "key " + GroupKeysCommand.shown(key) + " of group " + group + ": " + Changes.text(before, after));
        });
    }

    private Map<String, Object> fields(GroupView view) {
        FairPolicy policy = FairPolicy.of(view.attributes());
        KeyRule rule = policy == null ? KeyRule.DEFAULT : policy.rule(key);
        Map<String, Object> fields = Fields.of("weight", rule.weight(), "concurrency", rule.concurrency());
        fields.put("rate", FairOptions.shown(rule.ratePerSecond()));
        fields.put("consuming", rule.paused() ? "off" : "on");
        return fields;
    }
}
