package io.ternmq.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.client.json.JsonText;
import java.util.List;
import java.util.Map;
import picocli.AutoComplete;
import picocli.CommandLine.Command;

@Command(
        name = "completion",
        description = {
            "Prints a script that lets bash or zsh complete commands and options with the Tab key.",
            "With --json it prints an object: script."
        },
        footer = {
            "  source <(tern completion)                                      in this shell",
            "  tern completion > ~/.local/share/bash-completion/completions/tern   in every bash",
            "  echo 'autoload -U +X bashcompinit && bashcompinit; source <(tern completion)' >> ~/.zshrc   in every zsh"
        })
final class CompletionCommand extends LeafCommand {

    private static final String PROGRAM = "tern";

    CompletionCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        String script = AutoComplete.bash(PROGRAM, new CommandTree(context, false).commandLine(List.of()));
        context.out().print(common.json() ? JsonText.line(Map.of("script", script)) + "\n" : script);
        return ExitStatus.OK;
    }
}
