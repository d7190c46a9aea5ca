package io.ternmq.cli.operator;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.jdbc.schema.PrintSchema;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schema",
        description = {
            "Prints the DDL for the tables of a queue in a database, for a DBA. Applications create "
                    + "the tables themselves if they have permission.",
            "It does not connect to a database. Use mysql for MariaDB too."
        },
        footer = {"  tern schema postgresql > tern.sql", "  tern schema mysql --prefix shop_ --from 1"})
final class SchemaCommand extends LeafCommand {

    @Parameters(paramLabel = "postgresql|mysql", description = "database type")
    private String family = "";

    @Option(names = "--prefix", paramLabel = "TEXT", description = "table name prefix (default: ${DEFAULT-VALUE})")
    private String prefix = "tern_";

    @Option(
            names = "--from",
            paramLabel = "VERSION",
            description = "the installed schema version; prints only later migrations")
    private int from;

    SchemaCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        try {
            context.out()
                    .print(PrintSchema.script("schema", family, "--prefix", prefix, "--from", Integer.toString(from)));
        } catch (IllegalArgumentException mistake) {
            throw new UsageException(String.valueOf(mistake.getMessage()));
        }
        return ExitStatus.OK;
    }
}
