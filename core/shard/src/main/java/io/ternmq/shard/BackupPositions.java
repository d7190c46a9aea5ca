package io.ternmq.shard;

import io.ternmq.log.LogState;
import io.ternmq.protocol.naming.SettingKey;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How far backups have copied the log, by destination. It is a setting in the log, so every replica keeps the segments
 * that the next backup needs. The setting has one line per destination, oldest first: {@code ID POSITION TIME_MS}.
 */
public final class BackupPositions {
    public static final SettingKey KEY = new SettingKey(SettingKey.BACKUP, "positions");
    /** The id of the destination in the server's settings. */
    public static final String OWN = "own";
    /** Beyond this many other destinations, the one with the oldest backup is forgotten. */
    public static final int DESTINATIONS_MAX = 8;

    private BackupPositions() {}

    /** Returns the setting's value after a backup. The id must not contain a space. */
    public static String with(@Nullable String stored, String id, long position, long timeMs) {
        List<String> lines = new ArrayList<>(
                lines(stored).filter(line -> !line.startsWith(id + " ")).toList());
        lines.add(id + " " + position + " " + timeMs);
        List<String> others =
                lines.stream().filter(line -> !line.startsWith(OWN + " ")).toList();
        lines.removeAll(others.subList(0, Math.max(0, others.size() - DESTINATIONS_MAX)));
        return String.join("\n", lines);
    }

    /** Returns whether the setting's value has a backup to the destination with this id. */
    public static boolean has(@Nullable String stored, String id) {
        return lines(stored).anyMatch(line -> line.startsWith(id + " "));
    }

    static List<LogState.BackupPosition> parse(@Nullable String stored) {
        return lines(stored)
                .map(line -> line.split(" ", -1))
                .map(words -> new LogState.BackupPosition(
                        words[0].equals(OWN), Long.parseLong(words[1]), Long.parseLong(words[2])))
                .toList();
    }

    private static Stream<String> lines(@Nullable String stored) {
        return stored == null ? Stream.empty() : stored.lines();
    }
}
