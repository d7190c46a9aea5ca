package io.ternmq.protocol.permit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ternmq.protocol.permit.PermitGrant.KeyGrant;
import io.ternmq.protocol.permit.PermitReport.KeyReport;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** What a holder has borrowed for one key, and how much of it the key uses. */
final class Loan {

    /** Demand is the peak of this period and the one before, so that a busy key keeps its permits between messages. */
    private static final long PERIOD_MS = 200;

    /** How long a key that gets no delivery may keep other keys from asking, if it can expect one, and if not. */
    private static final long ASKING_MS = 10_000;

    private static final long ASKING_IN_VAIN_MS = 1_000;

    final String name;
    private final long key;
    private PermitLimit limit = PermitLimit.NONE;
    private int leased;
    private int waiting;
    private int permits;
    private int tokens;
    private int reportedTokens;
    private int returnedTokens;
    private boolean isContended;
    private boolean hasDelivered;
    private boolean wasShort;
    private boolean isAsking;
    private long askingSinceMs;
    private Use use = new Use();
    private Use earlierUse = use;
    private long periodMs;

    private static final class Use {
        int leasedMax;
        int messagesMax;
        int deliveries;
    }

    Loan(String name) {
        this.name = name;
        this.key = hash(name);
    }

    /** Senders choose the names, and must not be able to find one that takes another key's permits. */
    private static long hash(String name) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name.getBytes(UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns whether the ledger should hear of the change at once. */
    boolean update(PermitLimit newLimit, int newLeased, int newWaiting) {
        boolean frees = isContended && newLeased < leased && (leased > permits || newWaiting == 0);
        limit = newLimit;
        leased = newLeased;
        waiting = newWaiting;
        measure();
        return frees || (isShort() && !wasShort);
    }

    private void measure() {
        use.leasedMax = Math.max(use.leasedMax, leased);
        use.messagesMax = Math.max(use.messagesMax, leased + waiting);
    }

    boolean allows() {
        return limit.isCoveredBy(permits - leased, tokens);
    }

    /** Returns whether a message waits for something that only the ledger can give. */
    boolean isShort() {
        return waiting > 0 && !allows() && (limit.permits() == 0 || leased < limit.permits());
    }

    boolean isWaiting() {
        return waiting > 0;
    }

    boolean holdsAny() {
        return (leased > 0 && limit.permits() > 0) || permits > 0 || tokens > 0 || returnedTokens > 0;
    }

    void onDelivered() {
        tokens = Math.max(0, tokens - 1);
        hasDelivered = true;
        use.deliveries++;
    }

    void refund() {
        tokens = Math.min(limit.burst(), tokens + 1);
    }

    boolean isAsking() {
        return isAsking;
    }

    void setAsking(boolean asks, long nowMs) {
        isAsking = asks;
        askingSinceMs = nowMs;
    }

    /** Returns whether the key should make room for one that has not asked yet. */
    boolean hasHadItsChance(long nowMs) {
        return hasDelivered
                || waiting == 0
                || Math.abs(nowMs - askingSinceMs) >= (allows() || isContended ? ASKING_MS : ASKING_IN_VAIN_MS);
    }

    /** Gives up what the key has no use for, and describes the rest. */
    KeyReport report(boolean hasConsumers, long nowMs) {
        if (Math.abs(nowMs - periodMs) >= PERIOD_MS) {
            periodMs = nowMs;
            earlierUse = use;
            use = new Use();
            measure();
        }
        int messages = isContended ? leased + waiting : Math.max(use.messagesMax, earlierUse.messagesMax);
        int wanted = Math.min(limit.permits(), isAsking ? messages : 0);
        int needed = Math.min(wanted, hasConsumers ? Math.max(use.leasedMax, earlierUse.leasedMax) + 1 : leased);
        int expected = isContended ? 0 : use.deliveries + earlierUse.deliveries;
        int wantedTokens = Math.min(limit.burst(), isAsking ? waiting + expected : 0);
        permits = Math.min(permits, wanted);
        returnTokens(tokens - wantedTokens);
        var report = new KeyReport(
                key,
                limit,
                new PermitDemand(limit.permits() == 0 ? 0 : Math.max(leased, permits), needed, wanted),
                new PermitDemand(tokens, hasConsumers ? wantedTokens : 0, wantedTokens),
                returnedTokens,
                hasDelivered);
        reportedTokens = tokens;
        returnedTokens = 0;
        hasDelivered = false;
        wasShort = isShort();
        return report;
    }

    /** Returns whether the key has given something back, which the ledger should hear at once. */
    boolean apply(KeyGrant grant) {
        boolean frees = Math.max(grant.permits(), leased) < permits;
        permits = grant.permits();
        isContended = grant.isContended();
        // The key may have spent tokens since its report, so only the difference applies.
        tokens += Math.max(0, grant.tokens() - reportedTokens);
        returnTokens(reportedTokens - grant.tokens());
        wasShort &= isShort();
        return frees || returnedTokens > 0;
    }

    private void returnTokens(int count) {
        int returned = Math.max(0, Math.min(tokens, count));
        tokens -= returned;
        returnedTokens += returned;
    }

    void forfeit() {
        permits = 0;
        tokens = 0;
        returnedTokens = 0;
    }
}
