package io.ternmq.server.cli;

import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.http.api.DefinitionDocument;
import io.ternmq.http.api.DefinitionPlan;
import io.ternmq.http.api.DefinitionPlan.Action;
import io.ternmq.http.api.DefinitionPlan.Change;
import io.ternmq.http.api.DefinitionPlan.DefinitionReport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Makes the topics, groups, schedules, alerts, users and quotas match a file in YAML or JSON, as "
                    + "'tern definitions export' writes it. Prints each change, and lists what the file lacks.",
            "With --json it prints an object: changes and unlisted (objects: action, kind, name, fields, deletes), "
                    + "notes, dryRun."
        },
        footer = {"  tern apply definitions.yaml --dry-run", "  tern apply definitions.yaml --prune"})
final class ApplyCommand extends QueueCommand {
    @Parameters(paramLabel = "FILE", description = "the definitions; - for standard input")
    private String file = "";

    @Option(
            names = "--prune",
            description = "also deletes what a list of the file lacks, topics with their messages, and resets the "
                    + "settings that it leaves out")
    private boolean prunes;

    @Mixin
    private final DryRun dryRun = new DryRun();

    ApplyCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        DefinitionDocument document = read();
        return server.administer(context, !dryRun.isSet(), server.timeout(), admin -> {
            var plan = new DefinitionPlan(admin, document, prunes);
            if (common.json()) {
                return printResult(json(dryRun.isSet() ? plan.preview() : plan.apply(change -> {})), "");
            }
            DefinitionReport report =
                    dryRun.isSet() ? plan.preview() : plan.apply(change -> print(done(change), change));
            if (dryRun.isSet()) {
                report.changes().forEach(change -> print("would " + Amounts.name(change.action()), change));
            }
            report.unlisted().forEach(this::printUnlisted);
            report.notes().forEach(note -> println("note: " + note));
            println(summary(report));
            return ExitStatus.OK;
        });
    }

    private DefinitionDocument read() {
        boolean isInput = file.equals("-");
        try {
            Path directory = isInput ? Path.of("") : Path.of(file).resolveSibling("");
            String text = isInput ? TextFile.read(context.console().in()) : TextFile.read(Path.of(file));
            return new DefinitionFile(directory, System::getenv).parse(text);
        } catch (IOException | IllegalArgumentException invalid) {
            throw new UsageException(file + ": " + invalid.getMessage());
        }
    }

    private static String done(Change change) {
        return Amounts.name(change.action()) + "d";
    }

    private void print(String verb, Change change) {
        String fields = change.fields().stream()
                .map(each -> each.field() + " "
                        + (change.action() == Action.CREATE ? "" : Objects.toString(each.from(), "none") + " -> ")
                        + Objects.toString(each.to(), "none"))
                .collect(Collectors.joining(", "));
        println(verb + " " + change.kind() + " " + change.name()
                + (fields.isEmpty() ? "" : ": " + fields)
                + (change.deletes() == null ? "" : " (deletes " + change.deletes() + ")"));
    }

    private void printUnlisted(Change change) {
        String fields = change.fields().stream()
                .map(each -> each.field() + " " + Objects.toString(each.from(), "none"))
                .collect(Collectors.joining(", "));
        println("not in the file: " + change.kind() + " " + change.name() + (fields.isEmpty() ? "" : ": " + fields));
    }

    private String summary(DefinitionReport report) {
        int count = report.changes().size();
        String changes = count + (count == 1 ? " change" : " changes");
        String made =
                count == 0 ? "nothing to change" : dryRun.isSet() ? changes + ", not applied" : changes + " applied";
        if (report.unlisted().isEmpty()) {
            return made;
        }
        return made + "; what the file lacks stays" + (prunes ? ", because it has no such list" : " without --prune");
    }

    /** Other users have chosen some of these names, so they must not reach a terminal as control characters. */
    private void println(String line) {
        context.out().println(line.replaceAll("\\p{Cc}", "?"));
        context.out().flush();
    }

    private Map<String, Object> json(DefinitionReport report) {
        return Fields.of(
                "changes", report.changes().stream().map(ApplyCommand::json).toList(),
                "unlisted", report.unlisted().stream().map(ApplyCommand::json).toList(),
                "notes", report.notes(),
                "dryRun", dryRun.isSet());
    }

    private static Map<String, Object> json(Change change) {
        Map<String, Object> json = Fields.ofRecord(change);
        json.put("action", Amounts.name(change.action()));
        json.put("fields", change.fields().stream().map(Fields::ofRecord).toList());
        return json;
    }
}
