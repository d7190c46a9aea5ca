package io.ternmq.protocol.permit;

import io.ternmq.protocol.permit.PermitReport.KeyReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One holder's loans. The caller keeps it told of each key's messages, sends a {@link #report} whenever one
 * {@linkplain #delayMs is due}, and passes the outcome to {@link #onGrant}. Not thread-safe.
 */
public final class PermitHolder {

    /** The most keys that ask the ledger at once. If more have messages, they take turns. */
    static final int ASKING_MAX = 2_048;

    /** The most keys in a report. At half of this, no further key may ask until leases have ended. */
    static final int REPORTED_MAX = 32_768;

    private static final long STALL_MS = 10_000;
    private static final long CONSUMERS_GONE_MS = 10_000;

    /** The pauses between exchanges, which grow by a millisecond for every {@link #KEYS_PER_MS} keys. */
    private static final long URGENT_MS = 2;

    private static final long SHORT_MS = 25;
    private static final long HOLDING_MS = 100;
    private static final long IDLE_MS = 500;
    private static final int KEYS_PER_MS = 32;

    private final Consumer<String> listener;
    private final Runnable onDue;
    private final Map<String, Loan> loans = new HashMap<>();

    /** The loans that ask for or hold something. */
    private final Set<Loan> open = new LinkedHashSet<>();

    /** The loans that wait for their turn to ask. */
    private final Set<Loan> queued = new LinkedHashSet<>();

    private List<Loan> reported = List.of();
    private long sequence;
    private boolean isExchanging;
    private boolean isUrgent = true;
    private boolean isShort;
    private int failureCount;
    private long exchangedMs;
    private long receiveMs;
    private String obstacle = "";
    private long obstacleSinceMs;

    /**
     * @param listener gets the keys for which a report or a grant has changed the result of {@link #allows}
     * @param onDue runs when an {@link #update} has shortened {@link #delayMs}
     */
    public PermitHolder(Consumer<String> listener, Runnable onDue) {
        this.onDue = onDue;
        this.listener = listener;
    }

    /** Call whenever one of these values changes for a key that has a limit, or has just lost it. */
    public void update(String key, PermitLimit limit, int leased, int waiting) {
        boolean wasIdle = loans.isEmpty();
        Loan loan = leased + waiting == 0 ? loans.get(key) : loans.computeIfAbsent(key, Loan::new);
        if (loan != null) {
            if ((loan.update(limit, leased, waiting) || wasIdle) && !isUrgent) {
                isUrgent = true;
                onDue.run();
            }
            if (!loan.isAsking()) {
                file(loan);
            }
        }
    }

    /** Puts a loan that is not asking where it belongs. */
    private void file(Loan loan) {
        if (loan.holdsAny()) {
            open.add(loan);
        }
        if (loan.isWaiting()) {
            queued.add(loan);
        } else {
            queued.remove(loan);
            if (!open.contains(loan)) {
                loans.remove(loan.name);
            }
        }
    }

    /** Returns whether a key with a limit may deliver one more message. */
    public boolean allows(String key) {
        Loan loan = loans.get(key);
        return loan != null && loan.allows();
    }

    /** Spends a token. Call before the {@link #update} that counts the lease. */
    public void onDelivered(String key) {
        Loan loan = loans.get(key);
        if (loan != null) {
            loan.onDelivered();
        }
    }

    /** Takes back the token of a message that reached no consumer. Call while its lease still counts. */
    public void refund(String key) {
        Loan loan = loans.get(key);
        if (loan != null) {
            loan.refund();
            open.add(loan);
        }
    }

    /** Notes that a consumer asks for messages. A holder without consumers gets only what no other one needs. */
    public void onReceive(long nowMs) {
        receiveMs = nowMs;
    }

    private boolean hasConsumers(long nowMs) {
        return nowMs - receiveMs < CONSUMERS_GONE_MS;
    }

    /** Returns in how many milliseconds a report is due, or {@link Long#MAX_VALUE} if none is until a change. */
    public long delayMs(long nowMs) {
        if (isExchanging || (!isUrgent && failureCount == 0 && loans.isEmpty() && reported.isEmpty())) {
            return Long.MAX_VALUE;
        }
        return Math.max(0, pauseMs(nowMs) + reported.size() / KEYS_PER_MS - Math.abs(nowMs - exchangedMs));
    }

    private long pauseMs(long nowMs) {
        if (failureCount > 0) {
            return Math.min(IDLE_MS, SHORT_MS * failureCount);
        } else if (isUrgent) {
            return URGENT_MS;
        } else if (!hasConsumers(nowMs)) {
            return IDLE_MS;
        }
        return isShort ? SHORT_MS : HOLDING_MS;
    }

    /** Makes a report due, even if it would be empty. */
    public void requestReport() {
        isUrgent = true;
    }

    /** Begins an exchange. Returns nothing while a restart has left more keys with leases than a report can list. */
    public Optional<PermitReport> report(long nowMs) {
        admit(nowMs);
        List<Loan> listed = new ArrayList<>();
        List<KeyReport> keys = new ArrayList<>();
        for (Loan loan : List.copyOf(open)) {
            boolean allowed = loan.allows();
            KeyReport key = loan.report(hasConsumers(nowMs), nowMs);
            if (loan.holdsAny()
                    || key.returnedTokens() > 0
                    || key.permits().wanted() > 0
                    || key.tokens().wanted() > 0) {
                listed.add(loan);
                keys.add(key);
            } else {
                loan.setAsking(false, nowMs);
                open.remove(loan);
                file(loan);
            }
            notifyIfChanged(loan, allowed);
        }
        reported = listed;
        isUrgent = false;
        isExchanging = true;
        var report = new PermitReport(++sequence, keys);
        if (keys.size() > REPORTED_MAX) {
            onGrant(report, PermitGrant.rejected("more than " + REPORTED_MAX + " keys have leases"), nowMs);
            return Optional.empty();
        }
        return Optional.of(report);
    }

    /** Lets queued keys ask, if necessary in the place of keys that have had their chance. */
    private void admit(long nowMs) {
        if (queued.isEmpty()) {
            return;
        }
        List<Loan> asking = open.stream().filter(Loan::isAsking).toList();
        int room = ASKING_MAX - asking.size();
        int queuedCount = queued.size();
        for (Loan loan : asking) {
            if (room < queuedCount && loan.hasHadItsChance(nowMs)) {
                loan.setAsking(false, nowMs);
                file(loan);
                room++;
            }
        }
        for (Iterator<Loan> next = queued.iterator();
                room > 0 && next.hasNext() && open.size() < REPORTED_MAX / 2;
                room--) {
            Loan loan = next.next();
            next.remove();
            loan.setAsking(true, nowMs);
            open.remove(loan); // so that the keys that have asked longest make room first
            open.add(loan);
        }
    }

    /** Ends an exchange. Returns false, and changes nothing, if that exchange has already ended. */
    public boolean onGrant(PermitReport report, PermitGrant grant, long nowMs) {
        if (!isExchanging || report.sequence() != sequence) {
            return false;
        }
        isExchanging = false;
        exchangedMs = nowMs;
        failureCount = grant.isAccepted() ? 0 : failureCount + 1;
        for (int i = 0; i < grant.keys().size(); i++) {
            Loan loan = reported.get(i);
            boolean allowed = loan.allows();
            isUrgent |= loan.apply(grant.keys().get(i));
            notifyIfChanged(loan, allowed);
        }
        isShort = !queued.isEmpty() || reported.stream().anyMatch(Loan::isShort);
        if (obstacle.isEmpty()) {
            obstacleSinceMs = nowMs;
        }
        obstacle = isShort && hasConsumers(nowMs) ? grant.obstacle() : "";
        return true;
    }

    /** Ignores the grant that may be on its way, and reports again. */
    public void restartExchange() {
        isExchanging = false;
        isUrgent = true;
        failureCount = 0;
    }

    /** Stops using all permits and tokens, without giving them back. */
    public void forfeit() {
        restartExchange();
        for (Loan loan : List.copyOf(open)) {
            boolean allowed = loan.allows();
            loan.forfeit();
            notifyIfChanged(loan, allowed);
        }
    }

    private void notifyIfChanged(Loan loan, boolean allowed) {
        if (loan.allows() != allowed) {
            listener.accept(loan.name);
        }
    }

    /** Returns why messages have long been waiting for something other than their key's limit. */
    public Optional<String> stall(long nowMs) {
        return obstacle.isEmpty() || nowMs - obstacleSinceMs < STALL_MS ? Optional.empty() : Optional.of(obstacle);
    }
}
