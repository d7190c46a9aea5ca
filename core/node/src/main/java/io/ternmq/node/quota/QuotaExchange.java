package io.ternmq.node.quota;

import io.ternmq.admin.Quota;
import io.ternmq.admin.problem.LimitKind;
import io.ternmq.broker.admin.Topics.TopicExtent;
import io.ternmq.broker.request.Client;
import io.ternmq.node.Caller;
import io.ternmq.node.LocalShard;
import io.ternmq.node.Node;
import io.ternmq.node.PerShard;
import io.ternmq.node.ServiceRequest;
import io.ternmq.node.ShardHandle;
import io.ternmq.node.ShardRequest;
import io.ternmq.protocol.access.Quotas;
import io.ternmq.protocol.access.Quotas.UsageElsewhere;
import io.ternmq.protocol.access.Quotas.UsageReport;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node's use of the quotas to the metadata shard's leader. On that leader, it also measures the topics
 * that hold the users' stored bytes. It sends nothing while no quota is set. Runs on the node's internal event loop.
 */
public final class QuotaExchange {
    private static final long PERIOD_MS = 500;
    private static final long IDLE_PERIOD_MS = 2_000;

    private final Node node;
    private final Caller caller;
    private final Quotas quotas;
    private final long nodeId = ThreadLocalRandom.current().nextLong();
    private final PerShard<QuotaLedger> ledgers = new PerShard<>(
            shard -> new QuotaLedger(new StoredBytes(shard.broker().shard()), shard::timeMs));

    /** The latest response of each shard, which stands in while that shard has no leader. */
    private final Map<Integer, Map<String, TopicExtent>> extentsByShard = new HashMap<>();

    private int unmeasuredShards;
    private volatile boolean hasSeenQuotas;

    record ReportUsage(long nodeId, Map<String, UsageReport> byUser)
            implements ServiceRequest<Map<String, UsageElsewhere>, QuotaLedger> {
        @Override
        public void executeOn(QuotaLedger ledger, Client client, Callback<Map<String, UsageElsewhere>> callback) {
            client.principal().requireAdmin();
            callback.onSuccess(ledger.exchange(nodeId, byUser));
        }
    }

    /** @param quiet the topics to check for waiting messages; null from a node of version 0.4 */
    record MeasureExtents(Set<String> topics, @Nullable Set<String> quiet)
            implements ShardRequest<Map<String, TopicExtent>> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Map<String, TopicExtent>> callback) {
            client.principal().requireAdmin();
            shard.adminExecutor()
                    .submit(
                            client,
                            admin -> topics.stream()
                                    .collect(Collectors.toMap(
                                            topic -> topic,
                                            topic -> admin.topics()
                                                    .extent(topic, quiet != null && quiet.contains(topic)))),
                            callback);
        }

        @Override
        public boolean isIdempotent() {
            return true;
        }
    }

    private QuotaExchange(Node node) {
        this.node = node;
        this.caller = node.internalCaller();
        this.quotas = node.authentication().quotas();
    }

    /** Turns quotas on for a server. Call once on every node, before it leads a shard. */
    public static void start(Node node) {
        var exchange = new QuotaExchange(node);
        node.serve(exchange.ledgers, ReportUsage.class);
        node.register(MeasureExtents.class);
        exchange.quotas.setMeter(user -> {
            QuotaLedger ledger = exchange.ledger();
            return ledger == null ? Quota.NONE : ledger.used(user);
        });
        node.authentication().limits().get(LimitKind.USER_STORED_BYTES).measureUsers(() -> {
            QuotaLedger ledger = exchange.ledger();
            return ledger == null ? Map.of() : ledger.stored().uses();
        });
        exchange.caller.later(PERIOD_MS, exchange::report);
    }

    /** Returns null unless this node leads the metadata shard, and that has or had quotas. */
    private @Nullable QuotaLedger ledger() {
        LocalShard metadata = node.router().metadata().local();
        if (metadata == null) {
            return null;
        }
        StateTable table = metadata.broker().catalog().table();
        if (table.count(Quotas.ROWS) + table.count(StoredBytes.ROWS) > 0) {
            hasSeenQuotas = true;
        }
        try {
            return hasSeenQuotas ? ledgers.of(metadata) : null;
        } catch (RejectedException resigned) {
            return null;
        }
    }

    private void report() {
        measure();
        Map<String, UsageReport> reports = takeReports();
        if (reports == null) {
            quotas.clear();
            caller.later(IDLE_PERIOD_MS, this::report);
            return;
        }
        var _ = node.router()
                .metadata()
                .call(
                        caller,
                        new ReportUsage(nodeId, reports),
                        Callback.<Map<String, UsageElsewhere>>of(
                                response -> {
                                    caller.later(PERIOD_MS, this::report);
                                    quotas.onResponse(response);
                                },
                                failure -> {
                                    caller.later(PERIOD_MS, this::report);
                                    quotas.onFailure(reports);
                                }));
    }

    /** Returns null if there are no quotas. */
    private @Nullable Map<String, UsageReport> takeReports() {
        try {
            return quotas.exist() ? quotas.takeReports() : null;
        } catch (RejectedException starting) { // a cluster node has no state until it has opened its replica
            return null;
        }
    }

    private void measure() {
        QuotaLedger ledger = ledger();
        Set<String> topics = ledger == null || unmeasuredShards > 0
                ? Set.of()
                : ledger.stored().beginMeasurement();
        if (ledger == null || topics.isEmpty()) {
            return;
        }
        List<ShardHandle> shards = List.copyOf(node.router().shards());
        unmeasuredShards = shards.size();
        var request = new MeasureExtents(topics, ledger.stored().beginWaitingCheck());
        for (ShardHandle shard : shards) {
            Runnable next = () -> {
                if (--unmeasuredShards == 0) {
                    ledger.stored().endMeasurement(sums(topics, shards));
                }
            };
            var _ = shard.call(
                    caller,
                    request,
                    Callback.<Map<String, TopicExtent>>of(
                            extents -> {
                                extentsByShard.put(shard.number(), extents);
                                next.run();
                            },
                            failure -> next.run()));
        }
    }

    private Map<String, TopicExtent> sums(Set<String> topics, List<ShardHandle> shards) {
        Map<String, TopicExtent> sums = new HashMap<>();
        for (String topic : topics) {
            List<TopicExtent> parts = shards.stream()
                    .flatMap(shard -> Stream.ofNullable(extentsByShard
                            .getOrDefault(shard.number(), Map.of())
                            .get(topic)))
                    .toList();
            if (parts.size() == shards.size()) {
                sums.put(topic, parts.stream().reduce(TopicExtent.EMPTY, TopicExtent::plus));
            }
        }
        return sums;
    }
}
