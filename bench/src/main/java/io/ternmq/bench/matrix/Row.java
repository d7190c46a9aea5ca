package io.ternmq.bench.matrix;

import io.ternmq.bench.matrix.CellRound.Baseline;
import io.ternmq.bench.matrix.Column.Listing;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The features. Each has timed steps, which check their results. */
public enum Row {
    PLAIN(1),
    LARGE(100),
    ORDERED(2),
    DELAYED(2),
    KEYED(4),
    FAIR(2),
    FILTERED(1),
    TRANSACTIONAL(20),
    COMPACTED(2),
    RETRIES(5),
    DEAD_LETTERS(10),
    REPLAY(1),
    SEARCH(2),
    LISTS(2),
    EXPORT(2),
    BACKUP(1),
    RESTORE(1);

    /** The row's size is the column's divided by this. */
    final int divisor;

    Row(int divisor) {
        this.divisor = divisor;
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(Row::label).toList();
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    void run(CellRound round, Column column, Sample sample) throws Exception {
        int count = sample.count();
        switch (this) {
            case PLAIN -> {
                round.send();
                round.consume(Deliveries.ofAll(sample));
                round.calls("one send", Baseline.CALL, number -> column.call(sample, number));
            }
            case LARGE, ORDERED, DELAYED, TRANSACTIONAL -> {
                round.send();
                Thread.sleep(sample.delayMs()); // waiting until they are due is no work
                round.consume(Deliveries.ofAll(sample));
            }
            case KEYED -> {
                int half = count / 2;
                round.time("add", Baseline.SEND, half, () -> column.send(sample.part(0, half)));
                round.time("replace", Baseline.SEND, half, () -> column.send(sample.part(half, 2 * half)));
                round.verifyStored(Listing.DELAYED, sample.part(half, 2 * half));
            }
            case FAIR, RETRIES, FILTERED -> {
                round.configureGroup();
                column.fill(sample);
                round.consume(new Deliveries(sample, number -> this != FILTERED || Sample.isWanted(number)));
            }
            case COMPACTED -> {
                round.send();
                round.list("replay", Listing.REPLAY, number -> number >= count - Sample.KEYS);
            }
            case DEAD_LETTERS -> deadLetters(round, column, sample);
            case REPLAY, EXPORT -> {
                column.fill(sample);
                round.list("read", this == REPLAY ? Listing.REPLAY : Listing.EXPORT, number -> true);
            }
            case SEARCH -> search(round, column, sample);
            case LISTS -> {
                column.fill(sample);
                round.page("next delayed", Listing.NEXT_DELAYED);
                round.list("all delayed", Listing.DELAYED, number -> true);
            }
            case BACKUP -> {
                column.backUp();
                column.fill(sample);
                round.time("increment", Baseline.SEND, count, column::backUp);
                round.verifyBackup();
            }
            case RESTORE -> round.timeAndClose("restore", Baseline.SEND, count, column.restoring(sample));
        }
    }

    private static void deadLetters(CellRound round, Column column, Sample sample) throws Exception {
        round.configureGroup();
        column.fill(sample);
        round.reject();
        if (column.listings().contains(Listing.DEAD_LETTERS)) {
            round.list("list", Listing.DEAD_LETTERS, number -> true);
            round.time("count by error", Baseline.CONSUME, sample.count(), () -> {
                long count = column.countByError(sample);
                CellRound.require(count == sample.count(), count + " were counted (expected: " + sample.count() + ")");
            });
            round.time("redrive", Baseline.SEND, sample.count(), () -> column.redrive(sample));
            round.verifyRedriven();
        } else {
            round.verifyStored(Listing.DEAD_LETTERS, sample);
        }
    }

    private static void search(CellRound round, Column column, Sample sample) throws Exception {
        column.fill(sample);
        round.calls("by key", Baseline.CALL, number -> {
            Deliveries found = Deliveries.ofAll(sample.part(number, number + 1));
            column.list(Listing.WITH_KEY, sample, number, found);
            found.verify();
        });
        if (column.listings().contains(Listing.WITH_TEXT)) {
            round.list("by text", Listing.WITH_TEXT, number -> number == 0);
        }
        if (column.listings().contains(Listing.NEWEST)) {
            round.page("newest", Listing.NEWEST);
        }
    }
}
