package io.ternmq.mqtt.session;

import io.ternmq.protocol.request.Callback;
import java.util.ArrayList;
import java.util.List;

/**
 * Counts the messages of parked sessions that have ended. Their references must be looked up on disk, for which this
 * takes one reader thread at most. Event loop only.
 */
final class ParkedDiscards {
    /** Limits the heap size of the sessions that wait for a lookup. Of further ones, only the queue is counted. */
    private static final long WAITING_BYTES_MAX = 4 * 1024 * 1024;

    private final SessionContext context;
    private List<Ended> waiting = new ArrayList<>();
    private long waitingBytes;
    private boolean isBusy;

    private record Ended(String clientId, ParkedSession session, long queuedCount, DroppedMessages.Cause cause) {}

    ParkedDiscards(SessionContext context) {
        this.context = context;
    }

    /** Call once the session's end is stored. */
    void add(String clientId, ParkedSession session, DroppedMessages.Cause cause) {
        long queuedCount = (long) session.entries().size() - session.flight().size();
        long bytes = SessionParking.heapBytes(clientId, session.filters());
        if (waitingBytes + bytes > WAITING_BYTES_MAX) {
            context.dropped().report(clientId, queuedCount, cause);
            return;
        }
        waiting.add(new Ended(clientId, session.withoutQueue(), queuedCount, cause));
        waitingBytes += bytes;
        if (!isBusy) {
            isBusy = true;
            context.pubSub().later(0, this::lookUp);
        }
    }

    boolean isBusy() {
        return isBusy;
    }

    private void lookUp() {
        List<Ended> batch = waiting;
        waiting = new ArrayList<>();
        waitingBytes = 0;
        isBusy = !batch.isEmpty();
        if (isBusy) {
            List<ParkedSession> sessions = batch.stream().map(Ended::session).toList();
            context.pubSub()
                    .state()
                    .offload(
                            reads -> ParkedLookup.count(reads, context.limits(), sessions),
                            Callback.of(
                                    counts -> report(batch, counts), failure -> report(batch, new int[batch.size()])));
        }
    }

    private void report(List<Ended> batch, int[] referenceCounts) {
        for (int i = 0; i < batch.size(); i++) {
            Ended ended = batch.get(i);
            context.dropped().report(ended.clientId, ended.queuedCount + referenceCounts[i], ended.cause);
        }
        lookUp();
    }
}
