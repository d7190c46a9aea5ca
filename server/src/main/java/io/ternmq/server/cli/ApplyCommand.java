package io.ternmq.server.cli;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.definition.ApplyOptions;
import io.ternmq.admin.definition.DefinitionPlan;
import io.ternmq.admin.definition.DefinitionReport;
import io.ternmq.admin.definition.DefinitionReport.Change;
import io.ternmq.admin.definition.DefinitionSource;
import io.ternmq.admin.text.TextFile;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.DryRun;
import io.ternmq.cli.command.PurgeConfirmation;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.Ranges;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.protocol.attribute.TopicAttributeRules;
import io.ternmq.runtime.definition.DefinitionFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "apply",
        description = {
            "Makes the topics, groups, schedules, alerts, users and quotas match files in YAML or JSON, as "
                    + "'tern definitions export' writes them. Checks everything first, and prints each change. "
                    + "Deleting messages needs a confirmation, --messages-max or --yes.",
            "With --json it prints an object: changes and unlisted (objects: action, kind, name, fields, deletes), "
                    + "notes, messages, dryRun."
        },
        footer = {
            "  tern apply definitions.yaml --dry-run",
            "  tern apply base/ production.yaml --prune --messages-max 0"
        })
final class ApplyCommand extends QueueCommand {

    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description = "the definitions, or a directory of them; a later file overrides; - for standard input")
    private List<String> files = List.of();

    @Option(
            names = "--prune",
            description = "also deletes the owner's entries that a list of the files lacks, and resets the settings "
                    + "that they leave out")
    private boolean prunes;

    @Option(
            names = "--messages-max",
            paramLabel = "N",
            description = "fails if the changes would delete more messages, as it does after a confirmation")
    private @Nullable Long messagesMax;

    @Mixin
    private final PurgeConfirmation confirmation = new PurgeConfirmation();

    @Mixin
    private final DryRun dryRun = new DryRun();

    ApplyCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        if (messagesMax != null) {
            var _ = Ranges.check("--messages-max", messagesMax, 0, Long.MAX_VALUE);
        }
        DefinitionSource source = asUsage(this::read);
        return server.administer(context, !dryRun.isSet(), server.timeout(), admin -> {
            DefinitionPlan plan = asUsage(
                    () -> new DefinitionPlan(admin, TopicAttributeRules.INSTANCE, source, ApplyOptions.of(prunes)));
            DefinitionReport report = plan.preview();
            if (dryRun.isSet()) {
                report.changes().forEach(change -> print("would " + Amounts.name(change.action()), change));
            } else {
                Long bound = bound(report);
                if (bound == null) {
                    return ExitStatus.FAILED;
                }
                report = plan.apply(bound, change -> print(Amounts.name(change.action()) + "d", change));
            }
            if (common.json()) {
                return printResult(json(report), "");
            }
            report.unlisted().forEach(this::printUnlisted);
            report.notes().forEach(note -> println("note: " + note));
            println(summary(report));
            return ExitStatus.OK;
        });
    }

    private DefinitionSource read() {
        var source = new DefinitionSource();
        var reader = new DefinitionFiles(source);
        for (String file : files) {
            if (file.isEmpty()) { // the working directory must not stand in for an unset variable
                throw new UsageException("FILE: '' (expected: a file or a directory)");
            } else if (file.equals("-")) {
                reader.parse(file, input(), Path.of(""), System::getenv);
            } else {
                reader.read(Path.of(file), System::getenv);
            }
        }
        source.check();
        return source;
    }

    private String input() {
        try {
            return TextFile.read(context.console().in());
        } catch (IOException unreadable) {
            throw new UsageException("-: " + unreadable.getMessage());
        }
    }

    private static <T> T asUsage(Supplier<T> step) {
        try {
            return step.get();
        } catch (AdminException rejection) {
            throw rejection.code().equals(AdminException.INVALID_VALUE)
                    ? new UsageException(rejection.detail())
                    : rejection;
        }
    }

    /** Returns how many messages the run may delete; null if the user has declined. */
    private @Nullable Long bound(DefinitionReport plan) throws IOException {
        if (messagesMax != null || confirmation.isSkipped()) {
            return Objects.requireNonNullElse(messagesMax, Long.MAX_VALUE);
        } else if (plan.messages() == 0 || !confirmation.asksOnTerminal(context)) {
            return 0L;
        }
        plan.changes().stream()
                .filter(change -> change.deletes() != null)
                .forEach(change ->
                        context.err().println(printable(Amounts.name(change.action()) + " " + change.describe())));
        return confirmation.isConfirmedOnTerminal(context, plan.messages() + " messages") ? plan.messages() : null;
    }

    private void print(String verb, Change change) {
        if (!common.json()) {
            println(verb + " " + change.describe());
        }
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
        if (dryRun.isSet() && report.messages() > 0) {
            made += "; they delete " + report.messages() + " messages, which --messages-max " + report.messages()
                    + " confirms";
        }
        if (report.unlisted().isEmpty()) {
            return made;
        }
        return made + "; what the file lacks stays" + (prunes ? ", because it has no such list" : " without --prune");
    }

    private void println(String line) {
        context.out().println(printable(line));
        context.out().flush();
    }

    /** Other users have chosen some of these names, so they must not reach a terminal as control characters. */
    private static String printable(String line) {
        return CONTROL.matcher(line).replaceAll("?");
    }

    private Map<String, Object> json(DefinitionReport report) {
        return Fields.of(
                "changes", report.changes().stream().map(ApplyCommand::json).toList(),
                "unlisted", report.unlisted().stream().map(ApplyCommand::json).toList(),
                "notes", report.notes(),
                "messages", report.messages(),
                "dryRun", dryRun.isSet());
    }

    private static Map<String, Object> json(Change change) {
        Map<String, Object> json = Fields.ofRecord(change);
        json.put("action", Amounts.name(change.action()));
        json.put("fields", change.fields().stream().map(Fields::ofRecord).toList());
        return json;
    }
}
