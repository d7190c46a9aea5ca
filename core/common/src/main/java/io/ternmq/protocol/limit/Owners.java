package io.ternmq.protocol.limit;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides who is rejected when a limit that all clients share is full.
 *
 * <p>Beyond the limit lies a small reserve. An owner may use it only while it has taken less than what is left of the
 * reserve. So those who filled the limit are rejected at the limit, and the others carry on. The second half of the
 * reserve is only for clients whose whole party is small, because one application can have many clients.
 *
 * <p>Owners are counted only for the last quarter of the limit. That is enough to find the large ones, costs nothing
 * on a server with room, and needs no owner in stored state. Thread-safe; below that quarter it takes no lock.
 */
public final class Owners {
    /** Counting starts when this many times the free amount is in use. */
    private static final int USED_PER_FREE = 3;

    private static final int COUNTED_MAX = 4_096;
    private static final int NAMED_MAX = 3;

    private final Map<Owner, Long> byParty = new HashMap<>();
    private final Map<Owner, Long> byClient = new HashMap<>();
    private long total;

    /** The amounts of the small parties that a full map has dropped. */
    private long forgotten;

    private volatile boolean isCounting;

    /** Returns whether the owner may take the amount. If so, it is counted until {@link #release}. */
    public boolean admits(Owner owner, long amount, long used, long max, long reserve) {
        return admits(owner, amount, used, max - used, max - used + reserve, reserve);
    }

    /**
     * @param free what is left of the limit; negative if the reserve is in use
     * @param spare what is left of the limit and the reserve together
     */
    boolean admits(Owner owner, long amount, long used, long free, long spare, long reserve) {
        if (amount <= 0) {
            return true;
        }
        if (amount <= free && (used + amount) / USED_PER_FREE < free - amount) {
            if (used / USED_PER_FREE < free) {
                stopCounting();
            }
            return true;
        }
        if (owner.equals(Owner.SERVER)) {
            return amount <= free;
        }
        synchronized (this) {
            shrinkTo(used);
            long left = spare - amount;
            boolean isAdmitted = amount <= free
                    || (amountOf(byClient, owner.client()) <= left
                            && (amountOf(byParty, owner.party()) <= left || left >= reserve / 2));
            if (isAdmitted) {
                isCounting = true;
                long growth = add(byParty, owner.party(), amount);
                total += growth;
                forgotten += amount - growth;
                var _ = add(byClient, owner.client(), amount);
            }
            return isAdmitted;
        }
    }

    void stopCounting() {
        if (isCounting) {
            synchronized (this) {
                isCounting = false;
                byParty.clear();
                byClient.clear();
                total = 0;
                forgotten = 0;
            }
        }
    }

    /** Stored state is deleted without a {@link #release}, so all owners give back their part of the loss. */
    private void shrinkTo(long used) {
        while (total > Math.max(0, used)) {
            for (Map<Owner, Long> amounts : List.of(byParty, byClient)) {
                amounts.replaceAll((owner, amount) -> amount / 2);
                amounts.values().removeIf(amount -> amount == 0);
            }
            total = sum(byParty);
        }
    }

    private static long sum(Map<Owner, Long> amounts) {
        return amounts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long amountOf(Map<Owner, Long> amounts, Owner owner) {
        return amounts.getOrDefault(owner, 0L);
    }

    /** Returns the change of the map's sum. A full map forgets all but its large owners. */
    private static long add(Map<Owner, Long> amounts, Owner owner, long amount) {
        long dropped = 0;
        if (amounts.size() >= COUNTED_MAX) {
            long before = sum(amounts);
            amounts.values().removeIf(each -> each <= 2 * before / COUNTED_MAX);
            dropped = before - sum(amounts);
        }
        amounts.merge(owner, amount, Long::sum);
        return amount - dropped;
    }

    /** Records that the owner has given the amount back. */
    public void release(Owner owner, long amount) {
        if (isCounting && amount > 0) {
            synchronized (this) {
                total -= subtract(byParty, owner.party(), amount);
                var _ = subtract(byClient, owner.client(), amount);
            }
        }
    }

    private static long subtract(Map<Owner, Long> amounts, Owner owner, long amount) {
        long known = amountOf(amounts, owner);
        amounts.computeIfPresent(owner, (same, before) -> before > amount ? before - amount : null);
        return Math.min(known, amount);
    }

    boolean isCounting() {
        return isCounting;
    }

    /** Returns what the parties that have at most this amount each have together. */
    synchronized long takenByAllUpTo(long amount) {
        return forgotten
                + byParty.values().stream()
                        .mapToLong(Long::longValue)
                        .filter(each -> each <= amount)
                        .sum();
    }

    /** Returns what the owner's party has taken of the limit's last quarter. */
    synchronized long takenBy(Owner owner) {
        return amountOf(byParty, owner.party());
    }

    /** Returns the names of the parties that have taken at least a tenth, largest first. */
    public synchronized List<String> largest() {
        return byParty.entrySet().stream()
                .filter(party -> party.getValue() >= total / 10)
                .sorted(Map.Entry.<Owner, Long>comparingByValue().reversed())
                .limit(NAMED_MAX)
                .map(party -> nameOf(party.getKey(), party.getValue()))
                .toList();
    }

    /** A client id says more than an address, if that one client has most of the address's amount. */
    private String nameOf(Owner party, long amount) {
        return byClient.entrySet().stream()
                .filter(client -> client.getValue() > amount / 2
                        && client.getKey().party().equals(party))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(party)
                .name();
    }
}
