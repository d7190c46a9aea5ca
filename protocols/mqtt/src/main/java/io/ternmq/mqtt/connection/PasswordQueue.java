package io.ternmq.mqtt.connection;

import io.ternmq.protocol.access.PasswordHashing;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The logins that wait for a password hash, in the order of their arrival. They wait here rather than in the queue of
 * the login threads, where they could not be withdrawn. The connection limit bounds their
 * number. Event loop only.
 *
 * @param <C> a connection
 */
final class PasswordQueue<C> {

    private final Consumer<Supplier<Runnable>> offload;
    private final Map<C, Supplier<Runnable>> waiting = new LinkedHashMap<>();
    private int runningCount;

    /** @param offload runs work on another thread, and then the task that it returns on the event loop */
    PasswordQueue(Consumer<Supplier<Runnable>> offload) {
        this.offload = offload;
    }

    /** @param login must not throw */
    void add(C connection, Supplier<Runnable> login) {
        waiting.put(connection, login);
        startNext();
    }

    void remove(C connection) {
        waiting.remove(connection);
    }

    boolean contains(C connection) {
        return waiting.containsKey(connection);
    }

    private void startNext() {
        Iterator<Supplier<Runnable>> oldest = waiting.values().iterator();
        if (runningCount == PasswordHashing.PARALLEL_MAX || !oldest.hasNext()) {
            return;
        }
        Supplier<Runnable> login = oldest.next();
        oldest.remove();
        runningCount++;
        offload.accept(() -> {
            Runnable respond = login.get();
            return () -> {
                runningCount--;
                startNext();
                respond.run();
            };
        });
    }
}
