package io.ternmq.broker.receive;

import io.ternmq.broker.core.Readers;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.log.ReadScratch;
import io.ternmq.log.TimeSearch;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;

/** Runs searches by the producer's timestamp in short steps on the reader threads. Thread-safe. */
public final class TimestampSearches {
    private final Readers readers;

    /** A message that a search has found. */
    public record Match(long offset, long timestampMs) {}

    TimestampSearches(Readers readers) {
        this.readers = readers;
    }

    void run(Client client, TimeSearch search, Callback<Match> callback) {
        if (!client.isOpen()) {
            callback.onRejected(new RejectedException(ErrorCode.STOPPED, "the client has disconnected"));
        } else if (!readers.submit(
                client.replies(),
                scratch -> step(client, search, callback, scratch),
                () -> callback.onUnknown("the log could not be read"))) {
            callback.onRejected(RejectedException.busy());
        }
    }

    private Completion step(Client client, TimeSearch search, Callback<Match> callback, ReadScratch scratch) {
        return search.step(scratch)
                ? () -> callback.onSuccess(new Match(search.offset(), search.timestampMs()))
                : () -> run(client, search, callback);
    }
}
