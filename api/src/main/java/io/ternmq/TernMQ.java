package io.ternmq;

import io.ternmq.spi.TransactionSource;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * An open TernMQ instance and the entry point of the API. It is also a {@link Producer} with default settings.
 * <pre>{@code
 * try (TernMQ mq = TernMQ.open("tern://localhost:9876")) {
 *     mq.send(Message.to("orders").key("42").body("paid"));
 * }
 * }</pre>
 *
 * <p>One instance per process is enough. Closing it closes its consumers and waits for in-flight sends.
 */
public interface TernMQ extends Producer, AutoCloseable {

    /**
     * Opens an instance with default settings.
     *
     * @param address {@code file:DIRECTORY} for embedded storage, {@code mem:} for embedded in-memory storage,
     *     {@code tern://HOST:PORT[,HOST:PORT…]} for a server, or a JDBC URL for a database
     * @return the open instance
     * @throws IllegalArgumentException if no engine on the class path supports the address
     * @throws IllegalStateException if the JVM was started without an option that the engine needs
     * @throws TernMQException if it cannot be opened
     */
    static TernMQ open(String address) {
        return at(address).open();
    }

    /**
     * Returns a builder for an instance with custom settings.
     *
     * @param address as for {@link #open}
     * @return the builder
     */
    static TernMQBuilder at(String address) {
        return new TernMQBuilder(address);
    }

    /**
     * Returns a builder for a producer with custom settings.
     *
     * @return the builder
     */
    ProducerBuilder producer();

    /**
     * Returns a view of this instance whose own sends and cancellations follow the calling thread's transaction, as do
     * those of its {@linkplain #producer producers}. {@link #joining} and {@link #prepare} still have transactions of
     * their own, and a {@link #request} is sent at once. Closing the view closes this instance.
     *
     * @param source finds the transaction; replaces any that this instance follows
     * @return the view
     */
    @Override
    default TernMQ following(TransactionSource source) {
        throw new UnsupportedException(
                "following transactions on a " + getClass().getName() + " (expected: the result of TernMQ.open)");
    }

    /**
     * Returns a producer that sends within the transaction of the caller's resource, such as a database connection.
     * Its messages are stored if and only if that transaction commits.
     *
     * @param resource a {@code java.sql.Connection}, a MyBatis {@code SqlSession}, or the {@code DataSource} of a Spring
     *     transaction
     * @return a producer for this transaction; its sends throw {@link UnsupportedException} if the engine cannot join
     *     the resource
     */
    Producer joining(Object resource);

    /**
     * Returns whether {@link #joining} can use the resource's open transaction, because the queue or its outbox is in
     * that database. Call it on the transaction's thread.
     *
     * @param resource as for {@link #joining}
     * @return false also if the resource has no open transaction
     * @throws TernMQException if the database fails, or an outbox that opens on demand cannot be opened
     */
    default boolean canJoin(Object resource) {
        return false;
    }

    /**
     * Returns a producer that stores each message in the {@linkplain TernMQBuilder#outbox outbox}, in a transaction of
     * its own. Its sends block, and succeed while the server is down.
     *
     * @return empty if this instance has no outbox
     */
    default Optional<Producer> outboxProducer() {
        return Optional.empty();
    }

    /**
     * Makes a handler idempotent. Call this method at the start of the transaction that processes the message, and
     * process the message only if it returns true. A concurrent attempt, in any process, waits for the first
     * transaction to end. If processing fails, the transaction must roll back, or the retry is skipped. A Spring
     * transaction does so for every exception. Without a transaction manager, use {@link #handleOnce}.
     *
     * @param message a message delivered to a consumer or receiver of a group
     * @param resource the resource whose transaction applies the effect, as for {@link #joining}
     * @return true the first time; false if a transaction for this message has already committed
     * @throws UnsupportedException if the engine cannot join the resource
     * @throws InvalidRequestException for the connection of a MyBatis session, in place of the session itself
     */
    default boolean once(ReceivedMessage message, Object resource) {
        throw new UnsupportedException("once with a " + resource.getClass().getName()
                + " (expected: a queue in the same database, opened by its JDBC URL)");
    }

    /**
     * Processes a message exactly once, in a transaction that this method begins and ends. The transaction commits if
     * the work returns, and rolls back if it throws.
     * <pre>{@code
     * mq.handleOnce(message, dataSource::getConnection, connection -> book(message, connection));
     * }</pre>
     *
     * @param message a message delivered to a consumer or receiver of a group
     * @param connections opens a connection to the queue's database, which this method closes
     * @param work skipped if a transaction for this message has already committed
     * @return true if the work was done and committed; false if it was skipped
     * @throws UnsupportedException if the queue is not in a database, and has no outbox
     * @throws Exception from the work or the database. Do not acknowledge the message then
     */
    default boolean handleOnce(ReceivedMessage message, Callable<Connection> connections, TransactionalWork work)
            throws Exception {
        try (Connection connection = connections.call()) {
            return new OnceTransaction(connection).run(() -> once(message, connection), work);
        }
    }

    /**
     * Sends a transactional (half) message, which consumers do not see until it is committed.
     * <pre>{@code
     * try (Transaction order = mq.prepare(Message.to("orders").key("42").body(bytes))) {
     *     database.save(…);
     *     order.commit();
     * } // without the commit it is rolled back
     * }</pre>
     *
     * <p>A transaction left pending by a crash is resolved by the checker given to {@link TernMQBuilder#transactions}.
     *
     * @param message the message; must not be delayed
     * @return the transaction to commit or roll back
     * @throws IllegalStateException if no checker is configured
     */
    Transaction prepare(Message message);

    /**
     * Sends a request and waits for the response of a consumer registered with {@link ConsumerBuilder#answer}.
     *
     * @param message the request
     * @param timeout how long to wait for the response
     * @return the response
     * @throws RequestFailedException if the handler throws
     * @throws OutcomeUnknownException on timeout; a request that no handler has started by then is dropped
     */
    ReceivedMessage request(Message message, Duration timeout);

    /**
     * Like {@link #request}, but asynchronous.
     *
     * @param message the request
     * @param timeout how long to wait for the response
     * @return a future of the response
     */
    CompletableFuture<ReceivedMessage> requestAsync(Message message, Duration timeout);

    /**
     * Cancels a delayed message.
     *
     * @param receipt the receipt of a delayed message
     * @return whether the message was cancelled or already delivered
     * @throws IllegalArgumentException if the message was not delayed
     */
    @Override
    RecallResult recall(SendReceipt receipt);

    /**
     * Returns a builder for a consumer that pushes messages to handlers.
     * <pre>{@code mq.consumer("billing").on("orders", order -> charge(order)).start();}</pre>
     *
     * @param group the consumer group, whose members share the messages
     * @return the builder
     */
    ConsumerBuilder consumer(String group);

    /**
     * Returns a builder for a receiver, which polls messages and acknowledges them explicitly.
     *
     * @param group the consumer group
     * @param topic the topic
     * @return the builder
     */
    ReceiverBuilder receiver(String group, String topic);

    /**
     * Returns a builder for a reader, which reads a whole topic from offsets that the caller controls.
     *
     * @param topic the topic
     * @return the builder
     */
    ReaderBuilder reader(String topic);

    /**
     * Returns the administration API.
     *
     * @return the operations on topics and groups
     */
    Admin admin();

    /**
     * Closes all consumers, receivers and readers, waits for in-flight sends, and releases all resources. Idempotent.
     * Called from a handler, it returns at once, and the queue closes when the running handlers have finished.
     */
    @Override
    void close();
}
