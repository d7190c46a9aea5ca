package io.ternmq.spring.test;

import io.ternmq.Admin;
import io.ternmq.Message;
import io.ternmq.SendInterceptor;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.junit.TestClock;
import io.ternmq.spring.boot.ConnectionProperties;
import io.ternmq.spring.boot.QueueLocation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;

/** Opens an in-memory queue for each connection, and discards leftovers after each test. Thread-safe. */
final class TestQueues implements QueueLocation {

    /** How long the end of a test waits for running listeners, which may be blocked forever. */
    private static final Duration LISTENER_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Discarding is repeated up to this many times, because listeners that are still running may send more messages.
     */
    private static final int DISCARD_ROUNDS_MAX = 5;

    private final BeanFactory beans;
    private final CompositeTestClock clocks;
    private final Map<String, TestQueue> queues = new ConcurrentHashMap<>();
    private volatile boolean isTestRunning;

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
        TernMQBuilder builder = TernMQ.at("mem:").using(queue.clock).intercept(queue);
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
        TernMQ opened = queue.isDatabase ? DatabaseEmulation.of(memory) : memory;
        queue.memory = opened;
        return opened;
    }

    void beginTest() {
        isTestRunning = true;
    }

    void endTest(HandledMessages handled) {
        for (int round = 0; round < DISCARD_ROUNDS_MAX; round++) {
            boolean wasEmpty = true;
            for (TestQueue queue : queues.values()) {
                wasEmpty &= queue.discardPending() == 0;
            }
            if (!handled.awaitIdle(LISTENER_TIMEOUT) || wasEmpty) {
                break;
            }
        }
        isTestRunning = false;
    }

    private final class TestQueue implements SendInterceptor {

        private final TestClock clock = TestClock.standing();

        /** The delayed messages of the running test. Those sent at application startup are kept. */
        private final Queue<SendReceipt> delayed = new ConcurrentLinkedQueue<>();

        private boolean isDatabase;
        private volatile @Nullable TernMQ memory;

        @Override
        public void afterSend(Message message, @Nullable SendReceipt receipt, @Nullable Throwable failure) {
            if (isTestRunning && receipt != null && receipt.recallHandle().isPresent()) {
                delayed.add(receipt);
            }
        }

        /**
         * Cancels delayed messages, and moves every group past its backlog and retries. Returns the number of messages
         * discarded.
         */
        long discardPending() {
            TernMQ queue = memory;
            if (queue == null) {
                return 0;
            }
            long count = 0;
            for (SendReceipt receipt = delayed.poll(); receipt != null; receipt = delayed.poll()) {
                var _ = queue.recall(receipt);
                count++;
            }
            Admin admin = queue.admin();
            List<String> groups = admin.groups();
            List<String> topics = new ArrayList<>(admin.topics());
            groups.stream()
                    .map(admin::deadLetterTopic)
                    .filter(topic -> admin.topic(topic).isPresent())
                    .forEach(topics::add);
            for (String group : groups) {
                for (String topic : topics) {
                    long lag = admin.lag(group, topic).messages();
                    if (lag > 0) {
                        admin.reset(group, topic, clock.now().plusMillis(1));
                        count += lag;
                    }
                }
            }
            return count;
        }
    }
}
