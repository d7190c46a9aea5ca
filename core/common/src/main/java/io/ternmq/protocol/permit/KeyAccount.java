package io.ternmq.protocol.permit;

import io.ternmq.protocol.permit.PermitGrant.KeyGrant;
import io.ternmq.protocol.permit.PermitReport.KeyReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lends the permits and tokens of one key. Holders get equal shares, as far as they have demand. What cannot be divided
 * goes to the holders at the head of a queue, and the first of them moves to its end once it has had its turn. A limit
 * of 1 thus visits every holder.
 *
 * <p>A lent token stays in the key's bucket until it is spent. Holders that save tokens therefore cannot exceed the
 * burst together, and tokens need no expiry.
 */
final class KeyAccount {

    /** A permit is idle while it moves, so a turn lasts much longer than an exchange. */
    private static final long TURN_MS = 250;

    /** A holder whose consumers are busy with other keys gets this long for its first delivery. */
    private static final long UNUSED_TURN_MS = 1_000;

    /** The queue of holders. */
    final List<Share> shares = new ArrayList<>(1);

    long tokenNs;

    /** When the bucket will be full if no more tokens are spent. */
    long fullNs;

    /** One holder's part of the account. */
    static final class Share {
        final String holder;
        PermitDemand permits = PermitDemand.NONE;
        PermitDemand tokens = PermitDemand.NONE;

        /** When its turn began; 0 unless it can deliver at the head of the queue, while others wait. */
        long turnMs;

        boolean hasUsedTurn;

        Share(String holder) {
            this.holder = holder;
        }

        boolean hasNeed() {
            return permits.needed() > 0 || tokens.needed() > 0;
        }

        boolean isShort() {
            return permits.held() < permits.needed() || tokens.held() < tokens.needed();
        }
    }

    KeyAccount(long tokenNs, long fullNs) {
        this.tokenNs = tokenNs;
        this.fullNs = fullNs;
    }

    @Nullable
    Share shareOf(String holder) {
        for (Share share : shares) {
            if (share.holder.equals(holder)) {
                return share;
            }
        }
        return null;
    }

    void record(Share share, KeyReport report, long nowMs) {
        tokenNs = report.limit().tokenNs();
        int spent = share.tokens.held() - report.tokens().held() - report.returnedTokens();
        spend(spent, nowMs);
        // A known holder with more than it was lent has had a refund. A new one brings the tokens of an earlier ledger.
        if (spent < 0 && !share.tokens.equals(PermitDemand.NONE)) {
            fullNs += spent * tokenNs;
        }
        // A raised rate, or a clock that was set back, must not leave the bucket emptier than empty.
        fullNs = Math.min(fullNs, ns(nowMs) + report.limit().burst() * tokenNs);
        share.permits = report.permits();
        share.tokens = report.tokens();
        share.hasUsedTurn |= share.turnMs != 0 && report.hasDelivered();
    }

    void remove(Share share, long nowMs) {
        spend(share.tokens.held(), nowMs);
        shares.remove(share);
    }

    private void spend(int tokens, long nowMs) {
        if (tokens > 0) {
            fullNs = (long) Math.min(Long.MAX_VALUE / 2.0, (double) tokens * tokenNs) + Math.max(fullNs, ns(nowMs));
        }
    }

    /** Returns whether a new account would be the same. */
    boolean isUnused(long nowMs) {
        return shares.isEmpty() && fullNs <= ns(nowMs);
    }

    KeyGrant lend(Share share, PermitLimit limit, long nowMs) {
        if (share.turnMs != 0 && Math.abs(nowMs - share.turnMs) >= (share.hasUsedTurn ? TURN_MS : UNUSED_TURN_MS)) {
            shares.remove(share);
            shares.add(share);
            share.turnMs = 0;
        }
        int permits = portion(share, limit.permits(), each -> each.permits);
        share.permits = share.permits.afterGrant(permits);
        int tokens = portion(
                share,
                tokensInBucket(limit, nowMs),
                each -> limit.permits() > 0 && each.permits.held() == 0 ? each.tokens.withdrawn() : each.tokens);
        share.tokens = share.tokens.afterGrant(tokens);

        boolean isContended = shares.stream().anyMatch(other -> other != share && other.isShort());
        if (!isContended || !isFirstInNeed(share)) {
            share.turnMs = 0;
        } else if (share.turnMs == 0 && limit.isCoveredBy(permits, tokens)) {
            share.turnMs = nowMs;
            share.hasUsedTurn = false;
        }
        return new KeyGrant(permits, tokens, isContended);
    }

    private boolean isFirstInNeed(Share share) {
        return shares.stream().filter(Share::hasNeed).findFirst().orElse(null) == share;
    }

    private int tokensInBucket(PermitLimit limit, long nowMs) {
        long missingNs = Math.max(0, fullNs - ns(nowMs));
        return tokenNs == 0 ? 0 : (int) Math.max(0, limit.burst() - (missingNs + tokenNs - 1) / tokenNs);
    }

    /** Returns a holder's fair share of a total, but no more than the others have left free. */
    private int portion(Share share, int total, Function<Share, PermitDemand> kind) {
        if (total == 0) {
            return 0;
        }
        List<PermitDemand> demands = shares.stream().map(kind).toList();
        int[] portions = new int[demands.size()];
        int left = divide(total, demands, PermitDemand::needed, portions);
        int _ = divide(left, demands, PermitDemand::wanted, portions);
        int index = shares.indexOf(share);
        long heldByOthers = demands.stream().mapToLong(PermitDemand::held).sum()
                - demands.get(index).held();
        return (int) Math.max(0, Math.min(portions[index], total - heldByOthers));
    }

    /** Raises the portions evenly, each up to its ceiling, and returns what is left of the total. */
    private static int divide(
            int total, List<PermitDemand> demands, ToIntFunction<PermitDemand> ceiling, int[] portions) {
        int left = total;
        int before = -1;
        while (left > 0 && left != before) {
            before = left;
            int step = Math.max(1, left / portions.length);
            for (int i = 0; i < portions.length; i++) {
                int added =
                        Math.max(0, Math.min(Math.min(step, left), ceiling.applyAsInt(demands.get(i)) - portions[i]));
                portions[i] += added;
                left -= added;
            }
        }
        return left;
    }

    static long ns(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
