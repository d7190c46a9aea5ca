package io.ternmq.backup;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.BackupAdmin;
import io.ternmq.admin.BackupAdmin.Entries;
import io.ternmq.admin.BackupAdmin.ShardEnd;
import io.ternmq.admin.ServerAdmin;
import io.ternmq.log.entry.EntryLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads rounds from a running site. It first takes the ends of all shards, in the order of
 * {@link BackupWriter}, and then reads up to them. After a failure, use a new instance. Not thread-safe.
 */
public final class RoundReader {
    private final String history;
    private final List<String> clocks = new ArrayList<>();
    private @Nullable Moment moment;

    /** @param ends by shard, how far to read */
    private record Moment(List<BackupAdmin> shards, List<ShardEnd> cuts, List<Long> ends) {}

    /** @param history its name */
    public RoundReader(String history) {
        this.history = history;
    }

    /** Returns the next round, which is empty if the site is idle. */
    public Round next(ServerAdmin source, List<Round.Cursor> from) throws IOException {
        Moment wanted = moment == null ? takeMoment(source) : moment;
        if (from.size() > wanted.shards.size()) {
            throw new GapException("the site has " + wanted.shards.size() + " shards (expected: " + from.size() + ")");
        }
        List<Round.Part> parts = new ArrayList<>();
        boolean isComplete = true;
        int leftBytes = Round.BYTES;
        for (int number = 0; number < wanted.shards.size(); number++) {
            var begin = number < from.size()
                    ? from.get(number)
                    : new Round.Cursor(wanted.cuts.get(number).logId(), 0, BackupAdmin.NO_ENTRY);
            Round.Part part = read(wanted, number, begin, leftBytes);
            leftBytes -= part.entries().length;
            isComplete &= part.end() >= wanted.ends.get(number);
            parts.add(part);
        }
        moment = isComplete ? null : wanted;
        ShardEnd metadata = wanted.cuts.get(0);
        return new Round(isComplete, metadata.dataFormat(), metadata.keyFingerprint(), parts).requireSupported();
    }

    private Moment takeMoment(ServerAdmin source) throws IOException {
        List<BackupAdmin> shards = source.shards().stream()
                .map(name -> source.shard(name).backups())
                .toList();
        ShardEnd[] cuts = new ShardEnd[shards.size()];
        for (int number = cuts.length - 1; number >= 0; number--) {
            cuts[number] = shards.get(number).end();
        }
        List<Long> ends = new ArrayList<>(List.of(cuts[0].position()));
        for (int number = 1; number < cuts.length; number++) {
            ends.add((cuts[0].coordinatesTransactions() ? shards.get(number).end() : cuts[number]).position());
        }
        String found = new BackupHistory(cuts[0].logId(), cuts[0].restoreId()).name();
        if (!found.equals(history)) {
            throw new GapException("the site has the history " + found + " (expected: " + history + ")");
        }
        // The metadata shard may name partitions in a shard that was added meanwhile.
        return source.shards().size() == cuts.length ? new Moment(shards, List.of(cuts), ends) : takeMoment(source);
    }

    private Round.Part read(Moment wanted, int number, Round.Cursor from, int bytesMax) throws IOException {
        ShardEnd cut = wanted.cuts.get(number);
        long end = wanted.ends.get(number);
        if (cut.logId() != from.logId() || end < from.position()) {
            throw GapException.divergence(logAt(number, from.position()) + " is another one, or ends earlier");
        }
        List<byte[]> runs = new ArrayList<>();
        long checksum = from.checksum();
        for (long at = from.position(); at < end && at - from.position() < bytesMax; ) {
            Entries entries = readEntries(wanted.shards.get(number), number, at, end);
            int previous = ByteBuffer.wrap(entries.bytes()).getInt(EntryLayout.PREVIOUS_CHECKSUM);
            if (checksum != BackupAdmin.NO_ENTRY && previous != (int) checksum) {
                throw GapException.divergence(logAt(number, at) + " has other entries");
            }
            checksum = entries.lastChecksum();
            runs.add(entries.bytes());
            at += entries.bytes().length;
        }
        boolean isSameClock = number < clocks.size() && clocks.get(number).equals(cut.clock());
        return new Round.Part(
                cut.logId(),
                from.position(),
                cut.position(),
                cut.timeMs(),
                checksum,
                isSameClock ? Round.SAME_CLOCK : cut.clock(),
                runs.size() == 1 ? runs.get(0) : join(runs));
    }

    private static byte[] join(List<byte[]> runs) {
        ByteBuffer joined =
                ByteBuffer.allocate(runs.stream().mapToInt(run -> run.length).sum());
        runs.forEach(joined::put);
        return joined.array();
    }

    /** Call when a round is stored, so that later ones can leave out its clocks. */
    void onStored(Round round) {
        for (int number = 0; number < round.parts().size(); number++) {
            String clock = round.parts().get(number).clock();
            if (number == clocks.size()) {
                clocks.add(clock);
            } else if (!clock.equals(Round.SAME_CLOCK)) {
                clocks.set(number, clock);
            }
        }
    }

    private static Entries readEntries(BackupAdmin shard, int number, long position, long end) throws IOException {
        Entries entries;
        try {
            entries = shard.readEntries(position, (int) Math.min(BackupAdmin.READ_BYTES_MAX, end - position));
        } catch (AdminException rejection) {
            if (rejection.code().equals(LogPins.SEGMENT_FREED)) {
                throw new GapException(logAt(number, position) + " is deleted");
            }
            throw rejection;
        }
        if (BackupPiece.checksum(entries.bytes(), entries.bytes().length) != entries.checksum()) {
            throw new IOException("the log at position " + position + " was corrupted on its way from the server");
        }
        if (entries.corrupt() || entries.bytes().length < EntryLayout.HEADER_BYTES) {
            throw GapException.divergence(logAt(number, position) + " is corrupt, or has other entries");
        }
        return entries;
    }

    private static String logAt(int shard, long position) {
        return "the log of shard " + shard + " at position " + position;
    }
}
