package io.ternmq.server.cli;

import io.ternmq.admin.BackupAdmin.BackupSummary;
import io.ternmq.backup.BackupCatalog.Checked;
import io.ternmq.backup.BackupStore;
import io.ternmq.cli.command.CommandContext;
import io.ternmq.cli.terminal.ExitStatus;
import io.ternmq.cli.terminal.Fields;
import io.ternmq.cli.terminal.TextTable;
import io.ternmq.cli.terminal.UsageException;
import io.ternmq.client.json.JsonText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

final class BackupText {
    static final String FIELDS =
            "id, destination, time, earliest, shards, bytes, copiedBytes, corrupt, needsKey, history, damaged";
    static final String STORE = "a directory on this machine, or s3+https://HOST/BUCKET/PREFIX";

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB");

    private BackupText() {}

    static BackupStore store(String destination, CommandContext context) {
        try {
            return BackupStore.of(destination, context.clock());
        } catch (IllegalArgumentException invalid) {
            throw new UsageException(String.valueOf(invalid.getMessage()));
        }
    }

    static String size(long bytes) {
        int unit = Math.min(UNITS.size(), (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes | 1)) / 10);
        return unit == 0
                ? bytes + " B"
                : String.format(
                        Locale.ROOT, "%.1f %s", (double) bytes / (double) (1L << (10 * unit)), UNITS.get(unit - 1));
    }

    /** Prints the backups with their problems, and returns the exit status. */
    static int print(List<Checked> backups, boolean json, CommandContext context) {
        var table = new TextTable("ID", "HISTORY", "RESTORES FROM", "TO", "SHARDS", "SIZE", "COPIED", "");
        List<Map<String, Object>> objects = new ArrayList<>();
        for (Checked checked : backups) {
            BackupSummary backup = checked.summary();
            Map<String, Object> fields = backup == null ? Fields.of("id", checked.id()) : Fields.ofRecord(backup);
            fields.put("problems", checked.problems());
            objects.add(fields);
            if (backup == null) {
                table.row(checked.id(), "", "", "", "", "", "", "unreadable");
            } else {
                table.row(
                        backup.id(),
                        Objects.requireNonNullElse(backup.history(), ""),
                        backup.earliest(),
                        backup.time(),
                        backup.shards(),
                        size(backup.bytes()),
                        size(backup.copiedBytes()),
                        backup.damaged() ? "damaged" : backup.corrupt() ? "of a corrupt log" : "");
            }
        }
        if (json) {
            context.out().println(JsonText.line(objects));
        } else {
            table.print(context.out());
        }
        List<String> problems = backups.stream()
                .flatMap(backup -> backup.problems().stream())
                .distinct()
                .toList();
        problems.forEach(context.err()::println);
        return problems.isEmpty() ? ExitStatus.OK : ExitStatus.FAILED;
    }
}
