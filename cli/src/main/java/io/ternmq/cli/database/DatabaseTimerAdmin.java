package io.ternmq.cli.database;

import io.ternmq.RecallResult;
import io.ternmq.admin.MessageView;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.cli.terminal.Listing;
import io.ternmq.jdbc.DelayedMessages.Delayed;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The delayed messages of a queue in a database. A listing includes the id of each message, but not its content. */
final class DatabaseTimerAdmin implements TimerAdmin {
    private final DatabaseQueueAccess database;

    DatabaseTimerAdmin(DatabaseQueueAccess database) {
        this.database = database;
    }

    @Override
    public Map<String, Long> counts() {
        return database.await(database.tools().delayed().counts());
    }

    @Override
    public Listing next(String topic, String id, int countMax) {
        List<Delayed> next = database.await(database.tools().delayed().next(nonEmpty(topic), nonEmpty(id), countMax));
        return new Listing(next.stream().map(DatabaseTimerAdmin::view).toList(), true);
    }

    private static Optional<String> nonEmpty(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }

    private static TimedMessage view(Delayed delayed) {
        Instant due = Instant.ofEpochMilli(delayed.dueMs());
        var message = new MessageView(
                delayed.id(),
                "",
                delayed.topic(),
                -1,
                -1,
                null,
                null,
                due,
                due,
                "",
                0,
                Map.of(),
                0,
                new byte[0],
                false,
                null);
        return new TimedMessage(delayed.handle(), delayed.topic(), due, message);
    }

    @Override
    public void cancel(String handle) {
        if (database.await(database.tools().engine().recall(pending(handle).topic(), handle))
                != RecallResult.CANCELLED) {
            throw DatabaseAdmin.unknown("message", handle);
        }
    }

    @Override
    public void move(String handle, @Nullable Instant deliverAt) {
        long dueMs = deliverAt == null ? database.tools().engine().clock().millis() : deliverAt.toEpochMilli();
        if (!database.await(database.tools().delayed().move(pending(handle), dueMs))) {
            throw DatabaseAdmin.unknown("message", handle);
        }
    }

    private Delayed pending(String handle) {
        return database.await(database.tools().delayed().find(handle))
                .orElseThrow(() -> DatabaseAdmin.unknown("message", handle));
    }
}
