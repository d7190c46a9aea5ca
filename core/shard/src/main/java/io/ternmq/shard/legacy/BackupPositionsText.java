package io.ternmq.shard.legacy;

import io.ternmq.protocol.legacy.LegacyText;
import io.ternmq.protocol.legacy.LegacyWords;
import io.ternmq.shard.BackupPositions;
import java.util.List;
import java.util.stream.Collectors;

/** One line per destination: {@code ID POSITION TIME_MS}. */
public final class BackupPositionsText implements LegacyText<BackupPositions> {
    @Override
    public String format(BackupPositions value) {
        return value.copies().stream().map(line()::format).collect(Collectors.joining("\n"));
    }

    @Override
    public BackupPositions parse(List<String> names, String text) {
        return new BackupPositions(
                text.lines().map(each -> line().parse(names, each)).toList());
    }

    private static LegacyWords<BackupPositions.Copy> line() {
        return new LegacyWords<>(BackupPositions.Copy.class);
    }
}
