package io.ternmq.runtime;

import io.ternmq.Admin;
import io.ternmq.ConsumerBuilder;
import io.ternmq.Credentials;
import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.ProducerBuilder;
import io.ternmq.ReaderBuilder;
import io.ternmq.RecallResult;
import io.ternmq.ReceivedMessage;
import io.ternmq.ReceiverBuilder;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.engine.Engine;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.runtime.admin.TranslatedAdmin;
import io.ternmq.runtime.consume.ConsumerRegistry;
import io.ternmq.runtime.consume.EngineConsumerBuilder;
import io.ternmq.runtime.consume.EngineReceiverBuilder;
import io.ternmq.runtime.message.ContextPropagation;
import io.ternmq.runtime.message.Converters;
import io.ternmq.runtime.message.EngineReceivedMessage;
import io.ternmq.runtime.message.MessageIds;
import io.ternmq.runtime.name.EscapingEngine;
import io.ternmq.runtime.name.Spelling;
import io.ternmq.runtime.read.EngineReaderBuilder;
import io.ternmq.runtime.read.OpenReceivers;
import io.ternmq.runtime.send.EngineProducer;
import io.ternmq.runtime.send.EngineProducerBuilder;
import io.ternmq.runtime.send.MessagePreparer;
import io.ternmq.runtime.send.OpenTransactions;
import io.ternmq.runtime.send.SendGate;
import io.ternmq.runtime.send.SendPlan;
import io.ternmq.spi.OpenOptions;
import io.ternmq.spi.TransactionSource;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements the API on top of an engine. Thread-safe. */
public final class EngineMQ implements TernMQ {

    private static final Logger LOG = LoggerFactory.getLogger(EngineMQ.class);

    private final Engine stored;
    private final Engine engine;
    private final SendGate sendGate;
    private final @Nullable TransactionOutbox outbox;
    private final OpenOptions options;
    private final Converters converters;
    private final MessagePreparer messagePreparer;
    private final SendPlan plan;
    private final EngineProducer direct;
    private final @Nullable TransactionSource transactions;
    private final Producer producer;
    private final ConsumerRegistry consumers;
    private final OpenReceivers openReceivers;
    private final List<Runnable> closers;
    private final AtomicBoolean closed;

    /** Closes the queue in place of a handler that has called {@link #close}. */
    private volatile @Nullable Thread closer;

    private EngineMQ(Engine stored, OpenOptions options, @Nullable TransactionOutbox outbox) {
        this.outbox = outbox;
        ContextPropagation contextPropagation = new ContextPropagation();
        this.stored = stored;
        this.engine = new EscapingEngine(stored);
        this.sendGate = new SendGate(engine);
        this.options = options;
        this.converters = new Converters(options.converters());
        this.messagePreparer = new MessagePreparer(
                contextPropagation, converters, new MessageIds(engine.clock()), engine.queueClock());
        this.plan = SendPlan.of(options.sendInterceptors());
        this.direct = newProducer(plan);
        this.transactions = null;
        this.producer = direct;
        this.consumers = new ConsumerRegistry(engine, contextPropagation, converters);
        this.openReceivers = new OpenReceivers();
        this.closers = new CopyOnWriteArrayList<>();
        this.closed = new AtomicBoolean();
    }

    /** Creates a view that shares everything but the transactions that it follows. */
    private EngineMQ(EngineMQ shared, TransactionSource transactions) {
        this.outbox = shared.outbox;
        this.stored = shared.stored;
        this.engine = shared.engine;
        this.sendGate = shared.sendGate;
        this.options = shared.options;
        this.converters = shared.converters;
        this.messagePreparer = shared.messagePreparer;
        this.plan = shared.plan;
        this.direct = shared.direct;
        this.transactions = transactions;
        this.producer = direct.following(transactions);
        this.consumers = shared.consumers;
        this.openReceivers = shared.openReceivers;
        this.closers = shared.closers;
        this.closed = shared.closed;
    }

    private EngineProducer newProducer(SendPlan chosen) {
        return new EngineProducer(
                sendGate,
                chosen,
                messagePreparer,
                outbox,
                options.transactions().isPresent());
    }

    /** Wraps an engine. Closing the result closes the engine. */
    public static TernMQ of(Engine engine, OpenOptions options) {
        return new EngineMQ(engine, options, null);
    }

    /**
     * Returns the replacement of an instance that is not used yet.
     *
     * @param outbox gets a view of the instance without interceptors, to relay to. It must not close that view. It
     *     also gets the name in the instance's credentials, which is empty without any
     */
    public static TernMQ withOutbox(TernMQ queue, BiFunction<TernMQ, String, TransactionOutbox> outbox) {
        EngineMQ opened = unwrap(queue);
        String user = opened.options.credentials().map(Credentials::accessKey).orElse("");
        return new EngineMQ(opened.stored, opened.options, outbox.apply(of(opened.stored, OpenOptions.NONE), user));
    }

    /**
     * Returns the underlying engine, for tools that need more than the API. The engine uses the escaped form of topic
     * and group names.
     *
     * @throws IllegalArgumentException if the instance was not opened by {@link TernMQ#open} or its builder
     */
    public static Engine engineOf(TernMQ queue) {
        return unwrap(queue).stored;
    }

    /** Registers a resource that uses the engine. Closing the instance closes that resource first. */
    public static void closeWith(TernMQ queue, Runnable closer) {
        unwrap(queue).closers.add(closer);
    }

    /**
     * Starts the batches of the instance's consumers that wait to be filled, for the end of a test.
     *
     * @return whether any of its consumers has an unfinished message
     */
    public static boolean flushConsumers(TernMQ queue) {
        return unwrap(queue).consumers.flush();
    }

    private static EngineMQ unwrap(TernMQ queue) {
        if (queue instanceof EngineMQ opened) {
            return opened;
        }
        throw new IllegalArgumentException(
                "queue: a " + queue.getClass().getName() + " (expected: the result of TernMQ.open, without a wrapper)");
    }

    /**
     * Returns whether a transaction is still open in this process. A check of an open transaction should report it as
     * open, and should not count as a check attempt.
     */
    public static boolean isOpen(StoredMessage prepared) {
        return OpenTransactions.contains(prepared.id());
    }

    /**
     * Runs the application's checker for a pending half message, unless the message's transaction is still open in
     * this process.
     *
     * @return the checker's decision; {@link Decision#UNKNOWN} if the transaction is open, or the checker throws or
     *     returns null, so that the check is repeated
     */
    public static Decision check(StoredMessage prepared, OpenOptions options) {
        if (isOpen(prepared)) {
            return Decision.UNKNOWN;
        }
        TransactionChecker checker = options.transactions().orElseThrow().checker();
        try {
            Decision decision = checker.check(new EngineReceivedMessage(
                    Spelling.UNESCAPED.shown(prepared), new Converters(options.converters())));
            return Objects.requireNonNull(decision, "decision: null (expected: COMMIT, ROLLBACK or UNKNOWN)");
        } catch (Exception e) {
            LOG.warn("Transaction check failed for message {}, will be retried", Spelling.UNESCAPED.shown(prepared), e);
            return Decision.UNKNOWN;
        }
    }

    @Override
    public SendReceipt send(Message message) {
        return producer.send(message);
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        return producer.sendAsync(message);
    }

    @Override
    public void sendOneWay(Message message) {
        producer.sendOneWay(message);
    }

    @Override
    public List<SendReceipt> send(List<Message> messages) {
        return producer.send(messages);
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        return producer.sendAsync(messages);
    }

    @Override
    public ReservedSend reserve(Message message) {
        return producer.reserve(message);
    }

    @Override
    public ProducerBuilder producer() {
        return new EngineProducerBuilder(plan, chosen -> {
            engine.onProducerOpened(chosen.timeout());
            EngineProducer opened = newProducer(chosen);
            return transactions == null ? opened : opened.following(transactions);
        });
    }

    @Override
    public TernMQ following(TransactionSource source) {
        return new EngineMQ(this, Objects.requireNonNull(source, "source"));
    }

    @Override
    public Producer joining(Object resource) {
        return direct.joining(resource);
    }

    @Override
    public boolean canJoin(Object resource) {
        return outbox == null ? engine.canJoin(resource) : outbox.canJoin(resource);
    }

    @Override
    public Optional<Producer> outboxProducer() {
        return outbox != null && outbox.isSupported()
                ? Optional.of(joining(TransactionOutbox.OWN_TRANSACTION))
                : Optional.empty();
    }

    @Override
    public boolean once(ReceivedMessage message, Object resource) {
        if (!(message instanceof EngineReceivedMessage received)) {
            throw new IllegalArgumentException("message: " + message + " (expected: a message received from TernMQ)");
        }
        if (outbox == null) {
            return engine.once(received.stored(), resource);
        }
        if (received.group().isEmpty()) {
            throw new InvalidRequestException(
                    "once: a message that was read without a group (expected: one of a consumer or receiver)");
        }
        return outbox.once(received.group(), received.stored(), resource);
    }

    @Override
    public Transaction prepare(Message message) {
        return direct.prepare(message);
    }

    @Override
    public ReceivedMessage request(Message message, Duration timeout) {
        if (message.isDelayed()) {
            throw delayedRequest();
        }
        return new EngineReceivedMessage(direct.request(message, timeout), converters);
    }

    @Override
    public CompletableFuture<ReceivedMessage> requestAsync(Message message, Duration timeout) {
        return message.isDelayed()
                ? CompletableFuture.failedFuture(delayedRequest())
                : direct.requestAsync(message, timeout)
                        .thenApply(answer -> new EngineReceivedMessage(answer, converters));
    }

    private static IllegalArgumentException delayedRequest() {
        return new IllegalArgumentException("message: delayed (expected: none in a request)");
    }

    @Override
    public RecallResult recall(SendReceipt receipt) {
        return producer.recall(receipt);
    }

    @Override
    public RecallResult recall(String topic, String handle) {
        return producer.recall(topic, handle);
    }

    @Override
    public JobResult cancel(String topic, String jobKey) {
        return producer.cancel(topic, jobKey);
    }

    @Override
    public ConsumerBuilder consumer(String group) {
        return new EngineConsumerBuilder(consumers, group, options.consumeInterceptors());
    }

    @Override
    public ReceiverBuilder receiver(String group, String topic) {
        return new EngineReceiverBuilder(engine, converters, openReceivers, group, topic);
    }

    @Override
    public ReaderBuilder reader(String topic) {
        return new EngineReaderBuilder(engine, converters, openReceivers, topic);
    }

    @Override
    public Admin admin() {
        return new TranslatedAdmin(engine, converters, outbox, closers::add);
    }

    @Override
    public void close() {
        boolean isInHandler = consumers.isInHandler(); // a handler cannot wait for itself
        if (closed.getAndSet(true)) {
            if (!isInHandler) {
                awaitCloser();
            }
        } else if (isInHandler) {
            closer = consumers.closeLater(this::closeNow);
        } else {
            closeNow();
        }
    }

    private void awaitCloser() {
        Thread running = closer;
        try {
            if (running != null && !running.equals(Thread.currentThread())) {
                running.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void closeNow() {
        try (outbox) {
            closers.forEach(Runnable::run);
            consumers.close();
        } finally {
            openReceivers.close();
            sendGate.close();
            OpenTransactions.endAll(engine);
            engine.close();
        }
    }
}
