package io.ternmq.runtime.send;

import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.Transaction;
import io.ternmq.engine.Engine;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.RawSendResult;
import io.ternmq.engine.SendListener;
import io.ternmq.engine.StoredMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.runtime.message.Awaiting;
import io.ternmq.spi.TransactionSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The producer whose sends reach the engine at once, regardless of any transaction. Thread-safe. */
public final class EngineProducer implements Producer {

    /** The extra time that a caller waits beyond the send timeout, to receive the outcome of the last attempt. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final SendGate sendGate;
    private final Engine engine;
    private final SendPlan plan;
    private final MessagePreparer messagePreparer;
    private final @Nullable TransactionOutbox outbox;
    private final @Nullable OutboxBarrier barrier;
    private final boolean canJoin;
    private final boolean hasChecker;
    private final SendInterceptorChain interceptors;

    /** @param hasChecker whether a transaction checker resolves the half messages that a crash leaves */
    public EngineProducer(
            SendGate sendGate,
            SendPlan plan,
            MessagePreparer messagePreparer,
            @Nullable TransactionOutbox outbox,
            boolean hasChecker) {
        this.sendGate = sendGate;
        this.engine = sendGate.engine();
        this.plan = plan;
        this.messagePreparer = messagePreparer;
        this.outbox = outbox;
        this.barrier = outbox == null ? null : new OutboxBarrier(outbox, plan.timeout(), engine.callbacks());
        this.canJoin = outbox != null || engine.joinsTransactions();
        this.hasChecker = hasChecker;
        this.interceptors = new SendInterceptorChain(plan.interceptors());
    }

    @Override
    public Producer following(TransactionSource source) {
        return new TransactionalProducer(
                this,
                messagePreparer,
                new JoinedSends(engine, sendGate.asyncSends(), plan, interceptors, outbox),
                source);
    }

    /** See {@link io.ternmq.TernMQ#joining}. */
    public Producer joining(Object resource) {
        return following(new TransactionalProducer.Joining(resource));
    }

    @Override
    public SendReceipt send(Message message) {
        return sendAndWait(messagePreparer.of(message, plan));
    }

    /** Sends one message, or a list. */
    List<SendReceipt> sendNow(List<UnsentMessage> messages) {
        List<OutgoingMessage> out = outgoing(messages);
        return out.size() == 1 ? List.of(sendAndWait(out.getFirst())) : sendAndWait(out);
    }

    @Override
    public ReservedSend reserve(Message message) {
        return reservation(new UnsentMessage(message, null), false)
                .sentBy(unsent -> sendNow(List.of(unsent)).getFirst());
    }

    /** @param isForOutbox whether the message will wait in the outbox, and not in the queue */
    Reservation reservation(UnsentMessage unsent, boolean isForOutbox) {
        Message message = unsent.message();
        if (message.job().isPresent() && !message.isDelayed()) { // after the commit, the error would come too late
            throw new InvalidRequestException(
                    messagePreparer.request(message.job().get()).missingDelay());
        }
        String id = message.id()
                .orElseGet(() -> Objects.requireNonNullElseGet(unsent.reservedId(), messagePreparer::nextId));
        Message fixed = message.delay()
                .map(delay -> message.deliverAt(engine.clock().instant().plus(delay)))
                .orElse(message);
        if (message.job().isPresent()) {
            return new Reservation(fixed, OutgoingMessage.jobReceipt(id, fixed.topic(), null));
        }
        Optional<String> handle = fixed.deliverAt()
                .flatMap(time -> outbox != null && isForOutbox
                        ? outbox.recallHandle(fixed.topic(), id, time)
                        : engine.recallHandle(fixed.topic(), id, time));
        return new Reservation(fixed, new SendReceipt(id, new Partition(fixed.topic(), "", -1), -1, handle));
    }

    private SendReceipt sendAndWait(OutgoingMessage out) {
        return await(attempts(out), plan.timeout().plus(GRACE), out, EngineProducer::itself);
    }

    private <T> T await(
            SendAttempts<T> attempts,
            Duration timeout,
            OutgoingMessage out,
            SendInterceptorChain.Receipts<T> receipts) {
        List<OutgoingMessage> messages = List.of(out);
        return interceptors.await(
                () -> {
                    awaitOutbox(messages);
                    return attempts.startAndWait(timeout);
                },
                messages,
                receipts);
    }

    private void awaitOutbox(List<OutgoingMessage> messages) {
        if (barrier != null) {
            barrier.await(messages);
        }
    }

    private <T> CompletableFuture<T> start(SendAttempts<T> attempts, OutgoingMessage out) {
        return canJoin ? start(List.of(out), attempts::start) : attempts.start();
    }

    /** Starts an asynchronous send behind the transactions before it, and ahead of those after it. */
    private <T> CompletableFuture<T> start(List<OutgoingMessage> messages, Supplier<CompletableFuture<T>> send) {
        CompletableFuture<T> started = barrier == null ? send.get() : barrier.then(messages, send);
        return canJoin ? sendGate.asyncSends().track(messages, started) : started;
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        try {
            OutgoingMessage out = messagePreparer.of(message, plan);
            return interceptors.observe(start(attempts(out), out), out);
        } catch (RuntimeException e) { // from an interceptor or a converter
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Like {@link #sendAlone}, for messages that are stored atomically in the partition of the first. */
    public CompletableFuture<List<SendReceipt>> sendTogether(List<OutgoingMessage> messages) {
        Dispatch<List<SendReceipt>> dispatch = Dispatch.of(
                (partition, routeSize) -> engine.send(partition, OutgoingMessage.routedAmong(messages, routeSize)));
        return new SendAttempts<>(sendGate, plan, messages.get(0).message(), dispatch).start();
    }

    /** Like {@link #sendAsync(Message)}, for a tool that sets system properties. It runs no interceptors. */
    public CompletableFuture<RawSendResult> sendAlone(OutgoingMessage out) {
        Dispatch<RawSendResult> dispatch = out.message().isDelayed()
                ? cancellable(out, (partition, message, routeSize, listener) -> {
                    var _ = engine.sendAlone(partition, message.routedAmong(routeSize))
                            .whenComplete(listener::onComplete);
                })
                : Dispatch.of((partition, routeSize) -> engine.sendAlone(partition, out.routedAmong(routeSize)));
        return new SendAttempts<>(sendGate, plan, out.message(), dispatch).start();
    }

    /**
     * Like {@link #sendAsync(List)}, for messages that were prepared earlier, such as those of an outbox. It runs no
     * interceptors. A single message can share a request with other sends.
     */
    public CompletableFuture<?> forward(List<OutgoingMessage> messages) {
        return messages.size() == 1
                ? attempts(messages.get(0)).start()
                : new ListSend(sendGate, plan, messages).start();
    }

    private static SendReceipt itself(SendReceipt receipt, int index) {
        return receipt;
    }

    private static <T> @Nullable SendReceipt none(T result, int index) {
        return null;
    }

    private SendAttempts<SendReceipt> attempts(OutgoingMessage out) {
        return attempts(out, plan);
    }

    private SendAttempts<SendReceipt> attempts(OutgoingMessage out, SendPlan ownPlan) {
        // An outbox's relay repeats its job until it succeeds, so it never abandons one.
        boolean isCancellable = (out.message().isDelayed() || out.job() != null) && out.original() == null;
        Dispatch<SendReceipt> dispatch = isCancellable
                ? cancellable(out, this::submit)
                : (partition, routeSize, listener) -> submit(partition, out, routeSize, listener);
        return new SendAttempts<>(sendGate, out.job() == null ? ownPlan : ownPlan.forJob(), out.message(), dispatch);
    }

    private <T> Dispatch<T> cancellable(OutgoingMessage out, CancellableCall.Operation<T> operation) {
        return new CancellableCall<>(sendGate, out, messagePreparer.nextId(), operation);
    }

    private void submit(Partition partition, OutgoingMessage out, int routeSize, SendListener<SendReceipt> listener) {
        engine.submit(
                partition,
                out.message().isDelayed() ? plan.deferred(out, routeSize) : out.routedAmong(routeSize),
                listener);
    }

    @Override
    public void sendOneWay(Message message) {
        OutgoingMessage out = messagePreparer.of(message, plan);
        if ((out.job() != null || plan.selector().isBound(out.message()))
                && !OutgoingMessage.routingKey(out.message()).isEmpty()) {
            // Only a response can tell that the key has moved to another partition.
            interceptors.observe(
                    start(attempts(out, plan.withAttempts(1)), out),
                    List.of(out),
                    EngineProducer::none,
                    engine.callbacks());
            return;
        }
        CompletableFuture<Boolean> sent = new SendAttempts<Boolean>(
                        sendGate, plan.withAttempts(1), out.message(), (partition, routeSize, listener) -> {
                            engine.sendOneWay(partition, out);
                            listener.onComplete(true, null);
                        })
                .startOneWay();
        interceptors.observe(sent, List.of(out), EngineProducer::none, engine.callbacks());
    }

    @Override
    public List<SendReceipt> send(List<Message> messages) {
        return sendAndWait(outgoingList(checkedList(messages)));
    }

    private List<SendReceipt> sendAndWait(List<OutgoingMessage> out) {
        return interceptors.await(
                () -> {
                    awaitOutbox(out);
                    return new ListSend(sendGate, plan, out)
                            .startAndWait(plan.timeout().plus(GRACE));
                },
                out,
                List::get);
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        try {
            List<OutgoingMessage> out = outgoingList(checkedList(messages));
            var send = new ListSend(sendGate, plan, out);
            return interceptors.observe(start(out, send::start), out, List::get);
        } catch (RuntimeException e) { // from an interceptor, a converter or an invalid batch
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public RecallResult recall(String topic, String handle) {
        return outbox != null && outbox.hasIssued(handle)
                ? outbox.recall(topic, handle, null)
                : Awaiting.get(engine.recall(topic, handle));
    }

    @Override
    public JobResult cancel(String topic, String jobKey) {
        return cancel(messagePreparer.cancellation(topic, jobKey));
    }

    JobResult cancel(OutgoingMessage request) {
        awaitOutbox(List.of(request)); // first, because a job in the outbox may create the topic
        if (!Awaiting.get(engine.mayHaveJobs(request.message().topic()))) {
            return JobResult.NOT_PENDING;
        }
        return attempts(request)
                .startAndWait(plan.timeout().plus(GRACE))
                .jobResult()
                .orElseThrow();
    }

    /** Runs the interceptors and converters on one message, or on a list. */
    List<OutgoingMessage> outgoing(List<UnsentMessage> messages) {
        return messages.size() == 1 ? List.of(outgoing(messages.getFirst())) : outgoingList(messages);
    }

    private OutgoingMessage outgoing(UnsentMessage unsent) {
        return messagePreparer.of(unsent.message(), plan, unsent.reservedId());
    }

    private List<OutgoingMessage> outgoingList(List<UnsentMessage> messages) {
        List<OutgoingMessage> out = new ArrayList<>(messages.size());
        try {
            for (UnsentMessage message : messages) {
                out.add(outgoing(message));
            }
            // validate again, because interceptors may have changed the messages
            check(out.stream().map(OutgoingMessage::message).toList());
        } catch (RuntimeException e) { // one invalid message fails the whole batch
            interceptors.afterSend(out, e);
            throw e;
        }
        return out;
    }

    boolean canPrepare() {
        return hasChecker;
    }

    /** See {@link io.ternmq.TernMQ#prepare}. */
    public Transaction prepare(Message message) {
        return prepare(new UnsentMessage(message, null));
    }

    Transaction prepare(UnsentMessage unsent) {
        if (!hasChecker) {
            throw new IllegalStateException(
                    "transactions: no checker (expected: one set with TernMQ.at(…).transactions(group, "
                            + "checker), to resolve transactions left pending by a crash)");
        }
        if (unsent.message().isDelayed()) {
            throw new IllegalArgumentException("message: delayed (expected: none in a transaction)");
        }
        OutgoingMessage out = outgoing(unsent);
        if (out.message().isDelayed()) {
            IllegalArgumentException delayed = new IllegalArgumentException(
                    "message: delayed by an interceptor (expected: none in a transaction)");
            interceptors.afterSend(List.of(out), delayed);
            throw delayed;
        }
        SendAttempts<HalfMessageHandle> attempts = new SendAttempts<>(
                sendGate,
                plan,
                out.message(),
                Dispatch.of((partition, routeSize) -> engine.prepare(partition, plan.deferred(out, routeSize))));
        OpenTransactions.Work work = OpenTransactions.begin(out.id(), engine);
        boolean prepared = false;
        try {
            HalfMessageHandle half = await(attempts, Awaiting.DEFAULT, out, (stored, index) -> stored.receipt());
            prepared = true;
            return new EngineTransaction(half, work);
        } finally {
            if (!prepared) { // if the message was stored despite the failure, a transaction check resolves it
                work.end();
            }
        }
    }

    /** Sends a request, which must not be delayed, and waits for the reply. */
    public StoredMessage request(Message message, Duration timeout) {
        OutgoingMessage out = messagePreparer.of(message, plan);
        return await(requestAttempts(out, timeout), timeout.plus(plan.timeout()), out, EngineProducer::none);
    }

    public CompletableFuture<StoredMessage> requestAsync(Message message, Duration timeout) {
        try {
            OutgoingMessage out = messagePreparer.of(message, plan);
            SendAttempts<StoredMessage> attempts = requestAttempts(out, timeout);
            List<OutgoingMessage> messages = List.of(out);
            // No later send waits for a request, which ends only with its response.
            return interceptors.observe(
                    barrier == null ? attempts.start() : barrier.then(messages, attempts::start),
                    messages,
                    EngineProducer::none);
        } catch (RuntimeException e) { // from an interceptor or a converter
            return CompletableFuture.failedFuture(e);
        }
    }

    private SendAttempts<StoredMessage> requestAttempts(OutgoingMessage out, Duration timeout) {
        if (out.job() != null) {
            throw new IllegalArgumentException("job key: set by an interceptor (expected: none in a request)");
        }
        return new SendAttempts<>(
                        sendGate,
                        plan.withAttempts(1),
                        out.message(),
                        Dispatch.of((partition, routeSize) ->
                                engine.request(partition, out.routedAmong(routeSize), timeout)))
                .notBlockingClose();
    }

    /** @throws IllegalArgumentException if the messages cannot be sent as one list */
    static List<UnsentMessage> checkedList(List<Message> messages) {
        check(messages);
        return messages.stream().map(each -> new UnsentMessage(each, null)).toList();
    }

    private static void check(List<Message> messages) {
        if (messages.isEmpty()) {
            throw new IllegalArgumentException("messages: none (expected: at least one)");
        }

        String topic = messages.get(0).topic();
        for (Message message : messages) {
            if (!message.topic().equals(topic)) {
                throw new IllegalArgumentException(
                        "messages: one of topic '" + message.topic() + "' (expected: all of '" + topic + "')");
            }
            if (message.isDelayed()) {
                throw new IllegalArgumentException("messages: one that is delayed (expected: none in a batch)");
            }
        }
    }
}
