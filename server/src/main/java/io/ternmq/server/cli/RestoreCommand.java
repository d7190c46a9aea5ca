package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.backup.BackupStore;
import io.ternmq.backup.Restore;
import io.ternmq.cli.argument.Amounts;
import io.ternmq.cli.argument.TimeArgument;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.command.QueueCommand;
import io.ternmq.cli.copy.Keep;
import io.ternmq.cli.operator.TopicRecovery;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.ProgressLine;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import io.ternmq.web.SecretKeyFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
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
            "With --topic, it instead appends that topic's messages to the running server at --connect, except those that it still has.",
            "With --json it prints an object: backup, history, until, shards, corruption, warnings; for --data also newHistory, retentionHeldUntil, alertsSilenced, users; for --topic also topic, messages, missing."
        },
        footer = {
            "  tern restore /mnt/backups/tern --data restored",
            "  tern restore /mnt/backups/tern --data restored --until '10m ago'",
            "  tern restore /mnt/backups/tern --topic orders --until '10m ago' --connect host:9876"
        })
final class RestoreCommand extends QueueCommand {
    private static final String SCRATCH = "tern-restore-";
    private static final Duration HOLD_MAX = Duration.ofDays(3_650);

    @Parameters(paramLabel = "SOURCE", description = BackupText.STORE)
    private String source = "";

    @Option(names = "--data", paramLabel = "DIR", description = "a new or empty directory")
    private @Nullable Path data;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "recover this topic into a running server, or into --connect file:DIR")
    private @Nullable String topic;

    @Option(names = "--as", paramLabel = "TOPIC", description = "with --topic, recover it under this name")
    private @Nullable String newName;

    @Option(names = "--keep", paramLabel = "numbers|keys|all", description = Keep.HELP)
    private @Nullable String keep;

    @Option(
            names = "--work-dir",
            paramLabel = "DIR",
            description =
                    "with --topic, where the whole backup is unpacked meanwhile (default: the temporary directory)")
    private @Nullable Path workDirectory;

    @Option(
            names = "--history",
            paramLabel = "HISTORY",
            description = "whose backups to use, as 'tern backup list' shows; needed if SOURCE has several")
    private @Nullable String history;

    @Option(names = "--salvage", description = "go on without the data that is corrupt or missing, and list it")
    private boolean isSalvage;

    @Option(
            names = "--log-time",
            description = "--until is a timestamp of the server's log, which is ahead if its clock once was")
    private boolean isLogTime;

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
            description =
                    "the old server's access.key, which is checked and copied; needed if it had users or alert channels, unless the backup is encrypted")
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
        checkOptions();
        long nowMs = context.clock().time();
        long untilMs = until == null
                ? Restore.EVERYTHING
                : isLogTime
                        ? TimeArgument.unbounded("--until", until, nowMs)
                        : TimeArgument.past("--until", until, nowMs);
        long holdUntilMs = nowMs
                + Amounts.duration("--hold", hold, Duration.ZERO, HOLD_MAX).toMillis();
        BackupStore store = BackupText.store(source, context);
        Restore restore = Restore.of(store, new Restore.Request(history, id, untilMs, isLogTime, nowMs))
                .salvaging(isSalvage);
        Instant time = until == null ? restore.backup().time() : Instant.ofEpochMilli(untilMs);
        if (topic != null) {
            return recover(restore, topic, time);
        }
        Path directory = Objects.requireNonNull(data);
        print(restore, directory, time, holdUntilMs, write(restore, directory, key(restore), holdUntilMs));
        return ExitStatus.OK;
    }

    private void checkOptions() {
        if ((data == null) == (topic == null)) {
            throw new UsageException(
                    "--data, --topic: " + (data == null ? "neither" : "both") + " (expected: one of them)");
        }
        if (topic == null && (newName != null || workDirectory != null || server.isConnectGiven())) {
            throw new UsageException("--as, --work-dir, --connect: without --topic (expected: --topic TOPIC)");
        }
        if (topic == null && keep != null) {
            throw new UsageException("--keep: without --topic (expected: --topic TOPIC)");
        }
        if (isLogTime && until == null) {
            throw new UsageException("--log-time: without --until (expected: --until TIME)");
        }
    }

    /** Returns what is missing. */
    private List<String> write(Restore restore, Path directory, byte[] key, long holdUntilMs) throws IOException {
        var line = new ProgressLine(context.console(), context.nanoClock());
        String total = BackupText.size(restore.backup().bytes());
        List<String> missing;
        try {
            missing = restore.into(
                    directory,
                    new Restore.Options(
                            key,
                            holdUntilMs,
                            context.clock(),
                            bytes -> line.show(() -> BackupText.size(bytes) + " of at most " + total)));
        } finally {
            line.clear();
        }
        restore.warnings().forEach(context.err()::println);
        missing.forEach(loss -> context.err().println("Missing: " + loss));
        return missing;
    }

    private int recover(Restore restore, String name, Instant time) throws IOException {
        String target = Objects.requireNonNullElse(newName, name);
        try (var recovery = new TopicRecovery(context, server, name, target, Keep.parse(keep))) {
            Path scratch = workDirectory == null
                    ? Files.createTempDirectory(SCRATCH)
                    : Files.createTempDirectory(workDirectory, SCRATCH);
            try {
                long holdUntilMs = context.clock().time() + HOLD_MAX.toMillis();
                Map<String, Object> fields =
                        fields(restore, time, write(restore.withoutSchedules(), scratch, new byte[0], holdUntilMs));
                var cancellations =
                        new LaterCancellations(restore, name, scratch.resolve("later"), context.err()::println);
                TopicRecovery.Result result = recovery.from(
                        IntStream.range(0, restore.shardCount())
                                .mapToObj(number -> Restore.shardDirectory(scratch, number))
                                .toList(),
                        target.equals(name) ? cancellations : (messageId, dueMs) -> false);
                if (result.delayed() > 0) {
                    context.err()
                            .println("tern restore: " + result.delayed() + " delayed messages are pending again,"
                                    + " including any that were cancelled after "
                                    + cancellations.knownUntil().orElse(time));
                }
                fields.put("topic", target);
                fields.put("messages", result.messages());
                fields.put("missing", result.missing());
                var _ = printResult(
                        fields,
                        "Topic " + target + " has " + (result.messages() - result.missing()) + " of the "
                                + result.messages() + " messages that " + name + " had at " + time + ", from backup "
                                + restore.backup().id());
                if (!common.json()) {
                    context.out()
                            .println("To let a group consume all of them again, run: tern group reset"
                                    + " GROUP --topic " + target + " --to earliest");
                }
                return result.missing() == 0 ? ExitStatus.OK : ExitStatus.FAILED;
            } finally {
                Restore.deleteTree(scratch);
            }
        }
    }

    private static Map<String, Object> fields(Restore restore, Instant time, List<String> missing) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("backup", restore.backup().id());
        fields.put("history", String.valueOf(restore.backup().history()));
        fields.put("until", time.toString());
        fields.put("shards", restore.shardCount());
        fields.put("corruption", missing);
        fields.put("warnings", restore.warnings());
        return fields;
    }

    private byte[] key(Restore restore) throws IOException {
        if (keyFile == null) {
            if (restore.backup().needsKey() && !isWithoutKey) {
                throw new UsageException("--key: missing (expected: the old server's access.key, which encrypts the"
                        + " secrets of users and alert channels; or --without-key)");
            }
            return restore.includedKey();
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

    private void print(Restore restore, Path directory, Instant time, long holdUntilMs, List<String> missing) {
        BackupSummary backup = restore.backup();
        PrintWriter out = context.out();
        if (common.json()) {
            Map<String, Object> fields = fields(restore, time, missing);
            fields.put("users", restore.users());
            fields.put("newHistory", restore.newHistory());
            fields.put("alertsSilenced", restore.hasSilencedAlerts());
            fields.put("retentionHeldUntil", Instant.ofEpochMilli(holdUntilMs).toString());

            out.println(JsonText.line(fields));
            return;
        }

        out.println("Restored " + directory + " as of " + time + ", from backup " + backup.id()
                + (missing.isEmpty() ? "" : ", without what is listed as missing"));
        out.println("No message expires before " + Instant.ofEpochMilli(holdUntilMs)
                + "; then the new server's retention settings apply");
        if (backup.needsKey() && keyFile == null) {
            out.println("Without the old access.key, users' secrets and alert channels cannot be decrypted");
        }
        List<String> users = restore.users();
        if (!users.isEmpty()) {
            out.println(
                    "These users are back, with the credentials and rights of that time. Repeat any later revocation:");
            users.forEach(user -> out.println("  " + user));
        }
        if (restore.hasSilencedAlerts()) {
            out.println("Alerts are silenced. Once this server replaces the old one, run: tern alert delete silence "
                    + BackupAdmin.RESTORE_SILENCE);
        }
        out.println("Its backups will belong to the new history " + restore.newHistory());
        out.println("If the old server still runs, give the new one another backup.destination, or none");
        out.println("Start one server, or the first node of a new cluster whose other nodes are empty:");
        out.println("  tern server --data " + directory);
        out.println("  tern server --data " + directory + " --cluster HOST:PORT,...");
    }
}
