package io.ternmq.http.call;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryAccount;
import io.ternmq.protocol.limit.MemoryBudget;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.message.MessageRecordLayout;
import io.ternmq.protocol.request.RejectedException;

/**
 * Charges each request to the memory budget, from its first byte until its response. Thread-safe.
 *
 * <p>Two bounded exceptions keep the server usable when the budget is exhausted. A few small requests are always
 * admitted, so that uploads cannot lock out operators. One large request at a time is also always admitted.
 */
public final class HttpMemory {
    /**
     * How many copies of a body are in memory at once: the request, the messages extracted from it, and the log
     * records of those messages.
     */
    public static final int BODY_COPIES = 3;

    /** The memory threshold between small and large requests. */
    private static final int SMALL_BYTES_MAX = 64 * 1024;

    private static final int SMALL_OVERDRAFT_BYTES = 2 * 1024 * 1024;
    private static final long LARGEST_MESSAGE_BYTES =
            (long) BODY_COPIES * (MessageRecordLayout.BODY_BYTES_MAX + SMALL_BYTES_MAX);

    private final MemoryAccount account;
    private final long requestBytesMax;

    /**
     * The memory that must remain free when a large request is admitted, so that already admitted requests can still
     * parse their bodies.
     */
    private final long parsingMarginBytes;

    private long smallBytes;
    private long largeBytes;

    public HttpMemory(MemoryAccount account) {
        long budgetBytes = account.budget().sizeBytes();
        this.account = account;
        this.requestBytesMax = Math.max(LARGEST_MESSAGE_BYTES, budgetBytes / 100 * 45);

        this.parsingMarginBytes = budgetBytes / 10;
    }

    /** Returns an empty reservation, which the caller must close. */
    public Reservation newReservation(Owner owner) {
        return new Reservation(owner);
    }

    private synchronized boolean resize(Owner owner, long fromBytes, long toBytes) {
        long otherSmall = smallBytes - (fromBytes <= SMALL_BYTES_MAX ? fromBytes : 0);
        long otherLarge = largeBytes - (fromBytes <= SMALL_BYTES_MAX ? 0 : fromBytes);
        boolean isSmall = toBytes <= SMALL_BYTES_MAX;
        boolean mayOverdraw = isSmall
                ? otherSmall + toBytes <= SMALL_OVERDRAFT_BYTES
                : otherLarge == 0 && toBytes <= LARGEST_MESSAGE_BYTES;
        long marginBytes = fromBytes == 0 && !isSmall && otherLarge > 0 ? parsingMarginBytes : 0;
        if (toBytes <= fromBytes) {
            account.disown(MemoryUse.REQUESTS, owner, fromBytes - toBytes);
        } else if (account.admits(MemoryUse.REQUESTS, owner, toBytes - fromBytes + marginBytes)) {
            account.disown(MemoryUse.REQUESTS, owner, marginBytes);
        } else if (!mayOverdraw) {
            return false;
        }
        account.charge(MemoryUse.REQUESTS, toBytes - fromBytes);
        smallBytes = otherSmall + (isSmall ? toBytes : 0);
        largeBytes = otherLarge + (isSmall ? 0 : toBytes);
        return true;
    }

    /** The memory of one request. Not thread-safe. */
    public final class Reservation implements AutoCloseable {
        private final Owner owner;
        private long heldBytes;
        private boolean isClosed;

        private Reservation(Owner owner) {
            this.owner = owner;
        }

        /**
         * @return false if the budget is exhausted or this reservation is closed
         * @throws ProblemException with 413 if the bytes could never fit
         */
        public boolean tryAdd(long bytes) {
            if (heldBytes + bytes > requestBytesMax) {
                throw tooLarge(
                        "body: needs more than " + requestBytesMax + " bytes of memory (expected: fewer or smaller"
                                + " values, or a larger " + MemoryBudget.SETTING + ")");
            }
            if (isClosed || !resize(owner, heldBytes, heldBytes + bytes)) {
                return false;
            }
            heldBytes += bytes;
            return true;
        }

        /** @throws ProblemException with 429 or 413 if the bytes cannot be added */
        public void add(long bytes) {
            if (!tryAdd(bytes)) {
                throw new ProblemException(reject());
            }
        }

        /** Counts the rejection of a request that can never fit, and returns it. */
        public ProblemException tooLarge(String detail) {
            account.limits().hit(LimitKind.REQUEST_SIZE, "");
            return ProblemException.tooLarge(detail);
        }

        /** Logs the rejection for lack of memory and returns the problem to respond with. */
        public Problem reject() {
            return Problem.of(RejectedException.overBudget(account, MemoryUse.REQUESTS, owner));
        }

        @Override
        public void close() {
            isClosed = true;
            var _ = resize(owner, heldBytes, 0);
            heldBytes = 0;
        }
    }
}
