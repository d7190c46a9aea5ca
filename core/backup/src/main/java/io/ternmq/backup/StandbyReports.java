package io.ternmq.backup;

import io.ternmq.node.admin.local.StandbyLevel;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The empty files {@code standby-ID-DAY-LEVEL}, by which standbys tell a site which feature level they support. */
public final class StandbyReports {
    private static final String PREFIX = "standby-";
    private static final Pattern NAME = Pattern.compile("standby-\\w+-(\\d{1,9})-(\\d{1,4})");

    private StandbyReports() {}

    /** Replaces a standby's earlier reports. Writes at most once a day. */
    public static void write(BackupStore store, String standby, int level, long nowMs) throws IOException {
        String prefix = PREFIX + standby + "-";
        String name = prefix + TimeUnit.MILLISECONDS.toDays(nowMs) + "-" + level;
        Set<String> earlier = new HashSet<>(store.list(prefix).keySet());
        if (!earlier.remove(name)) {
            var _ = store.create(name, new byte[0]);
        }
        if (!earlier.isEmpty()) {
            store.delete(earlier);
        }
    }

    public static void delete(BackupStore store, String standby) throws IOException {
        store.delete(store.list(PREFIX + standby + "-").keySet());
    }

    /** Returns the lowest level of the recent reports; 0 if there is none. */
    static int lowestLevel(BackupStore store, long nowMs) throws IOException {
        long firstDay = TimeUnit.MILLISECONDS.toDays(nowMs) - StandbyLevel.SILENT_DAYS_MAX;
        Set<String> names;
        try {
            names = store.list(PREFIX).keySet();
        } catch (NoSuchFileException noDirectory) {
            return 0;
        }
        return names.stream()
                .map(NAME::matcher)
                .filter(name -> name.matches() && Long.parseLong(name.group(1)) >= firstDay)
                .mapToInt(name -> Integer.parseInt(name.group(2)))
                .min()
                .orElse(0);
    }
}
