package io.ternmq.embedded;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.broker.command.EncodedMessage;
import io.ternmq.broker.transaction.HalfMessageCopier;
import io.ternmq.broker.transaction.TransactionEnd;
import io.ternmq.broker.transaction.TransactionEnd.Verdict;
import io.ternmq.embedded.message.StoredMessages;
import io.ternmq.engine.HalfMessage;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.spi.OpenOptions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares and ends transactions, and calls the application's checker for those left pending by a crash. Thread-safe.
 */
final class EmbeddedTransactions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedTransactions.class);

    private final ShardAccess access;
    private final Sends sends;
    private final ReaderThreads readers;
    private final StoredMessages stored;
    private final OpenOptions options;
    private final ExecutorService checks = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "ternmq-transactions");
        thread.setDaemon(true);
        return thread;
    });

    EmbeddedTransactions(
            ShardAccess access, Sends sends, ReaderThreads readers, StoredMessages stored, OpenOptions options) {
        this.access = access;
        this.sends = sends;
        this.readers = readers;
        this.stored = stored;
        this.options = options;
        if (options.transactions().isPresent()) {
            access.shard().transactions().askThrough(this::ask);
        }
    }

    CompletableFuture<HalfMessage> prepare(Partition partition, OutgoingMessage message) {
        String group = options.transactions().orElseThrow().producerGroup();
        return sends.send(partition, message, Map.of(PropertyNames.TRANSACTION_PREPARED, "true"), group, half -> {
            EncodedMessage stored = half.message(0);
            return new Half(Sends.receipt(partition, message, half, 0), stored.position(), stored.queueOffset(), group);
        });
    }

    /** A half message that this process prepared. */
    private final class Half implements HalfMessage {

        private final SendReceipt receipt;
        private final long id;
        private final long offset;
        private final String group;

        Half(SendReceipt receipt, long id, long offset, String group) {
            this.receipt = receipt;
            this.id = id;
            this.offset = offset;
            this.group = group;
        }

        @Override
        public SendReceipt receipt() {
            return receipt;
        }

        @Override
        public CompletableFuture<Void> decide(Decision decision) {
            return end(id, offset, group, verdict(decision));
        }
    }

    private static Verdict verdict(Decision decision) {
        return decision == Decision.COMMIT ? Verdict.COMMIT : Verdict.ROLL_BACK;
    }

    private CompletableFuture<Void> end(long id, long offset, String group, Verdict verdict) {
        TransactionEnd end = new TransactionEnd(id, offset, group, verdict);
        return access.<TransactionEnd>ask(
                        outcome -> access.shard().transactions().end(end, outcome))
                .thenAccept(ended -> {});
    }

    /** Called on the shard thread; hands the transaction check to a reader thread. */
    private void ask(io.ternmq.broker.record.HalfMessage half) {
        CompletableFuture<StoredMessage> question = new CompletableFuture<>();
        CompletableFuture<Void> unused = question.thenAccept(message -> checkSoon(half, message))
                .exceptionally(failure -> {
                    LOG.warn("Failed to check the pending transactional message at position {}", half.position(), failure);
                    return null;
                });
        readers.read(question, scratch -> read(half, scratch));
    }

    private StoredMessage read(io.ternmq.broker.record.HalfMessage half, ReadScratch scratch) {
        HalfMessageCopier.Question question =
                new HalfMessageCopier(access.shard().reader(), scratch).question(half);
        if (question == null) {
            throw new IllegalStateException("the half message is unreadable");
        }
        return stored.of(question.message(), 1);
    }

    private void checkSoon(io.ternmq.broker.record.HalfMessage half, StoredMessage message) {
        try {
            checks.execute(() -> check(half, message));
        } catch (RejectedExecutionException closed) {
            LOG.debug("Closing: message {} will be checked after the next start", message.id());
        }
    }

    private void check(io.ternmq.broker.record.HalfMessage half, StoredMessage message) {
        String group = options.transactions().orElseThrow().producerGroup();
        if (!group.equals(half.producerGroup())) {
            return; // belongs to another application that used this directory earlier
        }
        if (EngineMQ.isOpen(message)) {
            CompletableFuture<Void> unused = end(half.id(), half.offset(), half.producerGroup(), Verdict.WORKING);
            return;
        }
        Decision decision = EngineMQ.check(message, options);
        if (decision != Decision.UNKNOWN) {
            CompletableFuture<Void> unused = end(half.id(), half.offset(), half.producerGroup(), verdict(decision));
        }
    }

    @Override
    public void close() {
        checks.shutdown();
    }
}
