package io.ternmq.jdbc.outbox;

import io.ternmq.Admin;
import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterQueue;
import io.ternmq.DelayedQueue;
import io.ternmq.MessageSelection;
import io.ternmq.OutboxMessages;
import io.ternmq.ReceivedMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.jdbc.consume.DeadLetterCopy;
import io.ternmq.jdbc.read.LogTableReader;
import io.ternmq.jdbc.sql.AppendPosition;
import io.ternmq.jdbc.sql.Dialect;
import io.ternmq.jdbc.sql.SqlTransaction;
import io.ternmq.jdbc.topic.ResolvedMarks;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * An outbox's rejected and delayed messages. They are the dead letters and the delayed messages of its topics in the
 * database queue, as in release 0.3. Thread-safe.
 *
 * @param topics returns those of the outbox's topics to which the operations apply
 */
record OutboxOperations(
        OutboxTables tables, Supplier<List<String>> topics, Function<StoredMessage, ReceivedMessage> view)
        implements OutboxMessages {

    private static final int COUNT_MAX = 1_000;
    private static final int BODY_BYTES_MAX = 4 << 10;

    @Override
    public long rejectedCount() {
        return sum(tables::rejectedCount);
    }

    @Override
    public List<Entry> rejected(int countMax) {
        checkCount(countMax);
        return topics.get().stream()
                .flatMap(topic -> unresolved(topic)
                        .limit(countMax)
                        .map(letter -> entry(
                                topic, letter.message(), false, letter.message().storedAt(), letter.failure())))
                .sorted(Comparator.comparing(Entry::time).reversed())
                .limit(countMax)
                .toList();
    }

    /** Newest first, so that the scan ends before the dead letters that were resolved long ago. */
    private Stream<DeadLetter> unresolved(String topic) {
        DeadLetterQueue letters = admin().deadLetters(topic);
        return letters.browse(MessageSelection.ALL.newestFirst())
                .filter(letter -> !letter.resolved())
                .limit(letters.unresolved());
    }

    @Override
    public long delayedCount() {
        return sum(tables::delayedCount);
    }

    @Override
    public List<Entry> delayed(int countMax) {
        checkCount(countMax);
        return topics.get().stream()
                .flatMap(topic -> admin().delayed(topic).next(countMax).stream()
                        .map(each ->
                                entry(topic, each.message(), each.truncated(), each.deliverAt(), Optional.empty())))
                .sorted(Comparator.comparing(Entry::time))
                .limit(countMax)
                .toList();
    }

    private static void checkCount(int countMax) {
        if (countMax < 1 || countMax > COUNT_MAX) {
            throw new IllegalArgumentException("countMax: " + countMax + " (expected: 1 to " + COUNT_MAX + ")");
        }
    }

    private Entry entry(
            String sender, ReceivedMessage envelope, boolean isTruncated, Instant time, Optional<String> failure) {
        byte[] body = envelope.body();
        byte[] shown = Arrays.copyOf(body, Math.min(body.length, BODY_BYTES_MAX));
        return new Entry(
                sender,
                view.apply(OutboxEnvelopes.content(envelope, shown)),
                isTruncated || shown.length < body.length,
                time,
                failure);
    }

    @Override
    public boolean retry(String id) {
        return change(id, this::retry, (queue, entry) -> queue.move(entry, tables.now()));
    }

    private boolean retry(String topic, DeadLetter letter) {
        admin().deadLetters(topic).retry(letter.handle());
        return true;
    }

    @Override
    public boolean cancel(String id) {
        return change(id, this::resolve, DelayedQueue::cancel);
    }

    private boolean resolve(String topic, DeadLetter letter) {
        return tables.query(connection -> {
            var parts = tables.rows.partitions(connection, List.of(admin().deadLetterTopic(topic)));
            if (parts.isEmpty()) {
                return false;
            }
            Dialect dialect = tables.parts.dialect();
            int part = parts.get(0).id();
            ReceivedMessage message = letter.message();
            return SqlTransaction.run(connection, open -> {
                // The mark of a dead letter that a failover has lost would resolve the next one at that offset.
                new DeadLetterCopy(
                                part,
                                new AppendPosition(
                                        message.offset(), message.storedAt().toEpochMilli()))
                        .requireNotLost(open, new LogTableReader(dialect));
                return ResolvedMarks.add(open, dialect, part, message.offset());
            });
        });
    }

    private boolean change(
            String id,
            BiPredicate<String, DeadLetter> ifRejected,
            BiPredicate<DelayedQueue, DelayedQueue.Entry> ifDelayed) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("id: '' (expected: that of a message)");
        }
        boolean isChanged = false;
        for (String topic : topics.get()) {
            List<DeadLetter> letters = unresolved(topic)
                    .filter(letter -> letter.message().id().equals(id))
                    .toList();
            for (int i = letters.size() - 1; i >= 0; i--) {
                isChanged |= ifRejected.test(topic, letters.get(i));
            }
            DelayedQueue delayed = admin().delayed(topic);
            for (var found = delayed.find(id); found.isPresent(); found = delayed.find(id)) {
                isChanged |= ifDelayed.test(delayed, found.get());
            }
        }
        return isChanged;
    }

    @Override
    public long retryRejected() {
        return sum(topic -> admin().deadLetters(topic).retryAll());
    }

    @Override
    public long cancelRejected() {
        return sum(topic -> {
            long count = tables.rejectedCount(topic);
            var _ = admin().deadLetters(topic).purge();
            return count;
        });
    }

    private long sum(ToLongFunction<String> ofTopic) {
        return topics.get().stream().mapToLong(ofTopic).sum();
    }

    private Admin admin() {
        return tables.admin;
    }
}
