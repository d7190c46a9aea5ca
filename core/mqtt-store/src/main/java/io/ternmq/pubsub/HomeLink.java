package io.ternmq.pubsub;

import io.ternmq.broker.core.PeerShardReader;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.limit.RateLimitedLog;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.state.StateType;
import io.ternmq.pubsub.legacy.HomeRowsText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ordered stream of MQTT writes to one shard other than the metadata shard, called the target shard here.
 *
 * <p>The link is opened before the first write, after a leader change in the target shard, and after any unknown
 * outcome. Opening has three steps. First, a new epoch is stored in the metadata shard, which only the metadata
 * shard's leader can do. Second, the target shard begins to reject (fence) writes of older epochs. Third, the target
 * shard's rows are loaded.
 *
 * <p>While the link is open, the sessions therefore know exactly which receipts and retained messages the target shard
 * has. While it is not open, writes are queued; their publishers have already charged them to the memory budget.
 */
final class HomeLink {
    private static final Logger LOG = LoggerFactory.getLogger(HomeLink.class);

    /**
     * The key prefix of the row that stores the link's latest epoch. If that row is missing, the target shard has
     * never been written to.
     */
    private static final StateType<Long> EPOCHS = StateType.of(StateKind.MQTT_LINK_EPOCH, Long.class);

    private static final int ATTEMPTS_MAX = 50;
    private static final long FENCED_RETRY_MS = 100;
    private static final long FAILED_RETRY_MS = 1_000;
    private static final long LEADER_WAIT_MS = 25;
    private static final int LEADER_WAITS_MAX = 200;

    private final PubSubContext context;
    private final StateStore store;
    private final ShardHandle shard;
    private final RateLimitedLog warnings;
    private final Deque<Write> held = new ArrayDeque<>();
    private final List<Write> fenced = new ArrayList<>();

    /**
     * The publishers that had a write with an unknown outcome. Their queued writes are failed, so that they cannot
     * overtake that write.
     */
    private final Set<String> interrupted = new HashSet<>();

    private Publisher.RowListener listener = rows -> {};
    private Runnable onAcknowledged = () -> {};
    private State state = State.UNUSED;
    private boolean wasLoaded;
    private boolean hasFailed;
    private long epoch;
    private long sentCount;
    private long completedCount;
    private long epochFirstCount;
    private long lastRetainingCount;
    private long acknowledgedTo = PeerShardReader.NOT_OPEN;
    private long awaitedCount;
    private @Nullable Runnable awaiting;

    private enum State {
        /** The target shard has no MQTT rows yet. The first write opens the link. */
        UNUSED,
        OPENING,
        OPEN,
        /** The epoch has ended. The link is reopened once the writes in flight have completed. */
        DRAINING,
        /** Opening failed, and is repeated after a delay or by the next write. */
        FAILED
    }

    HomeLink(PubSubContext context, StateStore store, ShardHandle shard) {
        this.context = context;
        this.store = store;
        this.shard = shard;
        this.warnings = new RateLimitedLog(LOG, context::nowMs);
    }

    void start(Publisher.RowListener rowListener) {
        listener = rowListener;
        Long stored = store.table().get(EPOCHS.key(Integer.toString(shard.number())));
        if (stored != null) {
            epoch = stored;

            open();
        }
    }

    ShardHandle shard() {
        return shard;
    }

    /**
     * Returns whether the listener has received all of the shard's MQTT key-value entries, apart from writes in flight.
     */
    boolean isLoaded() {
        return state == State.UNUSED || state == State.OPEN;
    }

    /**
     * Returns whether the shard's rows are being loaded, so that a caller should wait for them. False after a failed
     * attempt to open the link, until an attempt succeeds.
     */
    boolean isLoading() {
        return !hasFailed && (state == State.OPENING || state == State.DRAINING);
    }

    /** Returns a log position that is past every message whose write was acknowledged through this link. */
    long acknowledgedTo() {
        return acknowledgedTo;
    }

    void onAcknowledged(Runnable step) {
        onAcknowledged = step;
    }

    /**
     * Runs the step once all writes of retained messages that are in flight now have completed. Only one step can be
     * waiting at a time.
     */
    void afterRetained(Runnable step) {
        if (completedCount >= lastRetainingCount) {
            step.run();
        } else {
            awaitedCount = lastRetainingCount;
            awaiting = step;
        }
    }

    /**
     * Writes a change after all changes that were submitted before it.
     *
     * @param publisher the client id, or an empty string for the server's own changes
     * @param isNeeded evaluated just before each attempt, when all of the shard's rows are known; if it returns false,
     *     the write succeeds without being sent
     */
    void write(
            String publisher, HomeChange change, BooleanSupplier isNeeded, Callback<HomeChange.HomeResult> callback) {
        held.add(new Write(publisher, change, isNeeded, callback));
        if (state == State.UNUSED || state == State.FAILED) {
            open();
        } else {
            sendHeld();
        }
    }

    private void sendHeld() {
        while (state == State.OPEN && !held.isEmpty()) {
            held.remove().send();
        }
    }

    private void open() {
        state = State.OPENING;
        awaitLeader(LEADER_WAITS_MAX);
    }

    /**
     * Waits a limited time for the shard to have a leader. It may have none yet because the shards of a server start
     * one after another, or because an election is running.
     */
    private void awaitLeader(int waitsLeft) {
        if (shard.state() != ShardHandle.State.LEADERLESS) {
            fence();
        } else if (waitsLeft > 0) {
            context.later(LEADER_WAIT_MS, () -> awaitLeader(waitsLeft - 1));
        } else {
            epoch++;
            new Opening().onUnknown(shard.brokerName() + " has no leader");
        }
    }

    private void fence() {
        epoch++;
        AtomicBatch batch = store.newBatch();
        batch.put(EPOCHS.key(Integer.toString(shard.number())), epoch);
        Opening opening = new Opening();
        store.store(batch, opening.after(stored -> call(new OpenHome(epoch), opening.after(opening::onFenced))));
    }

    private <R> void call(ShardRequest<R> request, Callback<R> callback) {
        var _ = shard.call(context, request, callback);
    }

    private final class Opening implements Callback<ReadHomeRows.RowPage> {
        private final StateTable rows = new StateTable();

        void onFenced(Long current) {
            // A higher epoch in the target shard means that a forced recovery truncated the metadata shard's log.
            if (current > epoch) {
                epoch = current;
                open();
            } else {
                call(new ReadHomeRows(""), this);
            }
        }

        @Override
        public void onSuccess(ReadHomeRows.RowPage page) {
            if (page.rows().isEmpty()) {
                listener.onRows(new HomeRows(shard.number(), rows));
                epochFirstCount = sentCount;
                state = State.OPEN;
                wasLoaded = true;
                hasFailed = false;
                sendHeld();
            } else {
                HomeRowsText.parse(page.rows(), rows);
                call(new ReadHomeRows(page.lastKey()), this);
            }
        }

        @Override
        public void onRejected(RejectedException rejection) {
            onUnknown(rejection.detail());
        }

        /**
         * Opening failed. Queued writes get an unknown outcome, not a rejection: a queued write may be a repeat of one
         * that is already stored, and a rejection would promise that nothing was stored.
         */
        @Override
        public void onUnknown(String detail) {
            if (context.isOpen()) {
                warnings.warn("open", "MQTT clients cannot publish to " + shard.brokerName() + " for now: " + detail);
            }
            // The rows were never loaded, so serve retained messages from this node's replica instead.
            if (!wasLoaded) {
                StateTable replica = shard.catalog().table();
                var retained = new StateTable();
                replica.ids(StateKind.MQTT_RETAINED).forEach(id -> retained.apply(id, replica.value(id)));
                listener.onRows(new HomeRows(shard.number(), retained));
            }
            state = State.FAILED;
            hasFailed = true;
            List<Write> failed = List.copyOf(held);
            held.clear();
            failed.forEach(write -> write.callback.onUnknown(detail));
            long failedEpoch = epoch;
            context.later(FAILED_RETRY_MS, () -> {
                if (state == State.FAILED && epoch == failedEpoch) {
                    open();
                }
            });
        }
    }

    private void onCompleted() {
        completedCount++;
        Runnable step = awaiting;
        if (step != null && completedCount >= awaitedCount) {
            awaiting = null;
            step.run();
        }
        if (state == State.DRAINING && completedCount == sentCount) {
            reopen();
        }
    }

    private void reopen() {
        state = State.OPENING;
        fenced.sort(Comparator.comparingLong(write -> write.number));
        boolean isRepeated = !fenced.isEmpty() && fenced.get(0).attempts > 1;
        List<Write> waiting = new ArrayList<>(fenced);
        waiting.addAll(held);
        fenced.clear();
        held.clear();
        List<Write> failed = new ArrayList<>();
        for (Write write : waiting) {
            if (write.attempts >= ATTEMPTS_MAX) {
                interrupted.add(write.publisher);
            }
            (interrupted.contains(write.publisher) ? failed : held).add(write);
        }
        interrupted.clear();
        failed.forEach(write -> write.callback.onUnknown("the writes to " + shard.brokerName() + " were interrupted"));
        context.later(isRepeated ? FENCED_RETRY_MS : 0, this::open);
    }

    private final class Write implements Callback<HomeChange.HomeResult> {
        private final String publisher;
        private final HomeChange change;
        private final BooleanSupplier isNeeded;
        private final Callback<HomeChange.HomeResult> callback;
        private long number;
        private int attempts;
        private boolean isBeingSent;

        Write(String publisher, HomeChange change, BooleanSupplier isNeeded, Callback<HomeChange.HomeResult> callback) {
            this.publisher = publisher;
            this.change = change;
            this.isNeeded = isNeeded;
            this.callback = callback;
        }

        void send() {
            if (!isNeeded.getAsBoolean()) {
                callback.onSuccess(HomeChange.HomeResult.DONE);
                return;
            }
            attempts++;
            number = sentCount++;
            if (change instanceof HomeChange.RetainMessage
                    || (change instanceof HomeChange.AppendMessage append
                            && append.publication().retains())) {
                lastRetainingCount = sentCount;
            }
            isBeingSent = true;
            call(new WriteHome(epoch, number - epochFirstCount, change), this);
            isBeingSent = false;
        }

        @Override
        public void onSuccess(HomeChange.HomeResult result) {
            if (result.isFenced()) {
                state = State.DRAINING;
                fenced.add(this);
                onCompleted();
                return;
            }
            if (result.position() >= 0) {
                acknowledgedTo = Math.max(acknowledgedTo, result.position() + 1);
            }
            complete(() -> callback.onSuccess(result));
            onAcknowledged.run();
        }

        @Override
        public void onRejected(RejectedException rejection) {
            // An immediate BUSY means that the link or the shard's command queue is full. The publisher retries later.
            boolean isOverloaded = isBeingSent && rejection.errorCode() == ErrorCode.BUSY;
            if (rejection.errorCode() == ErrorCode.STOPPED || isOverloaded) {
                interrupt();
            }
            complete(() -> callback.onRejected(rejection));
        }

        @Override
        public void onUnknown(String detail) {
            interrupt();
            complete(() -> callback.onUnknown(detail));
        }

        private void interrupt() {
            state = State.DRAINING;
            interrupted.add(publisher);
        }

        private void complete(Runnable outcome) {
            try {
                outcome.run();
            } finally {
                onCompleted();
            }
        }
    }
}
