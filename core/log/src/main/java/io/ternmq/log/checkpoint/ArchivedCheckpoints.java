package io.ternmq.log.checkpoint;

import io.ternmq.log.index.PositionRanges;
import io.ternmq.log.storage.LogDirectory;
import io.ternmq.log.storage.OpenMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checkpoints that recovery no longer needs, kept so that a first backup can restore the times within the grace period
 * of {@code DeferredDeletion}. A file is named {@code archived-checkpoint-POSITION-START_POSITION-TIME_MS}, so that
 * opening the log reads only their first slices. Only the thread that writes checkpoints changes the files; reads are thread-safe.
 */
final class ArchivedCheckpoints {
    private static final String PREFIX = "archived-checkpoint-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})-(\\d{1,18})-(\\d{1,18})");
    /** The number of checkpoints archived per grace period. */
    private static final int PER_PERIOD = 4;
    /** Limits the files while the log's time is ahead of the clock, when none of them seems to age. */
    private static final int COUNT_MAX = 4 * PER_PERIOD;

    private final LogDirectory directory;
    /** Oldest first. */
    private volatile List<Archived> all = List.of();

    /** Null until the writer has first applied its policy. */
    private volatile @Nullable Needs needs;

    private record Archived(long position, PositionRanges deleted, long timeMs) {
        static Archived of(CheckpointSummary checkpoint) {
            return new Archived(
                    checkpoint.position(),
                    checkpoint.deleted(),
                    checkpoint.replay().timeMs());
        }

        String name() {
            return PREFIX + position + "-" + deleted.skip(0) + "-" + timeMs;
        }
    }

    /** @param gone the ranges whose files are deleted */
    private record Needs(long position, PositionRanges gone, long periodMs) {
        boolean includes(Archived archived) {
            return periodMs > 0 && archived.position >= position && archived.deleted.covers(gone);
        }
    }

    ArchivedCheckpoints(LogDirectory directory) {
        this.directory = directory;
    }

    void load(List<String> files) {
        List<Archived> found = new ArrayList<>();
        for (String file : files) {
            Matcher name = NAME.matcher(file);
            if (name.matches()) {
                PositionRanges deleted = deletedIn(file, Long.parseLong(name.group(2)));
                found.add(new Archived(Long.parseLong(name.group(1)), deleted, Long.parseLong(name.group(3))));
            }
        }
        found.sort(Comparator.comparingLong(Archived::position));
        all = List.copyOf(found);
    }

    /** A corrupt file goes by its name, so that it is deleted in its turn. */
    private PositionRanges deletedIn(String name, long startPosition) {
        PositionRanges named = PositionRanges.of(0, startPosition);
        try (var input = new CheckpointInput(name, directory.open(name, OpenMode.READ))) {
            FreedSpace space = input.readSpace();
            return space != null && space.deleted().skip(0) == startPosition ? space.deleted() : named;
        } catch (IOException e) {
            return named;
        }
    }

    /** Returns the names of the files that need none of these ranges, oldest first. */
    List<String> names(PositionRanges gone) {
        return all.stream()
                .filter(archived -> archived.deleted.covers(gone))
                .map(Archived::name)
                .toList();
    }

    /**
     * Keeps the newest checkpoint that is not later than the time, and lets the older ones go.
     *
     * @return the ranges that that checkpoint does not need; none if there is no such checkpoint
     */
    PositionRanges keepStateOf(long timeMs, long periodMs, PositionRanges gone, List<CheckpointSummary> retained) {
        Archived base = Stream.concat(all.stream(), retained.stream().map(Archived::of))
                .filter(archived -> archived.timeMs <= timeMs)
                .max(Comparator.comparingLong(Archived::position))
                .orElse(new Archived(0, PositionRanges.EMPTY, 0));
        needs = new Needs(base.position, gone, periodMs);
        return base.deleted;
    }

    /** See {@link Checkpoints#firstWithout}. */
    long firstWithout(long begin, long end, List<CheckpointSummary> retained) {
        return Stream.concat(all.stream(), retained.stream().map(Archived::of))
                .filter(archived -> archived.deleted.covers(begin, end))
                .mapToLong(Archived::position)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Deletes the files that are no longer needed, and takes over the obsolete checkpoint's file if one is due. */
    void offer(CheckpointSummary obsolete) throws IOException {
        Needs current = needs;
        if (current == null) {
            return;
        }
        List<Archived> kept = new ArrayList<>();
        for (Archived archived : all) {
            if (current.includes(archived)) {
                kept.add(archived);
            } else {
                directory.delete(archived.name());
            }
        }
        Archived offered = Archived.of(obsolete);
        boolean isDue =
                kept.isEmpty() || offered.timeMs - kept.get(kept.size() - 1).timeMs >= current.periodMs / PER_PERIOD;
        if (isDue
                && current.includes(offered)
                && kept.size() < COUNT_MAX
                && directory.list().contains(obsolete.name())) {
            directory.rename(obsolete.name(), offered.name());
            kept.add(offered);
        }
        all = List.copyOf(kept);
    }
}
