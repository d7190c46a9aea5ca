package io.ternmq.runtime.send;

import io.ternmq.InvalidRequestException;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.Transaction;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.TransactionOutbox;
import io.ternmq.spi.CurrentTransaction;
import io.ternmq.spi.SendRoute;
import io.ternmq.spi.TransactionSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A producer that follows transactions. It asks its source for the route of every send and cancellation, and carries
 * that route out. Thread-safe.
 */
final class TransactionalProducer implements Producer {

    private final EngineProducer direct;
    private final MessagePreparer messagePreparer;
    private final JoinedSends joined;
    private final TransactionSource source;
    private final Predicate<Object> canJoin;

    /** The source of a producer whose transaction the application has named. */
    record Joining(Object resource) implements TransactionSource {
        @Override
        public SendRoute route(Predicate<Object> canJoin) {
            return new SendRoute.Join(resource, null);
        }
    }

    /** @param result provisional until the future completes */
    private record Sent<T>(T result, CompletableFuture<T> future) {}

    TransactionalProducer(
            EngineProducer direct, MessagePreparer messagePreparer, JoinedSends joined, TransactionSource source) {
        this.direct = direct;
        this.messagePreparer = messagePreparer;
        this.joined = joined;
        this.source = source;
        this.canJoin = joined::canJoin;
    }

    @Override
    public Producer following(TransactionSource newSource) {
        return direct.following(newSource);
    }

    @Override
    public SendReceipt send(Message message) {
        SendRoute route = source.route(canJoin);
        return route == null ? direct.send(message) : sendOne(route, new UnsentMessage(message, null));
    }

    @Override
    public void sendOneWay(Message message) {
        SendRoute route = source.route(canJoin);
        if (route == null) {
            direct.sendOneWay(message);
        } else { // synchronously, because a failure must reach the transaction's owner
            var _ = sendOne(route, new UnsentMessage(message, null));
        }
    }

    @Override
    public List<SendReceipt> send(List<Message> messages) {
        SendRoute route = source.route(canJoin);
        return route == null
                ? direct.send(messages)
                : carryOut(route, EngineProducer.checkedList(messages), Function.identity(), false)
                        .result();
    }

    @Override
    public CompletableFuture<SendReceipt> sendAsync(Message message) {
        SendRoute route = source.route(canJoin);
        return route == null || isDirect(route, List.of(message))
                ? direct.sendAsync(message)
                : startAsync(route, () -> List.of(new UnsentMessage(message, null)), List::getFirst);
    }

    @Override
    public CompletableFuture<List<SendReceipt>> sendAsync(List<Message> messages) {
        SendRoute route = source.route(canJoin);
        return route == null || isDirect(route, messages)
                ? direct.sendAsync(messages)
                : startAsync(route, () -> EngineProducer.checkedList(messages), Function.identity());
    }

    /** A recall handle names the place where its message waits, so that place is chosen now. */
    @Override
    public ReservedSend reserve(Message message) {
        boolean isForOutbox = source instanceof Joining && joined.outbox() != null;
        Reservation reserved = direct.reservation(new UnsentMessage(message, null), isForOutbox);
        boolean mustBypassOutbox =
                !isForOutbox && reserved.receipt().recallHandle().isPresent();
        return reserved.sentBy(unsent -> switch (source.route(canJoin)) {
            case null -> direct.sendNow(List.of(unsent)).getFirst();
            case SendRoute.Join _
            when mustBypassOutbox && joined.outbox() != null ->
                throw new InvalidRequestException("A reserved message to '" + message.topic()
                        + "' cannot join this transaction, because its recall handle is not valid in the outbox."
                        + " Call send, whose receipt has a handle before the commit");
            case SendRoute.AfterCommit later
            when mustBypassOutbox -> sendOne(new SendRoute.AfterCommit(later.transaction(), false), unsent);
            case SendRoute route -> sendOne(route, unsent);
        });
    }

    private SendReceipt sendOne(SendRoute route, UnsentMessage message) {
        return carryOut(route, List.of(message), List::getFirst, false).result();
    }

    private <T> CompletableFuture<T> startAsync(
            SendRoute route, Supplier<List<UnsentMessage>> messages, Function<List<SendReceipt>, T> result) {
        try {
            return carryOut(route, messages.get(), result, true).future();
        } catch (RuntimeException e) { // also from an interceptor or a converter
            CurrentTransaction transaction = route.transaction();
            if (transaction != null) {
                return transaction.failedFuture(e);
            }
            if (route instanceof SendRoute.Join && !(source instanceof Joining)) {
                throw e; // nothing could veto the commit if the caller ignored the future
            }
            return CompletableFuture.failedFuture(e);
        }
    }

    private <T> Sent<T> carryOut(
            SendRoute route, List<UnsentMessage> messages, Function<List<SendReceipt>, T> result, boolean isAsync) {
        return switch (route) {
            case SendRoute.Join join -> {
                T stored = result.apply(joined.send(direct.outgoing(messages), join.resource()));
                yield stored(isAsync ? join.transaction() : null, List.of(), stored, isAsync);
            }
            case SendRoute.Prepare prepare -> {
                List<Transaction> halves = prepare(messages, prepare);
                T stored =
                        result.apply(halves.stream().map(Transaction::receipt).toList());
                yield stored(prepare.transaction(), halves, stored, isAsync);
            }
            case SendRoute.AfterCommit later -> afterCommit(later, messages, result, isAsync);
        };
    }

    private static <T> Sent<T> stored(
            @Nullable CurrentTransaction transaction, List<Transaction> halves, T result, boolean isAsync) {
        if (transaction == null) {
            return new Sent<>(result, CompletableFuture.completedFuture(result));
        }
        CompletableFuture<T> future = isAsync ? transaction.newFuture(result) : new CompletableFuture<>();
        transaction.addStored(halves, result, future);
        return new Sent<>(result, future);
    }

    private List<Transaction> prepare(List<UnsentMessage> messages, SendRoute.Prepare route) {
        if (!direct.canPrepare()) {
            throw new InvalidRequestException("A message to '"
                    + messages.getFirst().message().topic()
                    + "' cannot be part of this transaction, because it cannot join the transaction's database, and"
                    + " the queue has no TransactionChecker. " + route.remedy());
        }
        List<Transaction> halves = new ArrayList<>();
        try {
            messages.forEach(message -> halves.add(direct.prepare(message)));
            return halves;
        } catch (RuntimeException e) {
            for (Transaction half : halves) {
                try {
                    half.rollback();
                } catch (RuntimeException alsoFailed) { // the checker decides
                    e.addSuppressed(alsoFailed);
                }
            }
            throw e;
        }
    }

    private <T> Sent<T> afterCommit(
            SendRoute.AfterCommit route,
            List<UnsentMessage> messages,
            Function<List<SendReceipt>, T> result,
            boolean isAsync) {
        boolean usesOutbox =
                usesOutbox(route, messages.stream().map(UnsentMessage::message).toList());
        Function<List<UnsentMessage>, T> send = unsent -> result.apply(
                usesOutbox
                        ? joined.send(direct.outgoing(unsent), TransactionOutbox.OWN_TRANSACTION)
                        : direct.sendNow(unsent));
        CurrentTransaction transaction = route.transaction();
        if (transaction == null) {
            return stored(null, List.of(), send.apply(messages), isAsync);
        }
        List<Reservation> reserved = messages.stream()
                .map(each -> direct.reservation(messagePreparer.withWrittenBody(each), usesOutbox))
                .toList();
        T provisional = result.apply(reserved.stream().map(Reservation::receipt).toList());
        CompletableFuture<T> future = isAsync ? transaction.newFuture(provisional) : new CompletableFuture<>();
        transaction.deferSend(
                reserved.stream().map(Reservation::message).toList(),
                () -> send.apply(reserved.stream().map(Reservation::unsent).toList()),
                future);
        return new Sent<>(provisional, future);
    }

    private boolean isDirect(SendRoute route, List<Message> messages) {
        return route instanceof SendRoute.AfterCommit later
                && later.transaction() == null
                && !usesOutbox(later, messages);
    }

    private boolean usesOutbox(SendRoute.AfterCommit route, List<Message> messages) {
        TransactionOutbox outbox = joined.outbox();
        return route.usesOutbox()
                && outbox != null
                && messages.stream().allMatch(joined::isRelayable)
                && outbox.tryOpen();
    }

    @Override
    public RecallResult recall(String topic, String handle) {
        return cancel(
                topic,
                () -> direct.recall(topic, handle),
                resource -> joined.recall(topic, handle, resource),
                (transaction, recall) -> transaction.deferRecall(topic, handle, recall),
                RecallResult.UNKNOWN);
    }

    @Override
    public JobResult cancel(String topic, String jobKey) {
        OutgoingMessage request = messagePreparer.cancellation(topic, jobKey);
        return cancel(
                topic,
                () -> direct.cancel(request),
                resource -> joined.cancel(request, resource),
                (transaction, cancel) -> transaction.deferCancel(topic, jobKey, cancel),
                JobResult.DEFERRED);
    }

    /** @param unknown the result of a cancellation that is deferred */
    private <T> T cancel(
            String topic,
            Supplier<T> directly,
            Function<Object, T> joining,
            BiConsumer<CurrentTransaction, Runnable> deferring,
            T unknown) {
        return switch (source.route(canJoin)) {
            case null -> directly.get();
            case SendRoute.Join join -> joining.apply(join.resource());
            case SendRoute.Prepare prepare ->
                throw new InvalidRequestException("A cancellation in '" + topic
                        + "' cannot be part of this transaction, because it cannot join the transaction's database,"
                        + " and only a send can be prepared. " + prepare.remedy());
            case SendRoute.AfterCommit later -> {
                Supplier<T> cancel = () -> usesOutbox(later, List.of())
                        ? joining.apply(TransactionOutbox.OWN_TRANSACTION)
                        : directly.get();
                CurrentTransaction transaction = later.transaction();
                if (transaction == null) {
                    yield cancel.get();
                }
                deferring.accept(transaction, () -> {
                    var _ = cancel.get();
                });
                yield unknown;
            }
        };
    }
}
