package io.ternmq.protocol.permit;

import io.ternmq.protocol.permit.KeyAccount.Share;
import io.ternmq.protocol.permit.PermitGrant.KeyGrant;
import io.ternmq.protocol.permit.PermitReport.KeyReport;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records which holder has the permits and tokens of a group's keys. A holder that stops reporting keeps them, because
 * its consumers may still be working. Only the caller can know when to {@link #remove} it. Not thread-safe.
 */
public final class PermitLedger {

    /** The most accounts and shares together. Further keys wait, unless they already have leases. */
    static final int ENTRIES_MAX = 65_536;

    /** After this long without a report, nothing more is set aside for a holder. */
    public static final long SILENCE_MS = 3_000;

    private static final KeyGrant NOTHING = new KeyGrant(0, 0, false);

    final Map<String, LastReport> holders = new LinkedHashMap<>();
    final Map<Long, KeyAccount> accounts = new LinkedHashMap<>();
    private final long emptyMs;

    record LastReport(long sequence, long timeMs) {}

    /** @param emptyMs when all buckets count as empty, because a lost ledger may have lent their tokens; 0 for never */
    public PermitLedger(long emptyMs) {
        this.emptyMs = emptyMs;
    }

    /** Records a report, and lends what is free. */
    public PermitGrant exchange(String holder, PermitReport report, long nowMs) {
        return record(holder, report, nowMs)
                ? lend(holder, report, nowMs)
                : PermitGrant.rejected("the report was repeated or overtaken");
    }

    /** Returns false for a report that is not the holder's newest. It could omit what was granted since. */
    boolean record(String holder, PermitReport report, long nowMs) {
        LastReport last = holders.get(holder);
        if (last != null && report.sequence() <= last.sequence) {
            return false;
        }
        holders.put(holder, new LastReport(report.sequence(), nowMs));
        Set<Long> reported = new HashSet<>();
        report.keys().forEach(key -> reported.add(key.key()));
        int entryCount = retain(holder, reported, nowMs);
        for (KeyReport key : report.keys()) {
            entryCount += record(holder, key, entryCount < ENTRIES_MAX, nowMs);
        }
        return true;
    }

    /** Returns how many entries it has added. */
    private int record(String holder, KeyReport report, boolean hasRoom, long nowMs) {
        KeyAccount account = accounts.get(report.key());
        Share share = account == null ? null : account.shareOf(holder);
        if (share == null
                && !hasRoom
                && report.permits().held() == 0
                && report.tokens().held() == 0) {
            return 0;
        }
        int addedCount = 0;
        if (account == null) {
            PermitLimit limit = report.limit();
            account = new KeyAccount(limit.tokenNs(), KeyAccount.ns(emptyMs) + limit.burst() * limit.tokenNs());
            accounts.put(report.key(), account);
            addedCount++;
        }
        if (share == null) {
            share = new Share(holder);
            account.shares.add(share);
            addedCount++;
        }
        account.record(share, report, nowMs);
        return addedCount;
    }

    /** Drops the holder's shares of all other keys, and unused accounts. Returns the number of entries left. */
    private int retain(String holder, Set<Long> keys, long nowMs) {
        int entryCount = 0;
        for (var entries = accounts.entrySet().iterator(); entries.hasNext(); ) {
            Map.Entry<Long, KeyAccount> entry = entries.next();
            KeyAccount account = entry.getValue();
            Share share = account.shareOf(holder);
            if (share != null && !keys.contains(entry.getKey())) {
                account.remove(share, nowMs);
            }
            if (account.isUnused(nowMs)) {
                entries.remove();
            } else {
                entryCount += 1 + account.shares.size();
            }
        }
        return entryCount;
    }

    private PermitGrant lend(String holder, PermitReport report, long nowMs) {
        List<KeyGrant> grants = new ArrayList<>(report.keys().size());
        String obstacle = "";
        for (KeyReport key : report.keys()) {
            KeyAccount account = accounts.get(key.key());
            Share share = account == null ? null : account.shareOf(holder);
            if (account == null || share == null) {
                grants.add(NOTHING);
                obstacle = "the ledger has reached its limit of " + ENTRIES_MAX + " entries";
                continue;
            }
            String silent = withdrawSilent(account, nowMs);
            KeyGrant grant = account.lend(share, key.limit(), nowMs);
            grants.add(grant);
            if (!silent.isEmpty() && share.hasNeed() && !key.limit().isCoveredBy(grant.permits(), grant.tokens())) {
                obstacle = silent + " holds permits, and has stopped reporting";
            }
        }
        return new PermitGrant(true, grants, obstacle);
    }

    /** Cancels the demand of silent holders. Returns one of them that holds something, or an empty string. */
    private String withdrawSilent(KeyAccount account, long nowMs) {
        String silent = "";
        for (Share share : account.shares) {
            if (nowMs - lastReportMs(share.holder) >= SILENCE_MS) {
                share.permits = share.permits.withdrawn();
                share.tokens = share.tokens.withdrawn();
                silent = share.permits.held() > 0 || share.tokens.held() > 0 ? share.holder : silent;
            }
        }
        return silent;
    }

    public List<String> holderNames() {
        return List.copyOf(holders.keySet());
    }

    /** Returns 0 for an unknown holder. */
    public long lastReportMs(String holder) {
        LastReport last = holders.get(holder);
        return last == null ? 0 : last.timeMs;
    }

    /** Takes a holder's permits back. It must deliver no more, and its leases must have ended or count elsewhere. */
    public void remove(String holder, long nowMs) {
        holders.remove(holder);
        var _ = retain(holder, Set.of(), nowMs);
    }
}
