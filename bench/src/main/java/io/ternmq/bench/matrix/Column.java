package io.ternmq.bench.matrix;

import java.util.Set;

/**
 * An interface of a queue, as the few verbs that the rows need. A sample's row says how to send and consume it. A column
 * implements only the verbs of its {@link #rows}.
 */
interface Column {
    /** The length of a list that shows only the first messages. */
    int PAGE = 20;

    /** A word in the error of every failed attempt. */
    String ERROR = "meant";

    /** What a list shows. */
    enum Listing {
        /** Every message, read by offset. */
        REPLAY,
        EXPORT,
        /** The newest {@link #PAGE} messages. */
        NEWEST,
        WITH_KEY,
        WITH_TEXT,
        /** The {@link #PAGE} delayed messages that are due first. */
        NEXT_DELAYED,
        DELAYED,
        DEAD_LETTERS
    }

    Set<Row> rows();

    /** Returns the lists that it offers, beside the replay and the export of those rows. */
    default Set<Listing> listings() {
        return Set.of();
    }

    /** Returns the shortest delay that it offers. */
    default long delayMs() {
        return 20;
    }

    /** Creates the topic, and whatever else must exist before the first send. This is not timed. */
    void create(Sample sample) throws Exception;

    /** Sends as fast as the interface allows, and returns when all messages are acknowledged. */
    void send(Sample sample) throws Exception;

    /** Stores messages for a step that measures something else. */
    default void fill(Sample sample) throws Exception {
        send(sample);
    }

    /** Sends one message, and waits for its acknowledgement. */
    default void call(Sample sample, int number) throws Exception {
        send(sample.part(number, number + 1));
    }

    /** Consumes as the sample's group until the deliveries are over. The caller closes the result, which is not timed. */
    AutoCloseable consume(Sample sample, Deliveries deliveries) throws Exception;

    /** @param number the message whose key or text is searched for */
    default void list(Listing listing, Sample sample, int number, Deliveries deliveries) throws Exception {
        throw new UnsupportedOperationException(listing.name());
    }

    /** Returns the number of dead letters of the most frequent error. It is offered together with {@link #redrive}. */
    default long countByError(Sample sample) throws Exception {
        throw new UnsupportedOperationException("count by error");
    }

    /** Retries the dead letters that have {@link #ERROR}, which all do. It is offered together with {@link Listing#DEAD_LETTERS}. */
    default void redrive(Sample sample) throws Exception {
        throw new UnsupportedOperationException("redrive");
    }

    /** Backs up to the queue's destination, and waits for the end. */
    default void backUp() throws Exception {
        throw new UnsupportedOperationException("backup");
    }

    /** Returns the work of restoring a backup that holds only this sample. Closing its result checks the restored data. */
    default CellRound.Timed restoring(Sample sample) throws Exception {
        throw new UnsupportedOperationException("restore");
    }
}
