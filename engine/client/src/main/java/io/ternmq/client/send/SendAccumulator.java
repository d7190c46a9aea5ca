package io.ternmq.client.send;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.client.wire.Request;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.SendListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * Collects sends in one open batch per partition. A batch is submitted with its first message and stays open until the
 * event loop writes it. A single message is therefore sent without delay, while under load many messages share one
 * write. Thread-safe.
 */
final class SendAccumulator {

    /** After this many added messages, all open batches are written without further delay. */
    private static final int FLUSH_COUNT = 2_048;

    private static final int FLUSH_BYTES = 512 * 1024;

    private final BatchRequests requests;
    private final EpochClock clock;
    private final Consumer<List<Runnable>> callbacks;
    private final Map<Partition, BatchSend> open = new HashMap<>();
    private final KeylessTopics keylessTopics = new KeylessTopics();
    private int unflushedCount;
    private int unflushedBytes;

    /** @param callbacks runs the tasks that a batch's listeners return */
    SendAccumulator(BatchRequests requests, EpochClock clock, Consumer<List<Runnable>> callbacks) {
        this.clock = clock;
        this.requests = requests;
        this.callbacks = callbacks;
    }

    /**
     * Adds a message to its partition's open batch.
     *
     * @param keepsTime whether the message keeps its own creation time. Otherwise, all messages of the batch get one
     */
    synchronized void add(
            ServerConnection connection,
            WireMessage message,
            boolean hasKey,
            boolean keepsTime,
            SendListener<SendReceipt> listener) {
        BatchSend batch = open.get(message.partition());
        if (batch == null
                || batch.keepsTimes() != keepsTime
                || !batch.tryAppend(connection, message, hasKey, listener)) {
            begin(
                    new BatchSend(
                            this,
                            connection,
                            keepsTime ? message : message.bornAt(clock.time()),
                            hasKey,
                            keepsTime,
                            listener),
                    message.partition());
        }
        unflushedBytes += message.bytes();
        if (++unflushedCount >= FLUSH_COUNT || unflushedBytes >= FLUSH_BYTES) {
            flush();
        }
    }

    /** Submits under the lock, so that a partition's batches reach the connection in order. */
    private void begin(BatchSend batch, Partition partition) {
        open.put(partition, batch);
        batch.connection().submit(batch);
    }

    private void flush() {
        unflushedCount = 0;
        unflushedBytes = 0;
        // Iterate over a copy: a closed connection fails its batches during flushSoon(), which modifies the map.
        for (BatchSend batch : new ArrayList<>(open.values())) {
            batch.connection().flushSoon();
        }
    }

    /** Submits a send that has a request of its own. Later messages of the partition cannot overtake it. */
    void submitAlone(ServerConnection connection, Partition partition, Request request) {
        submitAlone(connection, List.of(partition), request);
    }

    /** Like {@link #submitAlone(ServerConnection, Partition, Request)}, for a request with several partitions. */
    void submitAlone(ServerConnection connection, List<Partition> partitions, Request request) {
        connection.submit(request);
        // Submit first, then remove the open batch. In the reverse order, another thread could open a new batch ahead
        // of this request, and later messages in that batch would overtake the request.
        synchronized (this) {
            partitions.forEach(open::remove);
        }
    }

    /** Closes a batch to further messages, and makes its content visible to the calling thread. */
    synchronized void seal(Partition partition, BatchSend batch) {
        open.remove(partition, batch);
    }

    KeylessTopics keylessTopics() {
        return keylessTopics;
    }

    SendContext context() {
        return requests.context();
    }

    BatchRequests requests() {
        return requests;
    }

    void runCallbacks(List<Runnable> tasks) {
        callbacks.accept(tasks);
    }
}
