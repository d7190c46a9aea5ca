package io.ternmq.client.transaction;

import io.ternmq.TransactionChecker.Decision;
import io.ternmq.client.message.Origin;
import io.ternmq.client.message.RecordReader;
import io.ternmq.client.wire.Connections;
import io.ternmq.client.wire.PushResponse;
import io.ternmq.client.wire.ServerConnection;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.StoredMessage;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Responds to brokers' transaction checks on a dedicated thread pool. If the pool's queue is full, the check is
 * dropped, and the broker repeats it later.
 */
public final class TransactionCheckResponder implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TransactionCheckResponder.class);
    private static final int THREADS = 2;
    private static final int WAITING_MAX = 1_024;
    private static final long IDLE_SECONDS = 30;

    private final String producerGroup;
    private final Predicate<StoredMessage> isOpen;
    private final Function<StoredMessage, Decision> checker;
    private final EndTransactionClient endTransactionClient;
    private final ThreadPoolExecutor threads;

    /**
     * Registers for transaction checks.
     *
     * @param isOpen whether a transaction is still running in this process, in which case the checker is skipped
     * @param checker resolves a transaction; may block
     */
    public TransactionCheckResponder(
            String producerGroup,
            Predicate<StoredMessage> isOpen,
            Function<StoredMessage, Decision> checker,
            EndTransactionClient endTransactionClient,
            Connections connections) {
        this.producerGroup = producerGroup;
        this.isOpen = isOpen;
        this.checker = checker;
        this.endTransactionClient = endTransactionClient;
        this.threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(WAITING_MAX),
                DaemonThreads.named("tern-transactions"));
        threads.allowCoreThreadTimeOut(true);
        connections.on(RequestCode.CHECK_TRANSACTION_STATE, this::onCheck);
    }

    private PushResponse onCheck(ServerConnection from, RemotingFrame request) {
        String topic = request.get("topic");
        List<StoredMessage> messages = new RecordReader(topic == null ? "" : topic, "").read(request.body());
        if (messages.size() != 1) {
            return PushResponse.rejected(ResponseCode.MESSAGE_ILLEGAL, messages.size() + " messages (expected: 1)");
        }
        StoredMessage message = messages.get(0);
        Origin origin = Origin.of(message);
        String transactionId = request.get("transactionId");
        String id = request.get("msgId");
        HalfMessageRef ref = new HalfMessageRef(
                origin.reserved().getOrDefault(PropertyNames.PRODUCER_GROUP, producerGroup),
                origin.topic(),
                request.getLong("commitLogOffset"),
                request.getLong("tranStateTableOffset"),
                id == null ? message.id() : id,
                transactionId == null ? "" : transactionId);
        try {
            threads.execute(() -> respond(from, ref, message));
        } catch (RejectedExecutionException tooMany) {
            LOG.debug("Dropped a transaction check because the queue is full", tooMany);
        }
        return PushResponse.OK;
    }

    private void respond(ServerConnection from, HalfMessageRef ref, StoredMessage message) {
        if (isOpen.test(message)) {
            var _ = endTransactionClient.respondInProgress(from, ref);
            return;
        }
        Decision decision = checker.apply(message);
        if (decision != Decision.UNKNOWN) {
            var _ = endTransactionClient.respondToCheck(from, ref, decision);
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
