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
 * The registry of an application's listeners. They start last and stop first, so their dependencies are available
 * while they run. If no server is reachable, the application still starts, and its listeners start once one is.
 * <pre>{@code
 * registry.listener("billing").pause();
 * registry.register("audit", "auditing", consumer -> consumer.on("orders", order -> write(order)));
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class TernListenerRegistry implements SmartLifecycle, DisposableBean {

    /** The lifecycle phase. Listeners start after web servers and after all lifecycle beans with the default phase. */
    private static final int PHASE = Integer.MAX_VALUE - 100;

    private static final Logger LOG = LoggerFactory.getLogger(TernListenerRegistry.class);

    private final BeanFactory beans;
    private final ListenerDefaults defaults;
    private final ListenerStartRetries startRetries = new ListenerStartRetries();
    private final Map<String, TernListenerContainer> containers = new LinkedHashMap<>();
    private volatile boolean running;
    private @Nullable CountDownLatch stopped;

    /**
     * Creates an empty registry.
     *
     * @param beans supplies the queues
     * @param defaults the defaults for all listeners
     */
    public TernListenerRegistry(BeanFactory beans, ListenerDefaults defaults) {
        this.beans = beans;
        this.defaults = defaults;
    }

    ListenerDefaults defaults() {
        return defaults;
    }

    /**
     * Registers a listener on the primary queue programmatically. The listener starts with the application, or
     * immediately if the application is already running.
     *
     * @param id a unique listener id
     * @param group the consumer group, not used by any other listener
     * @param consumer configures the topics, handlers and options
     * @return the listener
     */
    public TernListenerContainer register(String id, String group, Consumer<ConsumerBuilder> consumer) {
        return register("", id, group, consumer);
    }

    /**
     * Registers a listener programmatically.
     *
     * @param connection the name or qualifier of a {@link TernMQ} bean
     * @param id a unique listener id
     * @param group the consumer group, not used by any other listener of this queue
     * @param consumer configures the topics, handlers and options
     * @return the listener
     */
    public TernListenerContainer register(
            String connection, String id, String group, Consumer<ConsumerBuilder> consumer) {
        ListenerDefinition definition = new ListenerDefinition(
                id, connection, group, Set.of(), "what was registered as '" + id + "'", false, true);
        return register(definition, () -> {
            ConsumerBuilder builder = defaults.applyTo(queue(connection).consumer(group));
            consumer.accept(builder);
            return builder.start();
        });
    }

    /** @param starter creates the subscription each time the listener is started */
    TernListenerContainer register(ListenerDefinition definition, Supplier<Subscription> starter) {
        TernListenerContainer container = new TernListenerContainer(
                definition, starter, () -> queue(definition.connection()).admin());
        synchronized (containers) {
            containers.values().forEach(known -> known.definition().requireCompatible(definition));
            containers.put(definition.id(), container);
        }
        if (running && definition.autoStartup()) {
            start(container);
        }
        return container;
    }

    boolean consumes(String connection, String group, String topic) {
        return listeners().stream()
                .map(TernListenerContainer::definition)
                .anyMatch(definition -> definition.connection().equals(connection)
                        && definition.group().equals(group)
                        && definition.topics().contains(topic));
    }

    /**
     * Stops and removes a listener.
     *
     * @param id the listener id
     * @return false if there was no such listener
     */
    public boolean remove(String id) {
        TernListenerContainer removed;
        synchronized (containers) {
            removed = containers.remove(id);
        }
        if (removed == null) {
            return false;
        }
        removed.stop();
        return true;
    }

    /**
     * Returns the queue of a connection.
     *
     * @throws IllegalArgumentException if there is no such connection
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
     * Returns a listener.
     *
     * @param id the listener id
     * @return its container
     * @throws IllegalArgumentException if there is no such listener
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
     * Returns the queue that a listener consumes from.
     *
     * @param listener a listener of this registry
     * @return the queue of its connection
     */
    public TernMQ queue(TernListenerContainer listener) {
        return queue(listener.definition().connection());
    }

    /** Returns all listeners in registration order. */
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
                .filter(container -> container.definition().autoStartup())
                .forEach(this::start);
    }

    /**
     * Starts a non-daemon thread. TernMQ's threads are daemons, so an application that only listens would otherwise
     * exit.
     */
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
            Thread.currentThread().interrupt(); // the process is shutting down
        }
    }

    private void start(TernListenerContainer container) {
        try {
            container.start();
        } catch (UnavailableException e) {
            LOG.warn("The {} will start once its queue is reachable: {}", container, e.getMessage());
            startRetries.add(container);
        }
    }

    @Override
    public void stop() {
        stopAll().join();
    }

    @Override
    public void stop(Runnable callback) {
        CompletableFuture<Void> _ = stopAll().whenComplete((nothing, failure) -> callback.run());
    }

    /** Stops all listeners concurrently, because each may wait for running calls. */
    private CompletableFuture<Void> stopAll() {
        running = false;
        if (stopped != null) {
            stopped.countDown();
        }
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
            LOG.warn("Failed to stop the {}", container, failure);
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
        if (stopped != null) { // stop() is not called if the application failed to start
            stopped.countDown();
        }
        startRetries.close();
    }
}
