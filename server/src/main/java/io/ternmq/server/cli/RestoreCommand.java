package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.cli.Amounts;
import io.ternmq.cli.CommandContext;
import io.ternmq.cli.LeafCommand;
import io.ternmq.cli.TimeArgument;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import io.ternmq.node.backup.Restore;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates a data directory from a backup, optionally as it was at an earlier time. A server, the first node"
                    + " of a new cluster or an embedded queue can use it. Never overwrites data; repeat the command"
                    + " after an interruption. Needs no server.",
            "With --json it prints an object: backup, until, shards, retentionHeldUntil, corruption."
        },
        footer = {
            "  tern restore /mnt/backups/tern --data restored",
            "  tern restore /mnt/backups/tern --data restored --until '10m ago'"
        })
final class RestoreCommand extends LeafCommand {
    private static final Duration HOLD_MAX = Duration.ofDays(3_650);

    @Parameters(paramLabel = "SOURCE", description = BackupText.STORE)
    private String source = "";

    @Option(names = "--data", paramLabel = "DIR", required = true, description = "a new or empty directory")
    private Path data = Path.of("");

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "leave out what was stored after this time (default: restore the whole backup)")
    private @Nullable String until;

    @Option(
            names = "--backup",
            paramLabel = "ID",
            description = "the backup (default: the oldest that covers --until, else the newest)")
    private @Nullable String id;

    @Option(
            names = "--key",
            paramLabel = "FILE",
            description = "the old server's access.key, which is checked and copied; needed if it had users")
    private @Nullable Path keyFile;

    @Option(names = "--without-key", description = "restore although the key is lost or is provided later")
    private boolean isWithoutKey;

    @Option(
            names = "--hold",
            paramLabel = "DURATION",
            description = "for this long no message expires, unless the disk is full (default: ${DEFAULT-VALUE})")
    private String hold = "24h";

    RestoreCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() throws IOException {
        long nowMs = context.clock().time();
        long untilMs = until == null ? Restore.EVERYTHING : TimeArgument.past("--until", until, nowMs);
        long holdUntilMs = nowMs
                + Amounts.duration("--hold", hold, Duration.ZERO, HOLD_MAX).toMillis();
        Restore restore = Restore.of(BackupText.store(source, context), id, untilMs);
        var line = new ProgressLine(context.console(), context.nanoClock());
        String total = BackupText.size(restore.backup().bytes());
        List<String> corruption;
        try {
            corruption = restore.into(
                    data,
                    new Restore.Options(
                            key(restore),
                            holdUntilMs,
                            context.clock(),
                            bytes -> line.show(() -> BackupText.size(bytes) + " of at most " + total)));
        } finally {
            line.clear();
        }
        BackupSummary backup = restore.backup();
        print(backup, until == null ? backup.time() : Instant.ofEpochMilli(untilMs), holdUntilMs, corruption);
        return ExitStatus.OK;
    }

    private byte[] key(Restore restore) {
        if (keyFile == null) {
            if (restore.backup().needsKey() && !isWithoutKey) {
                throw new UsageException("--key: missing (expected: the old server's access.key, which encrypts the"
                        + " secrets of users and alert channels; or --without-key)");
            }
            return new byte[0];
        }
        byte[] key;
        try {
            key = new SecretKeyFile(keyFile).find();
        } catch (IllegalStateException | UncheckedIOException unusable) {
            throw new UsageException("--key: " + unusable.getMessage());
        }
        if (key.length == 0 || !restore.fits(key)) {
            throw new UsageException("--key: " + keyFile + (key.length == 0 ? " does not exist" : " is another key")
                    + " (expected: the access.key of the server that was backed up)");
        }
        return key;
    }

    private void print(BackupSummary backup, Instant time, long holdUntilMs, List<String> corruption) {
        PrintWriter out = context.out();
        corruption.forEach(problem -> context.err().println("The backed-up log was corrupt: " + problem));
        if (common.json()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("backup", backup.id());
            fields.put("until", time.toString());
            fields.put("shards", backup.shards());
            fields.put("retentionHeldUntil", Instant.ofEpochMilli(holdUntilMs).toString());
            fields.put("corruption", corruption);
            out.println(JsonText.line(fields));
            return;
        }
        boolean isSharded = backup.shards() > 1;
        out.println("Restored " + data + " as of " + time + ", from backup " + backup.id());
        out.println("No message expires before " + Instant.ofEpochMilli(holdUntilMs)
                + "; then the new server's retention settings apply");
        if (backup.needsKey() && keyFile == null) {
            out.println("Without the old access.key, users' secrets and alert channels cannot be decrypted");
        }
        out.println("If the old server still runs, give the new one another backup.destination, or none");
        out.println("Start one server, or the first node of a new cluster whose other nodes are empty:");
        out.println("  tern server --data " + data + (isSharded ? " --set server.shards=" + backup.shards() : ""));
        out.println("  tern server --data " + data + " --cluster HOST:PORT,..."
                + (isSharded ? " --set cluster.shards=" + backup.shards() : ""));
    }
}
