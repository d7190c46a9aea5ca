package io.ternmq.protocol.window;

import io.ternmq.admin.common.FairPolicy;
import io.ternmq.admin.common.KeyRule;
import io.ternmq.protocol.permit.PermitHolder;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The turns and limits of a group's fair keys, which the group's {@linkplain DeliveryWindow windows} share.
 *
 * <p>Turns follow self-clocked fair queueing: a delivery moves its key one round ahead, divided by its weight. A new key
 * joins one round after the current turn, so it waits for at most one round, and a stream of new keys starves no old
 * one. A key is in memory only while it has messages in a window or parked, or while its rate must be remembered. Not
 * thread-safe.
 */
public final class FairKeys {

    /** With this many keys that are kept only for their rate, no further key is admitted until some have expired. */
    public static final int IDLE_MAX = 20_000;

    private static final long ROUND = 100L * KeyRule.WEIGHT_MAX;

    private final Listener listener;
    private final Map<String, FairKeyState> byName = new HashMap<>();
    private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueMs));
    private FairPolicy policy;
    private @Nullable PermitHolder permits;
    private long nowMs;
    private long wakeMs = Long.MAX_VALUE;
    private long consumersWakeMs = Long.MAX_VALUE;
    private long turn;
    private int activeCount;

    /** The engine's part. It must not call back into a window. */
    public interface Listener {
        /** Called when a limit or a pause no longer holds a message back. */
        void onDeliverable();

        /** Asks for a call of {@link #advanceTo} at this time. */
        void wakeAt(long timeMs);

        /** Called when {@link #IDLE_MAX} or the limit of parked keys delays messages. */
        void onTooManyKeys();
    }

    private record Timer(long dueMs, FairKeyState key) {}

    public FairKeys(FairPolicy policy, Listener listener) {
        this.policy = policy;
        this.listener = listener;
    }

    public FairPolicy policy() {
        return policy;
    }

    /** Applies a policy, unless it names another header and so needs a new instance. Returns whether it was applied. */
    public boolean setPolicy(FairPolicy newPolicy) {
        if (!newPolicy.header().equals(policy.header())) {
            return false;
        }
        if (!newPolicy.equals(policy)) {
            policy = newPolicy;
            timers.clear();
            for (FairKeyState key : List.copyOf(byName.values())) {
                key.hasTimer = false;
                key.setRule(policy.rule(key.name));
                updateLoan(key);
                onChanged(key);
            }
        }
        return true;
    }

    /**
     * Makes the limits hold together with the group's other shards or processes. A key with a limit then delivers only
     * what the returned holder has borrowed, and the caller runs its exchanges.
     *
     * @param onDue see {@link PermitHolder}
     */
    public PermitHolder startBorrowing(Runnable onDue) {
        var holder = new PermitHolder(this::onLoanChanged, onDue);
        permits = holder;
        byName.values().forEach(this::onCounted);
        return holder;
    }

    public void stopBorrowing() {
        permits = null;
        List.copyOf(byName.values()).forEach(this::onChanged);
    }

    boolean hasPermit(FairKeyState key) {
        return permits == null || !key.rule.isLimited() || permits.allows(key.name);
    }

    /** Called when the key's leased or ready messages have changed. */
    void onCounted(FairKeyState key) {
        if (key.rule.isLimited()) {
            updateLoan(key);
        }
    }

    void onRefunded(FairKeyState key) {
        if (permits != null) {
            permits.refund(key.name);
        }
    }

    private void updateLoan(FairKeyState key) {
        if (permits != null) {
            boolean isLimited = key.rule.isLimited();
            permits.update(
                    key.name,
                    key.limit,
                    isLimited ? key.leasedCount : 0,
                    isLimited && !key.rule.paused() ? key.readyCount + key.stalledCount : 0);
        }
    }

    private void onLoanChanged(String name) {
        FairKeyState key = byName.get(name);
        if (key != null && !(key.suspended.isEmpty() && key.resting.isEmpty())) {
            onChanged(key);
        } else if (key != null && key.readyCount > 0 && key.mayDeliver()) {
            listener.onDeliverable(); // a throttled message is in no list
        }
    }

    /** Sets the time. Call before messages are selected. */
    public void advanceTo(long newNowMs) {
        nowMs = newNowMs;
        while (!timers.isEmpty() && timers.element().dueMs <= nowMs) {
            FairKeyState key = timers.remove().key;
            key.hasTimer = false;
            onChanged(key);
        }
        if (consumersWakeMs <= nowMs) {
            consumersWakeMs = Long.MAX_VALUE;
            listener.onDeliverable();
        }
        wakeMs = wakeMs <= nowMs ? Long.MAX_VALUE : wakeMs;
        requestWake();
    }

    long nowMs() {
        return nowMs;
    }

    /** Returns the number of keys in memory. */
    public int count() {
        return byName.size();
    }

    /** Returns the messages that each key has in the windows. */
    public Stream<KeyLag> lags() {
        return byName.values().stream()
                .filter(key -> key.messageCount > 0)
                .map(key -> new KeyLag(key.name, key.messageCount, key.leasedCount));
    }

    boolean admits(String name) {
        return byName.size() - activeCount < IDLE_MAX || byName.containsKey(name);
    }

    void onTooManyKeys() {
        listener.onTooManyKeys();
    }

    FairKeyState onAdded(String name) {
        FairKeyState key = activate(name);
        if (key.messageCount++ == 0) {
            key.turn = turn + ROUND / key.rule.weight() - 1; // before the keys that have just been served
        }
        return key;
    }

    FairKeyState onParked(String name) {
        FairKeyState key = activate(name);
        key.parkedCount++;
        return key;
    }

    private FairKeyState activate(String name) {
        FairKeyState key = byName.get(name);
        if (key == null) {
            key = new FairKeyState(this, name, policy.rule(name));
            byName.put(name, key);
        }
        activeCount += key.isIdle() ? 1 : 0;
        return key;
    }

    void onRemoved(FairKeyState key) {
        key.messageCount--;
        deactivateIfIdle(key);
    }

    void onUnparked(FairKeyState key) {
        key.parkedCount--;
        deactivateIfIdle(key);
    }

    private void deactivateIfIdle(FairKeyState key) {
        if (key.isIdle()) {
            activeCount--;
            onChanged(key);
        }
    }

    /** Wakes a parked backlog once its key's limits may allow a delivery. */
    void wakeWhenDue(FairKeyState key, FairReadAhead.Backlog backlog) {
        if (!key.resting.contains(backlog)) {
            key.resting.add(backlog);
        }
        if (key.allowedMs() > nowMs) {
            schedule(key, key.allowedMs());
        }
    }

    void wakeConsumersAt(long timeMs) {
        consumersWakeMs = Math.min(consumersWakeMs, timeMs);
        requestWake();
    }

    /** @param isItsTurn false for a message that only follows another one of its ordering key */
    void onDelivered(FairKeyState key, boolean isItsTurn) {
        turn = isItsTurn ? Math.max(turn, key.turn) : turn;
        key.turn = Math.max(turn, key.turn) + ROUND / key.rule.weight();
        key.onDelivered();
        if (permits != null) {
            permits.onDelivered(key.name);
        }
    }

    /** Resumes a key that may deliver again, forgets an idle one, or sets a timer for either. */
    void onChanged(FairKeyState key) {
        if (key.isIdle()) {
            forgetIfExpired(key);
            return;
        }
        boolean wakes = !key.resting.isEmpty() && key.isDue();
        if (wakes) {
            key.resting.forEach(FairReadAhead.Backlog::wake);
            key.resting.clear();
        }
        boolean resumes = !key.suspended.isEmpty() && key.mayDeliver();
        if (resumes) {
            key.suspended.forEach(ReadyLists.ReadyList::resume);
            key.suspended.clear();
        }
        if (wakes || resumes) {
            listener.onDeliverable();
        } else if (!(key.suspended.isEmpty() && key.resting.isEmpty()) && key.allowedMs() > nowMs) {
            schedule(key, key.allowedMs());
        }
    }

    private void forgetIfExpired(FairKeyState key) {
        long expiryMs = key.allowedMs() + FairKeyState.BURST_MS;
        if (expiryMs > nowMs) {
            schedule(key, expiryMs);
        } else if (byName.remove(key.name, key) && byName.size() - activeCount == IDLE_MAX - 1) {
            listener.onDeliverable();
        }
    }

    private void schedule(FairKeyState key, long dueMs) {
        if (!key.hasTimer) {
            key.hasTimer = true;
            timers.add(new Timer(dueMs, key));
            requestWake();
        }
    }

    private void requestWake() {
        long dueMs = timers.isEmpty() ? consumersWakeMs : Math.min(consumersWakeMs, timers.element().dueMs);
        if (dueMs < wakeMs) {
            wakeMs = dueMs;
            listener.wakeAt(wakeMs);
        }
    }
}
