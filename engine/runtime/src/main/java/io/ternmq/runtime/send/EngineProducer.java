package io.ternmq.runtime.send;

import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.Producer;
import io.ternmq.QueueSelector;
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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The producer through which every kind of send reaches the engine. */
public final class EngineProducer implements Producer {

    /** The extra time that a caller waits beyond the send timeout, to receive the outcome of the last attempt. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private final SendGate sendGate;
    private final Engine engine;
    private final SendPlan plan;
    private final MessagePreparer messagePreparer;
    private final @Nullable TransactionOutbox outbox;
    private final @Nullable Object resource;
    private final SendInterceptorChain interceptors;

    public EngineProducer(
            SendGate sendGate,
            SendPlan plan,
            MessagePreparer messagePreparer,
            @Nullable TransactionOutbox outbox,
            @Nullable Object resource) {
        this.outbox = outbox;
        this.sendGate = sendGate;
        this.engine = sendGate.engine();
        this.plan = plan;
        this.messagePreparer = messagePreparer;
        this.resource = resource;
        this.interceptors = new SendInterceptorChain(plan.interceptors());
    }

    @Override
    public SendReceipt send(Message message) {
        return sendAndWait(messagePreparer.of(message, plan));
    }

    @Override
    public ReservedSend reserve(Message message) {
        if (message.job().isPresent() && !message.isDelayed()) { // after the commit, the error would come too late
            throw new InvalidRequestException(
                    messagePreparer.request(message.job().get()).missingDelay());
        }
        String id = message.id().orElseGet(messagePreparer::nextId);
        Message fixed = message.delay()
                .map(delay -> message.deliverAt(engine.clock().instant().plus(delay)))
                .orElse(message);
        Optional<String> handle = fixed.deliverAt()
                .flatMap(time -> outbox != null && resource != null
                        ? outbox.recallHandle(id, time)
                        : engine.recallHandle(fixed.topic(), id, time));
        SendReceipt receipt = message.job().isPresent()
                ? OutgoingMessage.jobReceipt(id, fixed.topic(), null)
                : new SendReceipt(id, new Partition(fixed.topic(), "", -1), -1, handle);
        return new ReservedSend() {
            @Override
            public SendReceipt receipt() {
                return receipt;
            }

            @Override
            public SendReceipt send() {
                return sendAndWait(messagePreparer.of(fixed, plan, id));
            }
        };
    }

    private SendReceipt sendAndWait(OutgoingMessage out) {
        return resource != null
                ? sendInTransaction(out, resource)
                : interceptors.await(attempts(out), plan.timeout().plus(GRACE), List.of(out), EngineProducer::itself);
    }

    /**
     * Sends within the caller's transaction, on the calling thread, which owns the resource. A missing topic is
     * created first. The topic remains even if the transaction rolls back.
     */
    private SendReceipt sendInTransaction(OutgoingMessage out, Object joined) {
        return sendInTransaction(List.of(out), joined).get(0);
    }

    /** Stores a list in its order. After a failure, the caller must roll back the messages before it. */
    private List<SendReceipt> sendInTransaction(List<OutgoingMessage> batch, Object joined) {
        List<SendReceipt> receipts;
        try {
            receipts = store(batch, joined);
        } catch (RuntimeException e) { // the application's selector may throw too
            interceptors.afterSend(batch, e);
            throw e;
        }
        for (int i = 0; i < batch.size(); i++) {
            interceptors.afterSend(batch.get(i).message(), receipts.get(i), null);
        }
        return List.copyOf(receipts);
    }

    private List<SendReceipt> store(List<OutgoingMessage> batch, Object joined) {
        List<SendReceipt> receipts = new ArrayList<>(batch.size());
        if (outbox != null) {
            for (OutgoingMessage each : batch) {
                receipts.add(outbox.send(each, joined));
            }
            return receipts;
        }
        Message first = batch.get(0).message();
        List<Partition> partitions = Awaiting.get(engine.writable(first.topic()), plan.timeout());
        Partition[] targets = new Partition[batch.size()];
        QueueSelector selector = (batch.get(0).job() == null ? plan : plan.forJob()).selector();
        for (ListPart part : ListPart.split(batch, selector)) {
            Partition partition = selector.select(part.selecting(), partitions);
            part.indexes().forEach(index -> targets[index] = partition);
        }
        for (int i = 0; i < targets.length; i++) {
            receipts.add(Awaiting.get(engine.send(targets[i], deferred(batch.get(i), partitions.size()), joined)));
        }
        return receipts;
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        try {
            OutgoingMessage out = messagePreparer.of(message, plan);
            return resource != null
                    ? CompletableFuture.completedFuture(sendInTransaction(out, resource))
                    : interceptors.observe(attempts(out).start(), out);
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
                partition, out.message().isDelayed() ? deferred(out, routeSize) : out.routedAmong(routeSize), listener);
    }

    /**
     * Routes a message that reaches its partition only after a delay or a commit. The engine may have to choose the
     * partition again by then, and knows only the default choice.
     */
    private OutgoingMessage deferred(OutgoingMessage out, int routeSize) {
        return plan.hasDefaultSelector() || out.job() != null ? out.routedAmong(routeSize) : out;
    }

    @Override
    public void sendOneWay(Message message) {
        OutgoingMessage out = messagePreparer.of(message, plan);
        if (resource != null) { // send synchronously: a failure must reach the transaction's owner
            var _ = sendInTransaction(out, resource);
            return;
        }
        if ((out.job() != null || plan.selector().isBound(out.message()))
                && !OutgoingMessage.routingKey(out.message()).isEmpty()) {
            // Only a response can tell that the key has moved to another partition.
            interceptors.observe(
                    attempts(out, plan.withAttempts(1)).start(),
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
        List<OutgoingMessage> out = batch(messages);
        return resource != null
                ? sendInTransaction(out, resource)
                : interceptors.await(
                        () -> new ListSend(sendGate, plan, out)
                                .startAndWait(plan.timeout().plus(GRACE)),
                        out,
                        List::get);
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        try {
            List<OutgoingMessage> out = batch(messages);
            return resource != null
                    ? CompletableFuture.completedFuture(sendInTransaction(out, resource))
                    : interceptors.observe(new ListSend(sendGate, plan, out).start(), out, List::get);
        } catch (RuntimeException e) { // from an interceptor, a converter or an invalid batch
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public RecallResult recall(String topic, String handle) {
        if (outbox != null && (resource != null || outbox.hasIssued(handle))) {
            if (!outbox.hasIssued(handle)) {
                engine.checkRecallHandle(handle);
            }
            return outbox.recall(topic, handle, resource);
        }
        return Awaiting.get(resource != null ? engine.recall(topic, handle, resource) : engine.recall(topic, handle));
    }

    @Override
    public JobResult cancel(String topic, String jobKey) {
        OutgoingMessage request = messagePreparer.cancellation(topic, jobKey);
        boolean isDeferred = outbox != null && resource != null;
        if (!isDeferred && !Awaiting.get(engine.mayHaveJobs(topic))) {
            return JobResult.NOT_PENDING;
        }
        SendReceipt receipt = resource != null
                ? store(List.of(request), resource).get(0)
                : attempts(request).startAndWait(plan.timeout().plus(GRACE));
        return receipt.jobResult().orElseThrow();
    }

    private List<OutgoingMessage> batch(List<Message> messages) {
        check(messages);
        List<OutgoingMessage> out = new ArrayList<>(messages.size());
        try {
            for (Message message : messages) {
                out.add(messagePreparer.of(message, plan));
            }
            // validate again, because interceptors may have changed the messages
            check(out.stream().map(OutgoingMessage::message).toList());
        } catch (RuntimeException e) { // one invalid message fails the whole batch
            interceptors.afterSend(out, e);
            throw e;
        }
        return out;
    }

    /** Sends a half message, which must not be delayed, and returns its open transaction. */
    public Transaction prepare(Message message) {
        OutgoingMessage out = messagePreparer.of(message, plan);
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
                Dispatch.of((partition, routeSize) -> engine.prepare(partition, deferred(out, routeSize))));
        OpenTransactions.Work work = OpenTransactions.begin(out.id(), engine);
        boolean prepared = false;
        try {
            HalfMessageHandle half =
                    interceptors.await(attempts, Awaiting.DEFAULT, List.of(out), (stored, index) -> stored.receipt());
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
        return interceptors.await(
                requestAttempts(out, timeout), timeout.plus(plan.timeout()), List.of(out), EngineProducer::none);
    }

    public CompletableFuture<StoredMessage> requestAsync(Message message, Duration timeout) {
        try {
            OutgoingMessage out = messagePreparer.of(message, plan);
            return interceptors.observe(requestAttempts(out, timeout).start(), List.of(out), EngineProducer::none);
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

    private void check(List<Message> messages) {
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
