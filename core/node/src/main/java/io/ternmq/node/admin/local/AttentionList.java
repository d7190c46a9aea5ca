package io.ternmq.node.admin.local;

import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Attention;
import io.ternmq.admin.MonitorAdmin.Kind;
import io.ternmq.admin.MonitorAdmin.Severity;
import io.ternmq.admin.Page;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.admin.Backlog;
import io.ternmq.protocol.message.PropertyNames;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the issues that need an operator's attention: groups with no consumers or high lag, dead letters,
 * pending transactions and server health.
 */
final class AttentionList {

    private static final long NO_CONSUMER_MS_MIN = 60_000;
    private static final long LAG_MS_MIN = 300_000;
    private static final int CHECKS_MIN = 3;
    private static final int PENDING_MAX = 100;

    private final ShardHealth health;

    AttentionList(ShardHealth health) {
        this.health = health;
    }

    List<Attention> list(AdminService adminService) {
        List<Attention> all = new ArrayList<>();
        for (String reason : health.health().reasons()) {
            all.add(Attention.ofServer(Severity.BAD, reason));
        }
        String openAccessWarning = health.openAccessWarning();
        if (openAccessWarning != null) {
            all.add(Attention.ofServer(Severity.WARN, openAccessWarning));
        }
        all.addAll(lagIssues(adminService));
        all.addAll(deadLetterIssues(adminService));
        long pending = adminService.transactions().list(PENDING_MAX).stream()
                .filter(transaction -> transaction.checks() >= CHECKS_MIN)
                .count();
        if (pending > 0) {
            all.add(new Attention(Kind.UNDECIDED, Severity.WARN, null, null, pending, 0, null));
        }
        return all.stream()
                .sorted(Attention.MOST_SEVERE_FIRST)
                .limit(MonitorAdmin.ISSUES_MAX)
                .toList();
    }

    /** Returns one issue per lagging group, with the topic on which it has waited longest. */
    private static List<Attention> lagIssues(AdminService adminService) {
        Map<String, Backlog.Lag> longest = new HashMap<>();
        Map<String, Long> messages = new HashMap<>();
        for (Backlog.Lag lag : adminService.backlog().recent().lags()) {
            if (!lag.isRetry() && lag.messages() > 0) {
                messages.merge(lag.group(), lag.messages(), Long::sum);
                longest.merge(lag.group(), lag, (one, other) -> one.waitingMs() < other.waitingMs() ? other : one);
            }
        }
        return longest.values().stream()
                .filter(lag -> lag.waitingMs() >= NO_CONSUMER_MS_MIN)
                .sorted(Comparator.comparingLong(Backlog.Lag::waitingMs).reversed())
                .limit(MonitorAdmin.ISSUES_MAX)
                .map(lag -> lagIssues(adminService, lag, messages.getOrDefault(lag.group(), 0L)))
                .filter(issue -> issue.kind() == Kind.NOBODY_CONSUMES || issue.seconds() * 1_000 >= LAG_MS_MIN)
                .toList();
    }

    private static Attention lagIssues(AdminService adminService, Backlog.Lag lag, long messages) {
        boolean hasNoConsumers = adminService.members().consumerCount(lag.group()) == 0;
        return new Attention(
                hasNoConsumers ? Kind.NOBODY_CONSUMES : Kind.BEHIND,
                hasNoConsumers ? Severity.BAD : Severity.WARN,
                lag.group(),
                lag.topic(),
                messages,
                lag.waitingMs() / 1_000,
                null);
    }

    private static List<Attention> deadLetterIssues(AdminService adminService) {
        return adminService.deadLetters().summaries().stream()
                .filter(group -> group.left() > 0)
                .sorted(Comparator.comparingLong(DeadLetterAdmin.Summary::left).reversed())
                .limit(MonitorAdmin.ISSUES_MAX)
                .map(group -> new Attention(
                        Kind.DEAD_LETTERS,
                        Severity.WARN,
                        group.group(),
                        null,
                        group.left(),
                        0,
                        reason(adminService, group)))
                .toList();
    }

    /** Returns the failure reason of the newest dead letter; null if the consumer gave none. */
    private static @Nullable String reason(AdminService adminService, DeadLetterAdmin.Summary group) {
        return adminService
                .deadLetters()
                .list(group.group(), true, MessageQuery.Filter.ALL, Page.Request.first(1), 0)
                .items()
                .stream()
                .findFirst()
                .map(dead -> dead.message().properties().get(PropertyNames.FAILURE))
                .orElse(null);
    }
}
