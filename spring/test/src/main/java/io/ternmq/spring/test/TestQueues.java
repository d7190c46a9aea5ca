package io.ternmq.spring.test;

import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.junit.TestClock;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spring.boot.ConnectionProperties;
import io.ternmq.spring.boot.QueueLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** Opens an in-memory queue for each connection, and discards leftovers after each test. Thread-safe. */
final class TestQueues implements QueueLocation {

    /** The end of a test waits so many milliseconds for running listeners, which may be blocked forever. */
    private static final int LISTENER_POLLS_MAX = 2_000;

    /**
     * Discarding is repeated up to this many times, because listeners that are still running may send more messages.
     */
    private static final int DISCARD_ROUNDS_MAX = 5;

    private final BeanFactory beans;
    private final CompositeTestClock clocks;
    private final Map<String, TestQueue> queues = new ConcurrentHashMap<>();

    TestQueues(BeanFactory beans, CompositeTestClock clocks) {
        this.beans = beans;
        this.clocks = clocks;
    }

    @Override
    public Located find(String connection, ConnectionProperties properties) {
        // An outbox, which is the default, joins transactions as a queue in the database does.
        String address = properties.transactions() == null
                        || properties.transactions() == ConnectionProperties.Transactions.OUTBOX
                ? "jdbc:"
                : Objects.requireNonNullElse(properties.address(), "").strip();
        TestQueue queue = new TestQueue();
        queues.put(connection, queue);
        clocks.add(queue.clock);
        TernMQBuilder builder = TernMQ.at("mem:").using(queue.clock);
        queue.isDatabase = address.startsWith("jdbc:");
        return new Located(builder, address.equals("jdbc:") ? Optional.of(dataSource(properties)) : Optional.empty());
    }

    /**
     * Returns the DataSource, or a placeholder in a test slice without a database.
     */
    private Object dataSource(ConnectionProperties properties) {
        String name = properties.dataSource();
        Object found = name != null && beans.containsBean(name)
                ? beans.getBean(name)
                : beans.getBeanProvider(DataSource.class).getIfUnique();
        return found != null ? found : TransactionOutcome.NO_DATABASE;
    }

    @Override
    public TernMQ opened(String connection, TernMQ memory) {
        TestQueue queue = Objects.requireNonNull(queues.get(connection));
        TernMQ opened = queue.isDatabase ? DatabaseEmulation.withOutbox(memory) : memory;
        queue.memory = opened;
        return queue.isDatabase ? DatabaseEmulation.observingHandleOnce(opened) : opened;
    }

    /** Returns the action that ends the test. */
    Runnable beginTest() {
        Map<TestQueue, Leftovers> known = new HashMap<>();
        queues.values().forEach(queue -> {
            TernMQ memory = queue.memory;
            if (memory != null) {
                known.put(queue, Leftovers.fromNowOn(memory, queue.clock));
            }
        });
        return () -> endTest(known);
    }

    private void endTest(Map<TestQueue, Leftovers> known) {
        List<Leftovers> all = new ArrayList<>();
        queues.values().forEach(queue -> {
            TernMQ memory = queue.memory;
            if (memory != null) { // it may have been opened during the test
                all.add(known.getOrDefault(queue, Leftovers.all(memory, queue.clock)));
            }
        });
        for (int round = 0; round < DISCARD_ROUNDS_MAX; round++) {
            boolean wasBusy = flushListeners(all);
            long count = all.stream().mapToLong(Leftovers::discard).sum();
            if (!awaitListeners(all) || (count == 0 && !wasBusy)) {
                break;
            }
        }
    }

    /** Returns whether a listener has unfinished messages. */
    private static boolean flushListeners(List<Leftovers> all) {
        return all.stream().map(each -> EngineMQ.flushConsumers(each.queue())).reduce(false, Boolean::logicalOr);
    }

    private static boolean awaitListeners(List<Leftovers> all) {
        for (int polls = 0; flushListeners(all); polls++) {
            if (polls == LISTENER_POLLS_MAX) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1)); // consumers do not report when they are idle
        }
        return true;
    }

    private static final class TestQueue {
        private final TestClock clock = TestClock.standing();
        private boolean isDatabase;
        private volatile @Nullable TernMQ memory;
    }
}
