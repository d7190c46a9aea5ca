package io.ternmq.engine;

import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;

/** Runs each task on a virtual thread of its own. Thread-safe. */
public final class VirtualThreads implements Executor {

    /** {@link Thread#getAllStackTraces} leaves out virtual threads, and a thread dump must show the handlers. */
    private static final Set<Thread> RUNNING = ConcurrentHashMap.newKeySet();

    private final ThreadFactory factory;
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

    /** The threads get the caller's context class loader. */
    public VirtualThreads(String namePrefix) {
        // One handler's thread starts the next, and must not pass on a value such as a tenant.
        this.factory = Thread.ofVirtual()
                .name(namePrefix, 1)
                .inheritInheritableThreadLocals(false)
                .factory();
    }

    /** Returns a live view of the running threads of all instances. */
    public static Collection<Thread> running() {
        return Collections.unmodifiableSet(RUNNING);
    }

    @Override
    public void execute(Runnable task) {
        Thread thread = factory.newThread(() -> {
            RUNNING.add(Thread.currentThread());
            try {
                task.run();
            } finally {
                RUNNING.remove(Thread.currentThread());
            }
        });
        thread.setContextClassLoader(classLoader);
        thread.start();
    }
}
