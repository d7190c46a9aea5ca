package io.ternmq.node;

import io.ternmq.admin.DefinitionAdmin;
import io.ternmq.admin.NameEscaping;
import io.ternmq.admin.common.IdleChecks;
import io.ternmq.admin.common.TemporaryGroups;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.ShardAccess;
import io.ternmq.broker.core.PeerShard;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.state.StateKind;
import io.ternmq.protocol.state.StateTable;
import io.ternmq.protocol.upgrade.Feature;
import io.ternmq.shard.catalog.Catalog;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommand;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.record.OffsetsDeleted;
import io.ternmq.shard.state.GroupRows;
import io.ternmq.shard.state.GroupStartRows;
import io.ternmq.shard.state.OwnerRows;
import io.ternmq.shard.state.RetentionHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the holds of the groups that cannot return. It deletes the {@link TemporaryGroups}, and the subscriptions of a
 * Kafka group that has never committed. A declared group, or one that its next consumer could not create again,
 * stays. Runs on an admin thread of the metadata shard's leader.
 */
public final class AbandonedGroups {
    private static final Logger LOG = LoggerFactory.getLogger(AbandonedGroups.class);
    private static final long PERIOD_MS_MAX = 10_000;
    private static final int CHECKS_MIN = 4;

    /** Keeps each request short, because it runs on a shard's thread. */
    private static final int PAGE_GROUPS_MAX = 512;

    private final LocalShard shard;
    private final TemporaryGroups temporary;
    private final IdleChecks checks;

    private AbandonedGroups(LocalShard shard, TemporaryGroups temporary, long periodMs) {
        this.shard = shard;
        this.temporary = temporary;
        this.checks = new IdleChecks(periodMs);
    }

    public static void register(Node node) {
        node.register(FindUnusedGroups.class, DeleteUnusedRetries.class);
    }

    /** Checks the groups periodically, for as long as this node leads the shard. */
    public static void start(LocalShard metadata, TemporaryGroups temporary) {
        long periodMs = Math.min(PERIOD_MS_MAX, temporary.timeoutMs() / CHECKS_MIN);
        metadata.adminExecutor().schedulePeriodic(periodMs, new AbandonedGroups(metadata, temporary, periodMs)::run);
    }

    /** Asks a shard which groups nobody has used since the last request, and whether each of them has offsets. */
    public record FindUnusedGroups(List<String> groups) implements ShardRequest<Map<String, Boolean>> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Map<String, Boolean>> callback) {
            client.principal().requireOperator();
            client.submit(StateCommand.read(new LoopCallback<>(client, callback), d -> read(shard, d)), callback);
        }

        private Map<String, Boolean> read(LocalShard shard, Decision decision) {
            return shard.broker().quietGroups().check(decision, groups).stream()
                    .collect(Collectors.toMap(group -> group, group -> hasOffsets(decision, group)));
        }
    }

    /** Deletes a group's retry topic in a shard, if the group is still unused there. The result says whether it is. */
    public record DeleteUnusedRetries(String group) implements ShardRequest<Boolean> {
        @Override
        public void execute(LocalShard shard, Client client, Callback<Boolean> callback) {
            client.principal().requireOperator();
            client.submit(
                    StateCommand.write(new LoopCallback<>(client, callback), decision -> {
                        boolean isUnused = isUndeclared(decision, group)
                                && shard.broker().quietGroups().isQuiet(decision, group);
                        if (isUnused) {
                            var _ = StateCommands.deleteTopic(decision, Names.retryTopic(group));
                        }
                        return isUnused;
                    }),
                    callback);
        }
    }

    private static boolean hasOffsets(Decision decision, String group) {
        return !decision.progress().topics(group).isEmpty()
                || GroupRows.hasPendingOffsets(decision.state().table(), group);
    }

    private static boolean isUndeclared(Decision decision, String group) {
        return isUndeclared(
                group, decision.state().groups().get(group), decision.state().table());
    }

    private static boolean isUndeclared(String group, @Nullable GroupConfig config, StateTable table) {
        return (config == null || config.equals(GroupConfig.of(group)))
                && !table.contains(GroupRows.DECLARED.key(group))
                && !table.contains(OwnerRows.key(DefinitionAdmin.Kind.GROUP, group));
    }

    private void run(AdminService admin) {
        try {
            Map<String, Boolean> unused = unused(isSuspended() ? List.of() : candidates());
            for (String group : checks.count(unused.keySet(), temporary.timeoutMs())) {
                if (temporary.isGenerated(group)) {
                    delete(admin, group);
                } else if (!unused.getOrDefault(group, true)) {
                    unsubscribe(group);
                }
            }
        } catch (RejectedException outage) { // the health check reports a shard that is unreachable or full
            LOG.debug("Failed to check for abandoned groups, starting again: {}", outage.detail());
            checks.restart();
        }
    }

    /** Returns whether consumers may be unable to show up. They may not have been pointed at a restored server yet. */
    private boolean isSuspended() {
        Catalog catalog = shard.broker().catalog();
        return !catalog.featureLevel().has(Feature.TEMPORARY_GROUPS)
                || shard.timeMs() < catalog.table().getOrDefault(RetentionHold.UNTIL_MS, 0L)
                || shard.broker().readOnlyReason() != null
                || shard.node().siteGate().isClosed()
                || shard.node().router().shards().stream()
                        .anyMatch(each -> each.state() == ShardHandle.State.LEADERLESS);
    }

    /** Each shard creates its own groups, so the metadata shard may lack some. */
    private List<String> candidates() {
        Catalog catalog = shard.broker().catalog();
        StateTable table = catalog.table();
        Set<String> subscribing = table.firstNames(StateKind.SUBSCRIPTION);
        return Stream.concat(
                        Stream.of(catalog), shard.broker().peerShards().stream().map(PeerShard::catalog))
                .flatMap(each -> each.groups().stream())
                .map(GroupConfig::name)
                .distinct()
                .filter(group -> temporary.isGenerated(group)
                        || (subscribing.contains(group) && table.contains(GroupRows.LAST_USED.key(group))))
                .filter(group -> Names.isConsumerGroup(group)
                        && isUndeclared(group, catalog.group(group), table)
                        && shard.identity().creation().groups(group)
                        && !table.contains(GroupStartRows.started(group))) // an offline MQTT session can return
                .toList();
    }

    /** Returns the groups that are unused in every shard, and whether each has offsets in any. */
    private Map<String, Boolean> unused(List<String> groups) {
        Map<String, Boolean> unused = new HashMap<>();
        for (int from = 0; from < groups.size(); from += PAGE_GROUPS_MAX) {
            List<String> page = groups.subList(from, Math.min(from + PAGE_GROUPS_MAX, groups.size()));
            List<Map<String, Boolean>> shards = askAll(new FindUnusedGroups(page));
            for (String group : page) {
                if (shards.stream().allMatch(each -> each.containsKey(group))) {
                    unused.put(group, shards.stream().anyMatch(each -> each.getOrDefault(group, false)));
                }
            }
        }
        return unused;
    }

    private void delete(AdminService admin, String group) {
        if (!askAll(new DeleteUnusedRetries(group)).contains(false)) {
            var _ = admin.tombstones().deleteGroupIf(group, decision -> isStillAbandoned(decision, group));
            LOG.info(
                    "Deleting the unused group '{}' and its offsets, because its name matches {}",
                    NameEscaping.unescapeGroup(group),
                    TemporaryGroups.NAMES);
        }
    }

    /** Kafka's members subscribe in the metadata shard. The next check repeats a write that has failed. */
    private void unsubscribe(String group) {
        var _ = shard.broker().shard().submit(StateCommand.write(Outcome.<Boolean>ignored(), decision -> {
            if (isStillAbandoned(decision, group) && !hasOffsets(decision, group)) {
                decision.requireSpace(Decision.RECORDS_BYTES);
                decision.append(new OffsetsDeleted(group, ""));
                decision.progress().discardGroup(group);
            }
            return true;
        }));
    }

    private boolean isStillAbandoned(Decision decision, String group) {
        return isUndeclared(decision, group) && shard.broker().quietGroups().isQuiet(decision, group);
    }

    /** Throws if a shard does not respond. */
    private <T> List<T> askAll(ShardRequest<T> request) {
        Node node = shard.node();
        return node.router().shards().stream()
                .map(each -> ShardAccess.await(node.callAsync(each, node.internalCaller(), request)))
                .toList();
    }
}
