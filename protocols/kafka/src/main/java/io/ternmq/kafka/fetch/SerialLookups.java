package io.ternmq.kafka.fetch;

import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.kafka.connection.PartialResults;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;

/** Runs a request's lookups one after the other, so that it cannot flood a shard. Confined to the event loop. */
final class SerialLookups {
    private final KafkaConnection client;
    private final PartialResults results = new PartialResults();
    private final Queue<Runnable> lookups = new ArrayDeque<>();

    SerialLookups(KafkaConnection client) {
        this.client = client;
    }

    /** Adds a lookup, whose result takes the next place in the list. */
    <T> void add(List<T> list, Consumer<Consumer<T>> lookup) {
        Consumer<T> result = results.reserve(list).andThen(done -> next());
        lookups.add(() -> lookup.accept(result));
    }

    void run(Runnable whenComplete) {
        results.whenComplete(whenComplete);
        next();
    }

    private void next() {
        client.callerLoop().execute(() -> {
            if (client.isOpen() && !lookups.isEmpty()) {
                client.guard(lookups.remove());
            }
        });
    }
}
