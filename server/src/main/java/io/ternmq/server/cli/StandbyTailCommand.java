package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin.Branch;
import io.ternmq.admin.BackupAdmin.Site;
import io.ternmq.backup.standby.StandbyDirectory;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.copy.TailAppend;
import io.ternmq.cli.operator.TailRecovery;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.client.json.JsonText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "tail",
        description = {
            "Lists the messages that only the old site has after a failover, and can append them to the new site at"
                    + " --connect. Run it on the old site, once that has been started with --standby. Safe to repeat.",
            "With --json it prints one object for each message: topic, id, stored, keys, bytes, kind. The kinds dead-letter"
                    + " and retry are listed, but not appended."
        },
        footer = {
            "  tern standby tail --data /var/lib/ternmq --connect new:9876",
            "  tern standby tail --data /var/lib/ternmq --connect new:9876 --append"
        })
final class StandbyTailCommand extends QueueCommand {
    private static final String DIVERGED = "diverged-";

    @Option(names = "--data", paramLabel = "DIR", description = "the old site's data directory (default: ./data)")
    private Path data = Path.of("data");

    @Option(names = "--append", description = "send these messages to the new site")
    private boolean appends;

    private long count;
    private long listedOnlyCount;

    StandbyTailCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        Site site = server.administer(
                        context, admin -> Optional.ofNullable(admin.backups().site()))
                .filter(found -> !found.abandonedHistory().isEmpty())
                .orElseThrow(() ->
                        new IOException(server.connect() + " has had no unplanned promotion (expected: the new site)"));
        String history = server.administer(
                context, admin -> String.valueOf(admin.backups().status().history()));
        boolean isComplete = true;
        for (Path directory : keptDirectories()) {
            String name = String.valueOf(directory.getFileName()).substring(DIVERGED.length());
            List<Path> shards = StandbyDirectory.diverged(data, name);
            List<Branch> branches = shards.isEmpty() || name.equals(history) || name.contains(".")
                    ? List.of()
                    : site.branchesFrom(name, TailRecovery.branchesOf(shards.get(0)));
            if (branches.isEmpty()) {
                context.err()
                        .println("Not compared, because no failover of the new site has left it: " + directory
                                + ". Keep it, or move it away; 'tern list TOPIC --connect file:DIRECTORY' reads it");
                isComplete = false;
                continue;
            }
            try (var tail = new TailRecovery(context, server, shards, branches, history)) {
                Set<String> topics = tail.list(this::print);
                isComplete &= !appends || tail.append(topics);
            }
        }
        if (listedOnlyCount > 0) {
            context.err().println("Dead letters and retries, which are only listed: " + listedOnlyCount);
        }
        context.err()
                .println(isComplete ? summary() : "The new site may lack some of the messages, for the reasons above");
        return isComplete ? ExitStatus.OK : ExitStatus.FAILED;
    }

    /** Each failover after which this site has returned has left one. */
    private List<Path> keptDirectories() throws IOException {
        List<Path> kept = Files.isDirectory(data) ? StandbyDirectory.list(data, DIVERGED + ".+") : List.of();
        if (kept.isEmpty()) {
            throw new IOException(data + " has no directory " + DIVERGED
                    + "HISTORY. Start the old site with --standby, and wait until 'tern standby status' succeeds");
        }
        return kept;
    }

    private String summary() {
        if (appends && count > 0) {
            return "Messages appended: " + count;
        }
        return "Messages that only the old site has: " + count
                + (count == 0 ? "" : ". To send them to the new site, add --append");
    }

    private void print(TailAppend.LostMessage message) {
        boolean isListedOnly = !message.kind().equals(TailAppend.Kind.MESSAGE.word());
        if (isListedOnly) {
            listedOnlyCount++;
        } else {
            count++;
        }
        context.out()
                .println(
                        common.json()
                                ? JsonText.line(Fields.ofRecord(message))
                                : message.stored() + "  " + message.topic() + "  "
                                        + message.id().replaceAll("\\p{Cntrl}", "?") + "  "
                                        + BackupText.size(message.bytes())
                                        + (isListedOnly ? "  " + message.kind() : ""));
    }
}
