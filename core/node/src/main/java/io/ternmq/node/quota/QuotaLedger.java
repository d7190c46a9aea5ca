package io.ternmq.node.quota;

import io.ternmq.admin.Quota;
import io.ternmq.protocol.access.Quotas.UsageElsewhere;
import io.ternmq.protocol.access.Quotas.UsageReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/** Adds up the nodes' reports, on the metadata shard's leader. Thread-safe. */
final class QuotaLedger {
    /** A node that has not reported for this long is taken to have no connections. */
    static final long SILENT_MS_MAX = 3_000;

    /** The time over which the rates are shown. */
    private static final long WINDOW_MS = 3_000;

    private static final double SECOND_MS = 1_000;

    private final StoredBytes stored;
    private final LongSupplier clockMs;
    private final Map<Long, Reporter> nodes = new HashMap<>();
    private Map<String, Transfer> window = new HashMap<>();
    private Map<String, Transfer> rates = Map.of();
    private long windowStartMs;

    private record Transfer(long bytesIn, long bytesOut) {
        static final Transfer NONE = new Transfer(0, 0);

        Transfer plus(Transfer other) {
            return new Transfer(bytesIn + other.bytesIn, bytesOut + other.bytesOut);
        }
    }

    private static final class Reporter {
        Map<String, UsageReport> latest = Map.of();
        /** What the other nodes have reported since this one's latest report. */
        final Map<String, Transfer> unread = new HashMap<>();

        long reportedMs;
    }

    QuotaLedger(StoredBytes stored, LongSupplier clockMs) {
        this.stored = stored;
        this.clockMs = clockMs;
        this.windowStartMs = clockMs.getAsLong();
    }

    StoredBytes stored() {
        return stored;
    }

    /** Takes a node's reports, and returns what its users have done elsewhere. Both are by user. */
    synchronized Map<String, UsageElsewhere> exchange(long nodeId, Map<String, UsageReport> reports) {
        advance();
        Reporter sender = nodes.computeIfAbsent(nodeId, absent -> new Reporter());
        sender.latest = reports;
        sender.reportedMs = clockMs.getAsLong();
        List<Reporter> others =
                nodes.values().stream().filter(node -> node != sender).toList();
        reports.forEach((user, report) -> {
            var transfer = new Transfer(report.bytesIn(), report.bytesOut());
            if (!transfer.equals(Transfer.NONE)) {
                window.merge(user, transfer, Transfer::plus);
                others.forEach(node -> node.unread.merge(user, transfer, Transfer::plus));
            }
            report.storedByTopic().forEach((topic, bytes) -> stored.add(user, topic, bytes));
            report.waitingByTopic().forEach((topic, bytes) -> stored.addWaiting(user, topic, bytes));
        });
        Map<String, Long> storedBytes = stored.totals();
        Set<String> users = new HashSet<>(storedBytes.keySet());
        users.addAll(sender.unread.keySet());
        others.forEach(node -> users.addAll(node.latest.keySet()));
        Map<String, UsageElsewhere> response = new HashMap<>();
        for (String user : users) {
            Transfer unread = sender.unread.getOrDefault(user, Transfer.NONE);
            response.put(
                    user,
                    new UsageElsewhere(
                            unread.bytesIn,
                            unread.bytesOut,
                            connections(others, user),
                            storedBytes.getOrDefault(user, 0L),
                            stored.sentBack(user)));
        }
        sender.unread.clear();
        return response;
    }

    private static int connections(Collection<Reporter> nodes, String user) {
        int count = 0;
        for (Reporter node : nodes) {
            UsageReport report = node.latest.get(user);
            count += report == null ? 0 : report.connections();
        }
        return count;
    }

    /** Forgets the silent nodes, and turns a finished window into rates. */
    private void advance() {
        long nowMs = clockMs.getAsLong();
        nodes.values().removeIf(node -> nowMs - node.reportedMs > SILENT_MS_MAX);
        if (nowMs - windowStartMs >= WINDOW_MS) {
            double seconds = (nowMs - windowStartMs) / SECOND_MS;
            window.replaceAll(
                    (user, sum) -> new Transfer(Math.round(sum.bytesIn / seconds), Math.round(sum.bytesOut / seconds)));
            rates = window;
            window = new HashMap<>();
            windowStartMs = nowMs;
        }
    }

    synchronized Quota used(String user) {
        advance();
        Transfer rate = rates.getOrDefault(user, Transfer.NONE);
        return new Quota(rate.bytesIn, rate.bytesOut, (long) connections(nodes.values(), user), null, stored.of(user));
    }
}
