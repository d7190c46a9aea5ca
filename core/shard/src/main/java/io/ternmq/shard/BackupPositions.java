package io.ternmq.shard;

import io.ternmq.log.LogState;
import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.legacy.LegacyLines;
import java.util.ArrayList;
import java.util.List;

/**
 * How far backups have copied the log, by destination. It is stored in the log, so every replica keeps the segments that
 * the next backup needs.
 *
 * @param copies oldest first
 */
public record BackupPositions(List<Copy> copies) {
    public static final StateKey<BackupPositions> KEY = StateType.of(
                    StateKind.BACKUP_POSITIONS,
                    BackupPositions.class,
                    new LegacyLines<>(Copy.class, BackupPositions::new))
            .key();

    /** The id of the destination in the server's settings. */
    public static final String OWN = "own";

    /** Beyond this many other destinations, the one with the oldest backup is forgotten. */
    public static final int DESTINATIONS_MAX = 8;

    /** The last backup to the destination with this id. */
    public record Copy(String id, long position, long timeMs) {}

    public static BackupPositions of(StateTable table) {
        return table.getOrDefault(KEY, new BackupPositions(List.of()));
    }

    /** Returns the positions after a backup. The id must not contain a space. */
    public BackupPositions with(String id, long position, long timeMs) {
        List<Copy> all = new ArrayList<>(copies);
        all.removeIf(copy -> copy.id.equals(id));
        all.add(new Copy(id, position, timeMs));
        List<Copy> others = all.stream().filter(copy -> !copy.id.equals(OWN)).toList();
        all.removeAll(others.subList(0, Math.max(0, others.size() - DESTINATIONS_MAX)));
        return new BackupPositions(all);
    }

    public boolean has(String id) {
        return copies.stream().anyMatch(copy -> copy.id.equals(id));
    }

    List<LogState.BackupPosition> forLog() {
        return copies.stream()
                .map(copy -> new LogState.BackupPosition(copy.id.equals(OWN), copy.position, copy.timeMs))
                .toList();
    }
}
