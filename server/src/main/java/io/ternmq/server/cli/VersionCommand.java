package io.ternmq.server.cli;

import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.LeafCommand;
import io.ternmq.log.DataFormat;
import io.ternmq.protocol.upgrade.FeatureLevel;
import io.ternmq.server.settings.Version;
import java.util.Map;
import picocli.CommandLine.Command;

@Command(
        name = "version",
        description = "Prints the versions of this program, its Java, and the newest feature level that it supports.")
final class VersionCommand extends LeafCommand {

    VersionCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        String version = Version.current();
        String java = Runtime.version().toString();
        int level = FeatureLevel.NEWEST.number();
        String text = "TernMQ " + version + " (Java " + java + "), feature levels up to " + level;
        return printResult(
                Map.of("version", version, "java", java, "dataFormat", DataFormat.CURRENT, "featureLevel", level),
                text);
    }
}
