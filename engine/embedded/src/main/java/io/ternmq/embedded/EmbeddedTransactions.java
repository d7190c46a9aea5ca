package io.ternmq.embedded;

import io.ternmq.Partition;
import io.ternmq.SendReceipt;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.embedded.message.EmbeddedMessageDecoder;
import io.ternmq.engine.DaemonThreads;
import io.ternmq.engine.HalfMessageHandle;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.engine.StoredMessage;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.runtime.EngineMQ;
import io.ternmq.shard.record.HalfMessage;
import io.ternmq.shard.transaction.HalfMessageCopier;
import io.ternmq.spi.OpenOptions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares and ends transactions, and calls the application's checker for transactions that a crash left pending.
 * Thread-safe.
 */
final class EmbeddedTransactions implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedTransactions.class);

    private final EmbeddedShardAccess access;
    private final EmbeddedNode node;
    private final Sends sends;
    private final ReaderThreads readers;
    private final EmbeddedMessageDecoder stored;
    private final OpenOptions options;
    private final ExecutorService checks =
            Executors.newSingleThreadExecutor(DaemonThreads.named("ternmq-transactions"));

    EmbeddedTransactions(
            EmbeddedShardAccess access,
            EmbeddedNode node,
            Sends sends,
            ReaderThreads readers,
            EmbeddedMessageDecoder stored,
            OpenOptions options) {
        this.access = access;
        this.node = node;
        this.sends = sends;
        this.readers = readers;
        this.stored = stored;
        this.options = options;
        if (options.transactions().isPresent()) {
            access.shard().transactions().setCheckHook(this::requestCheck);
        }
    }

    CompletableFuture<HalfMessageHandle> prepare(Partition partition, OutgoingMessage message) {
        String group = options.transactions().orElseThrow().producerGroup();
        return sends.send(partition, message, Map.of(PropertyNames.TRANSACTION_PREPARED, "true"), group, half -> {
            return new Half(this, Sends.receipt(partition, message, half, 0), half.position(0), half.offset(0), group);
        });
    }

    private record Half(EmbeddedTransactions owner, SendReceipt receipt, long id, long offset, String group)
            implements HalfMessageHandle {
        @Override
        public CompletableFuture<Void> end(Decision decision) {
            return owner.endTransaction(id, offset, group, decision);
        }
    }

    private CompletableFuture<Void> endTransaction(long id, long offset, String group, Decision decision) {
        return AsyncCalls.<Boolean>call(result -> node.messaging()
                        .endTransaction(
                                node.client(),
                                node.client().shard(),
                                id,
                                offset,
                                group,
                                decision == Decision.COMMIT,
                                result))
                .thenAccept(ended -> {});
    }

    /** Called on the shard thread; hands the transaction check to a reader thread. */
    private void requestCheck(HalfMessage half) {
        CompletableFuture<StoredMessage> copied = new CompletableFuture<>();
        CompletableFuture<Void> _ = copied.thenAccept(message -> scheduleCheck(half, message))
                .exceptionally(failure -> {
                    LOG.warn(
                            "Failed to check the pending transactional message at position {}",
                            half.position(),
                            failure);
                    return null;
                });
        readers.read(copied, scratch -> read(half, scratch));
    }

    private StoredMessage read(HalfMessage half, ReadScratch scratch) {
        HalfMessageCopier.CheckRequest checkRequest =
                new HalfMessageCopier(access.shard().reader(), scratch).checkRequest(half);
        if (checkRequest == null) {
            throw new IllegalStateException("the half message is unreadable");
        }
        return stored.of(checkRequest.message(), 1);
    }

    private void scheduleCheck(HalfMessage half, StoredMessage message) {
        try {
            checks.execute(() -> check(half, message));
        } catch (RejectedExecutionException closed) {
            LOG.debug("Closing: message {} will be checked after the next start", message.id());
        }
    }

    private void check(HalfMessage half, StoredMessage message) {
        String group = options.transactions().orElseThrow().producerGroup();
        if (!group.equals(half.producerGroup())) {
            return; // the message belongs to another application that used this directory earlier
        }
        if (EngineMQ.isOpen(message)) {
            CompletableFuture<Boolean> _ = AsyncCalls.call(result -> node.messaging()
                    .extendTransaction(node.client(), node.client().shard(), half.id(), half.offset(), group, result));
            return;
        }
        Decision decision = EngineMQ.check(message, options);
        if (decision != Decision.UNKNOWN) {
            var _ = endTransaction(half.id(), half.offset(), half.producerGroup(), decision);
        }
    }

    @Override
    public void close() {
        checks.shutdown();
    }
}
