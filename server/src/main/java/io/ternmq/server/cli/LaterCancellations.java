package io.ternmq.server.cli;

import io.ternmq.admin.NameEscaping;
import io.ternmq.backup.Restore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Tests whether a delayed message was cancelled after the restore point. Reads the backups only if it is asked. */
final class LaterCancellations implements BiPredicate<String, Long> {
    private final Restore restore;
    private final String topic;
    private final Path scratch;
    private final Consumer<String> warnings;
    private Restore.@Nullable Cancellations found;

    LaterCancellations(Restore restore, String topic, Path scratch, Consumer<String> warnings) {
        this.restore = restore;
        this.topic = topic;
        this.scratch = scratch;
        this.warnings = warnings;
    }

    @Override
    public boolean test(String id, Long dueMs) {
        if (found == null) {
            int reported = restore.warnings().size();
            try {
                found = restore.cancellations(NameEscaping.escape(topic), scratch);
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            restore.warnings().stream().skip(reported).forEach(warnings);
        }
        return found.contains().test(id, dueMs);
    }

    /** Returns the time up to which cancellations were considered; empty if none were. */
    Optional<Instant> knownUntil() {
        return Optional.ofNullable(found).map(Restore.Cancellations::knownUntil);
    }
}
