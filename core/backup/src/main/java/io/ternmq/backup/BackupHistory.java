package io.ternmq.backup;

import io.ternmq.protocol.state.StateKey;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateType;
import io.ternmq.shard.OfflineSettings;
import io.ternmq.shard.ShardLog;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The identity of a server's or cluster's data. Backups of different histories are never mixed.
 *
 * @param clusterId the id of the first shard's log: random for a server, and a hash of its first addresses for a cluster
 * @param restoreId {@code TIMELINE:UUID}, written by each restore and rescue and before a cluster's first backup; a bare
 *     UUID if an older version wrote it; otherwise empty. The UUID separates histories with the same timeline number.
 */
public record BackupHistory(long clusterId, String restoreId) {
    public static final StateKey<String> RESTORE_ID =
            StateType.of(StateKind.RESTORE_ID, String.class).key();

    private static final Pattern NUMBERED = Pattern.compile("(\\d{1,9}):(.*)");
    private static final int SUFFIX_CHARS = 8;

    /** Begins the next timeline in a log that has no writer, as {@link OfflineSettings#put} requires. */
    public static void beginNextTimeline(ShardLog log) {
        var current = new BackupHistory(log.log().logId(), log.table().getOrDefault(RESTORE_ID, ""));
        OfflineSettings.put(log, RESTORE_ID, current.onTimeline(current.timeline() + 1).restoreId);
    }

    public BackupHistory onTimeline(int timeline) {
        return new BackupHistory(clusterId, newRestoreId(timeline));
    }

    static String newRestoreId(int timeline) {
        return timeline + ":" + UUID.randomUUID();
    }

    /** Returns whether a restore or a rescue may have made this history from the other one or its relatives. */
    boolean mayDescendFrom(BackupHistory other) {
        return clusterId == other.clusterId && timeline() > 1;
    }

    public int timeline() {
        Matcher numbered = NUMBERED.matcher(restoreId);
        return numbered.matches() ? Integer.parseInt(numbered.group(1)) : restoreId.isEmpty() ? 1 : 2;
    }

    /** Returns the name that operators see, such as {@code 3fa9c2d41b07e655-1} or {@code 3fa9c2d41b07e655-2-9c1d03aa}. */
    public String name() {
        String random = restoreId.substring(restoreId.indexOf(':') + 1);
        return HexFormat.of().toHexDigits(clusterId) + "-" + timeline()
                + (random.isEmpty() ? "" : "-" + random.substring(0, Math.min(SUFFIX_CHARS, random.length())));
    }

    public static int timelineOf(String name) {
        return Integer.parseInt(name.split("-", -1)[1]);
    }

    public static long clusterIdOf(String name) {
        return HexFormat.fromHexDigitsToLong(name, 0, name.indexOf('-'));
    }
}
