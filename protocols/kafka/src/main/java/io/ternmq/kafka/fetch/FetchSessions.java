package io.ternmq.kafka.fetch;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.kafka.connection.KafkaConnection;
import io.ternmq.protocol.limit.Charge;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryUse;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Gives the fetch sessions of a node their ids and their memory. A session only saves bandwidth, so all together get a
 * small part of the budget, and leave the rest to state that clients cannot do without. Thread-safe.
 */
final class FetchSessions {
    private static final int BUDGET_DIVISOR = 10;

    /** One session gets at most this fraction of the memory for all. */
    private static final int SESSION_DIVISOR = 4;

    private final MemoryAccount memory;
    private final long bytesMax;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicInteger lastId = new AtomicInteger();

    FetchSessions(MemoryAccount memory) {
        this.memory = memory;
        this.bytesMax = memory.budget().sizeBytes() / BUDGET_DIVISOR;
    }

    Slot of(KafkaConnection connection) {
        return connection.attachment(Slot.class, () -> {
            var slot = new Slot(connection);
            connection.onClose(slot::close);
            return slot;
        });
    }

    /** Holds the session of one connection. Confined to its event loop. */
    final class Slot {
        private final Charge charge = memory.newCharge(MemoryUse.SUBSCRIPTIONS);
        private final KafkaConnection connection;
        private @Nullable FetchSession session;

        private Slot(KafkaConnection connection) {
            this.connection = connection;
        }

        @Nullable
        FetchSession find(int id) {
            return session != null && session.id() == id ? session : null;
        }

        /** Replaces the connection's session with an empty one. Call {@link #keepIfRoom} after filling it. */
        FetchSession open(boolean isById) {
            session = new FetchSession(lastId.updateAndGet(id -> id % Integer.MAX_VALUE + 1), isById);
            return session;
        }

        /** Charges the session's present size, and returns it. Closes it and returns null if it is empty or too large. */
        @Nullable
        FetchSession keepIfRoom() {
            if (session == null || session.isEmpty() || !tryResize(session.heapBytes())) {
                close();
            }
            return session;
        }

        private boolean tryResize(long bytes) {
            long growth = bytes - charge.bytes();
            if (growth == 0) {
                return true;
            }
            boolean fits = (usedBytes.addAndGet(growth) <= bytesMax || growth < 0)
                    && bytes <= bytesMax / SESSION_DIVISOR
                    && charge.tryAdd(connection.owner(), growth);
            if (!fits) {
                usedBytes.addAndGet(-growth);
                connection.hit(LimitKind.KAFKA_FETCH_SESSIONS);
            }
            return fits;
        }

        void close() {
            session = null;
            usedBytes.addAndGet(-charge.bytes());
            memory.disown(MemoryUse.SUBSCRIPTIONS, connection.owner(), charge.bytes());
            charge.resize(0);
        }
    }
}
