package io.ternmq.backup;

import io.ternmq.backup.BackupManifest.ShardImage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The backup that a restore uses, and where it cuts each shard's log.
 *
 * @param logTimesMs by shard, the log time after which entries are left out
 * @param nextTimeline higher than every timeline of the same cluster in the store
 */
record RestorePoint(BackupManifest manifest, List<Long> logTimesMs, int nextTimeline, List<String> warnings) {
    /** @throws IOException if no backup fits, or the request is ambiguous; the message says what can be restored */
    static RestorePoint select(BackupStore store, Restore.Request request) throws IOException {
        List<String> ids = BackupCatalog.select(store, request.backup());
        List<BackupManifest> all = new ArrayList<>();
        Map<String, IOException> unreadable = new TreeMap<>();
        for (String id : BackupManifest.ids(store)) {
            try {
                all.add(BackupManifest.read(store, id).withoutLog());
            } catch (IOException e) {
                unreadable.put(id, e);
            }
        }
        if (unreadable.keySet().containsAll(ids)) {
            throw Objects.requireNonNull(unreadable.get(ids.get(0)));
        }
        BackupHistory history = history(
                store, all.stream().filter(backup -> ids.contains(backup.id())).toList(), request.history());
        List<BackupManifest> ofHistory =
                all.stream().filter(backup -> backup.history().equals(history)).toList();
        List<BackupManifest> candidates =
                ofHistory.stream().filter(backup -> ids.contains(backup.id())).toList();

        BackupManifest chosen = candidates.get(0);
        List<Long> logTimesMs = Collections.nCopies(chosen.shards().size(), Restore.EVERYTHING);
        if (request.untilMs() != Restore.EVERYTHING) {
            chosen = covering(candidates, ofHistory, request, unreadable.values());
            logTimesMs = logTimesMs(chosen, ofHistory, request);
        } else if (request.backup() == null) {
            for (Map.Entry<String, IOException> other : unreadable.entrySet()) {
                if (other.getKey().compareTo(chosen.id()) > 0) {
                    throw new IOException(other.getValue().getMessage()
                            + ". To restore the newest readable backup instead, pass --backup " + chosen.id());
                }
            }
        }
        int timeline = all.stream()
                .map(BackupManifest::history)
                .filter(other -> other.clusterId() == history.clusterId())
                .mapToInt(BackupHistory::timeline)
                .max()
                .orElseThrow();
        return new RestorePoint(
                BackupManifest.read(store, chosen.id()), logTimesMs, timeline + 1, warnings(chosen, candidates));
    }

    private static BackupHistory history(BackupStore store, List<BackupManifest> backups, @Nullable String wanted)
            throws IOException {
        Map<BackupHistory, BackupManifest> newest = new LinkedHashMap<>();
        backups.forEach(backup -> newest.putIfAbsent(backup.history(), backup));
        List<BackupHistory> matching = newest.keySet().stream()
                .filter(history -> wanted == null || history.name().equals(wanted))
                .toList();
        if (matching.size() == 1) {
            return matching.get(0);
        }
        String choices = newest.values().stream()
                .map(backup ->
                        backup.history().name() + " (last backup at " + Instant.ofEpochMilli(backup.timeMs()) + ")")
                .collect(Collectors.joining(", "));
        throw new IOException(
                wanted != null
                        ? "--history: " + wanted + " (expected: one of " + choices + ")"
                        : store.location() + " holds the backups of " + newest.size()
                                + " histories. Choose one with --history: " + choices);
    }

    /** Returns the oldest backup that covers the time. */
    private static BackupManifest covering(
            List<BackupManifest> candidates,
            List<BackupManifest> ofHistory,
            Restore.Request request,
            Collection<IOException> unreadable)
            throws IOException {
        boolean isLater = true;
        for (int i = candidates.size() - 1; i >= 0; i--) {
            BackupManifest backup = candidates.get(i);
            List<ShardImage> shards = backup.shards();
            List<Long> timesMs = logTimesMs(backup, ofHistory, request);
            if (IntStream.range(0, shards.size())
                    .allMatch(
                            number -> timesMs.get(number) <= shards.get(number).timeMs())) {
                isLater = false;
                if (IntStream.range(0, shards.size())
                        .allMatch(number -> timesMs.get(number) >= backup.earliestLogMs(number))) {
                    return backup;
                }
            }
        }
        String expected = isLater && unreadable.isEmpty()
                ? "at most " + Instant.ofEpochMilli(candidates.get(0).timeMs())
                        + ", the time of the last backup; if the server still" + " runs, take another backup first"
                : "a time that a backup covers, at the earliest " + Instant.ofEpochMilli(earliestMs(candidates))
                        + "; 'tern backup list' shows the ranges"
                        + unreadable.stream().map(e -> "; " + e.getMessage()).collect(Collectors.joining());
        throw new IOException("time: " + Instant.ofEpochMilli(request.untilMs()) + " (expected: " + expected + ")");
    }

    private static long earliestMs(List<BackupManifest> backups) {
        return backups.stream()
                .mapToLong(backup -> Math.min(backup.earliestMs(), backup.timeMs()))
                .min()
                .orElseThrow();
    }

    /** Returns the restore point in a shard's log time. */
    long logTimeMs(int shard) {
        return Math.min(logTimesMs.get(shard), manifest.shards().get(shard).timeMs());
    }

    /** Returns the newest readable backup whose log includes the restore point. */
    BackupManifest newestCovering(BackupStore store, Consumer<String> problems) throws IOException {
        for (String id : BackupManifest.ids(store).stream()
                .takeWhile(newer -> !newer.equals(manifest.id()))
                .toList()) {
            try {
                BackupManifest other = BackupManifest.read(store, id);
                if (other.history().equals(manifest.history())
                        && other.series().equals(manifest.series())
                        && other.shards().size() >= logTimesMs.size()
                        && IntStream.range(0, logTimesMs.size())
                                .allMatch(shard -> other.earliestLogMs(shard) <= logTimeMs(shard))) {
                    return other;
                }
            } catch (IOException e) {
                problems.accept(String.valueOf(e.getMessage()));
            }
        }
        return manifest;
    }

    /** Returns the number of shards up to the last one whose log has an entry until the restore point. */
    int usedShardCount() {
        int count = manifest.shards().size();
        while (count > 1
                && logTimesMs.get(count - 1) < manifest.shards().get(count - 1).earliestMs()) {
            count--;
        }
        return count;
    }

    /** Converts the time with the newest record of the clock, since only a later backup knows that it was corrected. */
    private static List<Long> logTimesMs(BackupManifest backup, List<BackupManifest> ofHistory, Restore.Request request)
            throws IOException {
        List<Long> timesMs = new ArrayList<>();
        for (int i = 0; i < backup.shards().size(); i++) {
            int number = i;
            ShardImage shard = ofHistory.stream()
                    .filter(other -> other.series().equals(backup.series())
                            && other.shards().size() > number)
                    .map(other -> other.shards().get(number))
                    .filter(image -> !image.clock().hasForgotten(request.untilMs()))
                    .findFirst()
                    .orElse(backup.shards().get(number));
            try {
                timesMs.add(
                        request.isLogTime()
                                ? request.untilMs()
                                : shard.clock()
                                        .seenAt(shard.timeMs(), request.nowMs())
                                        .logMs(request.untilMs()));
            } catch (IllegalArgumentException unknown) {
                throw new IOException(
                        "It is not known what was stored by " + Instant.ofEpochMilli(request.untilMs()) + ": "
                                + unknown.getMessage()
                                + ". Choose another time, or pass --log-time with a time as the server's"
                                + " messages and audit entries show it",
                        unknown);
            }
        }
        return timesMs;
    }

    private static List<String> warnings(BackupManifest chosen, List<BackupManifest> candidates) {
        return candidates.stream()
                .filter(other -> !other.series().equals(chosen.series()))
                .limit(1)
                .map(other -> "Backup " + other.id() + " belongs to the same history, but its log differs from that of "
                        + chosen.id() + ". The server lost the end of its log, or a copy of its directory was started")
                .toList();
    }
}
