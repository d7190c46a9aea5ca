package io.ternmq.protocol.permit;

import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;

/** Holders, their consumers and a ledger on a simulated network. Every delivery is checked against the limits. */
final class LendingSimulation {
    private static final long TIMEOUT_MS = 400;

    final Random random;
    final List<Shard> shards = new ArrayList<>();

    /** The probability that a message is lost, and also that it is late or repeated. */
    double faultRate;

    int handlerMsMax = 20;
    int exchangeCount;
    int reportedMax;
    long nowMs = 1_800_000_000_000L;

    private final PermitLimit limit;
    private final boolean isStored;
    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::atMs));
    private final Map<String, Integer> running = new HashMap<>();
    private final Map<String, Long> fullNs = new HashMap<>();
    private LedgerText stored = new LedgerText("", "");
    private CensusLedger ledger = new CensusLedger(0);
    private CensusLedger deposed = ledger;

    private record Event(long atMs, Runnable action) {}

    /** @param isStored whether the ledger is stored, as in a database, or rebuilt by a census */
    LendingSimulation(long seed, PermitLimit limit, boolean isStored) {
        this.random = new Random(seed);
        this.limit = limit;
        this.isStored = isStored;
    }

    Shard addShard(int handlers) {
        var shard = new Shard(shards.size(), handlers);
        shards.add(shard);
        return shard;
    }

    /** Without a rate, the former ledger keeps answering the reports that still reach it. */
    void replaceLedger() {
        var next = new CensusLedger(nowMs);
        deposed = limit.burst() == 0 ? ledger : next;
        ledger = next;
    }

    void run(long durationMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; nowMs++) {
            while (!events.isEmpty() && events.element().atMs <= nowMs) {
                events.remove().action.run();
            }
            shards.forEach(Shard::work);
        }
    }

    private void later(long delayMs, Runnable action) {
        events.add(new Event(nowMs + delayMs, action));
    }

    private boolean isFaulty() {
        return random.nextDouble() < faultRate;
    }

    private void sendOnce(Runnable arrival) {
        if (!isFaulty()) {
            later(1 + random.nextInt(isFaulty() ? 1_000 : 3), arrival);
        }
    }

    private void send(Runnable arrival) {
        do {
            sendOnce(arrival);
        } while (isFaulty());
    }

    private PermitGrant exchange(int shard, long census, PermitReport report) {
        if (isStored) {
            PermitLedger read = stored.read();
            PermitGrant grant = read.exchange("process-" + shard, report, nowMs);
            stored = LedgerText.of(read);
            return grant;
        }
        CensusLedger reached = isFaulty() ? deposed : ledger;
        if (reached.needsCensus(census, shards.size(), nowMs)) {
            announce(reached);
        }
        return reached.exchange(shard, census, shards.size(), report, nowMs);
    }

    private void announce(CensusLedger from) {
        long id = random.nextLong();
        from.beginCensus(id, shards.size());
        int[] missing = {shards.size()};
        for (Shard shard : shards) {
            sendOnce(() -> {
                shard.census = id;
                shard.holder.restartExchange();
                if (--missing[0] == 0) {
                    from.onAnnounced("", nowMs);
                }
            });
        }
        later(TIMEOUT_MS, () -> {
            if (missing[0] > 0) {
                missing[0] = -1;
                from.onAnnounced("timeout", nowMs);
            }
        });
    }

    private void checkDelivery(String key) {
        if (running.merge(key, 1, Integer::sum) > limit.permits() && limit.permits() > 0) {
            fail("key %s exceeds its concurrency limit at %d", key, nowMs);
        }
        long nowNs = KeyAccount.ns(nowMs);
        long full = Math.max(nowNs, fullNs.getOrDefault(key, 0L)) + limit.tokenNs();
        if (full - nowNs > limit.burst() * limit.tokenNs()) {
            fail("key %s exceeds its rate at %d", key, nowMs);
        }
        fullNs.put(key, full);
    }

    final class Shard {
        final Map<String, Integer> delivered = new HashMap<>();
        PermitHolder holder = new PermitHolder(this::update, () -> {});
        boolean isCutOff;

        private final int number;
        private final Map<String, Integer> waiting = new HashMap<>();
        private final Map<String, Integer> leased = new HashMap<>();
        private final Set<String> ready = new LinkedHashSet<>();
        private int idleHandlers;
        private long census;

        private Shard(int number, int handlers) {
            this.number = number;
            this.idleHandlers = handlers;
        }

        Shard add(String key, int count) {
            waiting.merge(key, count, Integer::sum);
            update(key);
            return this;
        }

        int deliveredCount() {
            return delivered.values().stream().mapToInt(Integer::intValue).sum();
        }

        /** The new leader knows the leases, but nothing of the permits. */
        void failOver() {
            if (isStored) {
                holder.forfeit();
            } else {
                holder = new PermitHolder(this::update, () -> {});
                census = 0;
                waiting.keySet().forEach(this::update);
            }
        }

        private void update(String key) {
            int count = waiting.getOrDefault(key, 0);
            holder.update(key, limit, leased.getOrDefault(key, 0), count);
            if (count > 0 && holder.allows(key)) {
                ready.add(key);
            } else {
                ready.remove(key);
            }
        }

        private void work() {
            if (idleHandlers > 0) {
                holder.onReceive(nowMs);
            }
            while (idleHandlers > 0 && !ready.isEmpty()) {
                deliver(ready.iterator().next());
            }
            if (holder.delayMs(nowMs) == 0) {
                report(holder, census, holder.report(nowMs).orElseThrow());
            }
        }

        private void deliver(String key) {
            checkDelivery(key);
            idleHandlers--;
            ready.remove(key);
            holder.onDelivered(key);
            delivered.merge(key, 1, Integer::sum);
            leased.merge(key, 1, Integer::sum);
            add(key, -1);
            later(1 + random.nextInt(handlerMsMax), () -> {
                idleHandlers++;
                running.merge(key, -1, Integer::sum);
                leased.merge(key, -1, Integer::sum);
                update(key);
            });
        }

        private void report(PermitHolder from, long censusId, PermitReport report) {
            exchangeCount++;
            reportedMax = Math.max(reportedMax, report.keys().size());
            later(TIMEOUT_MS, () -> from.onGrant(report, PermitGrant.rejected("timeout"), nowMs));
            if (!isCutOff) {
                send(() -> {
                    PermitGrant grant = exchange(number, censusId, report);
                    send(() -> from.onGrant(report, grant, nowMs));
                });
            }
        }
    }
}
