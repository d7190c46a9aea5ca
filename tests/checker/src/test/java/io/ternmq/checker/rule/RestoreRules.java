package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Time.SECOND_MICROS;
import static java.util.stream.Collectors.groupingBy;

import io.ternmq.checker.history.History;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** A restore holds exactly what was acknowledged up to its restore point, or fails and says why. */
final class RestoreRules {
    private RestoreRules() {}

    static Stream<Violation> violations(History history) {
        Map<String, List<Operation>> contents = history.stream(Type.RESTORED).collect(groupingBy(Operation::key));
        return history.stream(Type.RESTORE).flatMap(restore -> {
            List<Operation> content = contents.getOrDefault(restore.key(), List.of());
            return restore.isOk()
                    ? Stream.concat(missing(history, restore, content), surplus(history, restore, content))
                    : unexplainedFailure(history, restore);
        });
    }

    private static Stream<Violation> missing(History history, Operation restore, List<Operation> content) {
        Set<String> ids = StorageRules.ids(content);
        return history.stream(Type.SEND)
                .filter(send -> restore.topic().isEmpty() || restore.topic().equals(send.topic()))
                .filter(send -> send.precedes(restore) && send.value() == 0 && !ids.contains(send.id()))
                .filter(send -> !history.hasTrait(send.topic(), Trait.RETAINED_UNTIL_CONSUMED))
                .filter(send -> !StorageRules.mayBeRemoved(history, send, restore))
                .map(send -> Violation.of("a restore lacks an acknowledged message", send, restore));
    }

    private static Stream<Violation> surplus(History history, Operation restore, List<Operation> content) {
        return content.stream().flatMap(message -> {
            List<Operation> sends = history.sendsOf(message.id());
            if (sends.stream().allMatch(send -> send.isFailed() || send.startMicros() > restore.endMicros())) {
                return Stream.of(Violation.of("a restore holds a message not sent by then", sends, restore, message));
            }
            return AdminRules.removals(history, message.topic())
                    .filter(removal -> removal.precedes(restore))
                    .filter(removal -> sends.stream().allMatch(send -> send.precedes(removal)))
                    .map(removal -> Violation.of("a restore holds a deleted message", sends, removal, restore));
        });
    }

    /** The checker chooses only restore points between two backups, so the one good reason is a wrong clock. */
    private static Stream<Violation> unexplainedFailure(History history, Operation restore) {
        boolean blamesClock = restore.detail().toLowerCase(Locale.ROOT).contains("clock");
        boolean isNearJump = new Impact(
                                history,
                                Operation.ANY_SHARD,
                                restore.startMicros() - 30 * SECOND_MICROS,
                                restore.endMicros() + 30 * SECOND_MICROS)
                        .skippedMicros()
                > 0;
        return blamesClock && isNearJump
                ? Stream.empty()
                : Stream.of(Violation.of("a restore failed without a good reason", restore));
    }
}
