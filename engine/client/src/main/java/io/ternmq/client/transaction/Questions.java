package io.ternmq.client.transaction;

import io.ternmq.TransactionChecker.Decision;
import io.ternmq.client.message.Origin;
import io.ternmq.client.message.RecordReader;
import io.ternmq.client.wire.Connection;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushAnswer;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to brokers' transaction checks on a dedicated pool. If its queue is full, a check is dropped and the broker
 * repeats it.
 */
public final class Questions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Questions.class);
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 1_024;
    private static final long IDLE_SECONDS = 30;

    private final String producerGroup;
    private final Predicate<StoredMessage> isOpen;
    private final Function<StoredMessage, Decision> checker;
    private final Decisions decisions;
    private final ThreadPoolExecutor threads;

    /**
     * Registers for transaction checks.
     *
     * @param isOpen whether a transaction is still running in this process, in which case the checker is skipped
     * @param checker resolves a transaction; may block
     */
    public Questions(
            String producerGroup,
            Predicate<StoredMessage> isOpen,
            Function<StoredMessage, Decision> checker,
            Decisions decisions,
            Connections connections) {
        this.producerGroup = producerGroup;
        this.isOpen = isOpen;
        this.checker = checker;
        this.decisions = decisions;
        this.threads = new ThreadPoolExecutor(
                THREADS, THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), task -> {
                    Thread thread = new Thread(task, "tern-transactions");
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
        connections.on(RequestCode.CHECK_TRANSACTION_STATE, this::asked);
    }

    private PushAnswer asked(Connection from, RemotingFrame request) {
        String topic = request.get("topic");
        List<StoredMessage> messages = new RecordReader(topic == null ? "" : topic, "").read(request.body());
        if (messages.size() != 1) {
            return PushAnswer.refused(ResponseCode.MESSAGE_ILLEGAL, messages.size() + " messages (expected: 1)");
        }
        StoredMessage message = messages.get(0);
        Origin origin = (Origin) message.origin();
        String transactionId = request.get("transactionId");
        String id = request.get("msgId");
        Question question = new Question(
                origin.reserved().getOrDefault(PropertyNames.PRODUCER_GROUP, producerGroup),
                origin.topic(),
                request.getLong("commitLogOffset"),
                request.getLong("tranStateTableOffset"),
                id == null ? message.id() : id,
                transactionId == null ? "" : transactionId);
        try {
            threads.execute(() -> answer(from, question, message));
        } catch (RejectedExecutionException tooMany) {
            LOG.debug("Dropped a transaction check because the queue is full", tooMany);
        }
        return PushAnswer.DONE;
    }

    private void answer(Connection from, Question question, StoredMessage message) {
        if (isOpen.test(message)) {
            CompletableFuture<Void> unused = decisions.answerWorking(from, question);
            return;
        }
        Decision decision = checker.apply(message);
        if (decision != Decision.UNKNOWN) {
            CompletableFuture<Void> unused = decisions.answer(from, question, decision);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
