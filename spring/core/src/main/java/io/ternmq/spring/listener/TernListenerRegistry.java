package io.ternmq.spring.listener;

import io.ternmq.ConsumerBuilder;
import io.ternmq.Subscription;
import io.ternmq.TernMQ;
import io.ternmq.UnavailableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.context.SmartLifecycle;

/**
 * All listeners of an application. They begin after everything else has started, and are the first to stop: a listener that runs finds all it needs. While no
 * server can be reached, the application starts all the same, and its listeners begin when there is one.
 *
 * <pre>{@code
 * registry.listener("billing").pause();
 * registry.register("audit", "auditing", consumer -> consumer.on("orders", order -> write(order)));
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class TernListenerRegistry implements SmartLifecycle, DisposableBean {

    /** Behind everything that has no phase of its own, and behind web servers. */
    private static final int PHASE = Integer.MAX_VALUE - 100;

    private static final Logger LOG = LoggerFactory.getLogger(TernListenerRegistry.class);

    private final BeanFactory beans;
    private final ListenerDefaults defaults;
    private final LateStarts lateStarts = new LateStarts();
    private final Map<String, TernListenerContainer> containers = new LinkedHashMap<>();
    private volatile boolean running;
    private @Nullable CountDownLatch stopped;

    /**
     * Has no listener yet.
     *
     * @param beans    has the queues
     * @param defaults for listeners that say nothing else
     */
    public TernListenerRegistry(BeanFactory beans, ListenerDefaults defaults) {
        this.beans = beans;
        this.defaults = defaults;
    }

    ListenerDefaults defaults() {
        return defaults;
    }

    /**
     * Adds a listener by program, to the primary queue. It begins with the application, or at once when that runs.
     *
     * @param id       names the listener
     * @param group    the consumer group; no other listener has it
     * @param consumer says what is consumed, and how
     * @return the listener
     */
    public TernListenerContainer register(String id, String group, Consumer<ConsumerBuilder> consumer) {
        return register("", id, group, consumer);
    }

    /**
     * Adds a listener by program.
     *
     * @param connection the name or qualifier of a bean of type {@link TernMQ}
     * @param id         names the listener
     * @param group      the consumer group; no other listener of this queue has it
     * @param consumer   says what is consumed, and how
     * @return the listener
     */
    public TernListenerContainer register(
            String connection, String id, String group, Consumer<ConsumerBuilder> consumer) {
        ListenerTerms terms =
                new ListenerTerms(id, connection, group, Set.of(), "what was registered as '" + id + "'", false, true);
        return register(terms, () -> {
            ConsumerBuilder builder = defaults.applyTo(queue(connection).consumer(group));
            consumer.accept(builder);
            return builder.start();
        });
    }

    /** @param starts begins to consume; called each time the listener is started */
    TernListenerContainer register(ListenerTerms terms, Supplier<Subscription> starts) {
        TernListenerContainer container = new TernListenerContainer(
                terms, starts, () -> queue(terms.connection()).admin());
        synchronized (containers) {
            containers.values().forEach(known -> known.terms().requireFits(terms));
            containers.put(terms.id(), container);
        }
        if (running && terms.autoStartup()) {
            start(container);
        }
        return container;
    }

    boolean consumes(String connection, String group, String topic) {
        return listeners().stream()
                .map(TernListenerContainer::terms)
                .anyMatch(terms -> terms.connection().equals(connection)
                        && terms.group().equals(group)
                        && terms.topics().contains(topic));
    }

    /**
     * Stops a listener and forgets it.
     *
     * @param id which
     * @return false when there was none
     */
    public boolean remove(String id) {
        TernListenerContainer removed;
        synchronized (containers) {
            removed = containers.remove(id);
        }
        if (removed == null) {
            return false;
        }
        lateStarts.forget(removed);
        removed.stop();
        return true;
    }

    /**
     * Finds the queue of a connection.
     *
     * @throws IllegalArgumentException when there is none of this name
     */
    TernMQ queue(String connection) {
        if (connection.isEmpty()) {
            return beans.getBean(TernMQ.class);
        }
        try {
            return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TernMQ.class, connection);
        } catch (NoSuchBeanDefinitionException e) {
            throw new IllegalArgumentException(
                    "connection: '" + connection + "' (expected: a queue, as ternmq.connections." + connection
                            + ".address makes one, or the name or qualifier of a bean of type TernMQ)",
                    e);
        }
    }

    /**
     * Finds a listener.
     *
     * @param id which
     * @return to start, stop or pause it
     * @throws IllegalArgumentException when there is none
     */
    public TernListenerContainer listener(String id) {
        synchronized (containers) {
            TernListenerContainer known = containers.get(id);
            if (known == null) {
                throw new IllegalArgumentException(
                        "listener: '" + id + "' (expected: one of " + new TreeSet<>(containers.keySet()) + ")");
            }
            return known;
        }
    }

    /**
     * Says which queue a listener consumes from.
     *
     * @param listener one of these
     * @return the queue of its connection
     */
    public TernMQ queue(TernListenerContainer listener) {
        return queue(listener.terms().connection());
    }

    /**
     * All listeners.
     *
     * @return in the order in which they were registered
     */
    public List<TernListenerContainer> listeners() {
        synchronized (containers) {
            return List.copyOf(containers.values());
        }
    }

    @Override
    public void start() {
        running = true;
        keepAlive();
        listeners().stream()
                .filter(container -> container.terms().autoStartup())
                .forEach(this::start);
    }

    /** Threads of queues do not keep a process alive, and an application that only listens has no others. */
    private void keepAlive() {
        if (!listeners().isEmpty()) {
            CountDownLatch end = new CountDownLatch(1);
            stopped = end;
            new Thread(() -> awaitQuietly(end), "ternmq-listeners").start();
        }
    }

    private static void awaitQuietly(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // somebody wants the process to end
        }
    }

    private void start(TernListenerContainer container) {
        try {
            container.start();
        } catch (UnavailableException e) {
            LOG.warn("The {} begins when its queue can be reached: {}", container, e.getMessage());
            lateStarts.add(container);
        }
    }

    @Override
    public void stop() {
        stopAll().join();
    }

    @Override
    public void stop(Runnable callback) {
        CompletableFuture<Void> unused = stopAll().whenComplete((nothing, failure) -> callback.run());
    }

    /** All at the same time: each may have to wait for calls that run. */
    private CompletableFuture<Void> stopAll() {
        running = false;
        if (stopped != null) {
            stopped.countDown();
        }
        lateStarts.forgetAll();
        ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "ternmq-listeners-stop"));
        List<CompletableFuture<Void>> stopping = new ArrayList<>();
        for (TernListenerContainer container : listeners()) {
            stopping.add(stopped(container, threads));
        }
        threads.shutdown();
        return CompletableFuture.allOf(stopping.toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<Void> stopped(TernListenerContainer container, Executor threads) {
        return CompletableFuture.runAsync(container::stop, threads).exceptionally(failure -> {
            LOG.warn("The {} did not stop as it should", container, failure);
            return null;
        });
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    @Override
    public void destroy() {
        if (stopped != null) { // an application that failed to start was never stopped
            stopped.countDown();
        }
        lateStarts.close();
    }
}
