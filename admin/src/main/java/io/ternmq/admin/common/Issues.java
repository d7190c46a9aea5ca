package io.ternmq.admin.common;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.DeadLetterAdmin;
import io.ternmq.admin.MessageQuery;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.admin.MonitorAdmin.Attention;
import io.ternmq.admin.MonitorAdmin.Kind;
import io.ternmq.admin.MonitorAdmin.Severity;
import io.ternmq.admin.OffsetAdmin;
import io.ternmq.admin.Page;
import io.ternmq.admin.Reading;
import io.ternmq.admin.TransactionAdmin;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides what needs an operator's attention: lagging groups, blocked keys, dead letters and pending transactions. */
public final class Issues {
    private static final long NO_CONSUMER_MS_MIN = 60_000;
    private static final long LAG_MS_MIN = 300_000;
    private static final int CHECKS_MIN = 3;
    private static final int PENDING_MAX = 100;
    private static final int KEYS_MAX = 20;

    private static final String FAILURE = "FAILURE";

    private Issues() {}

    /**
     * @param ofServer the issues of the server or database itself
     * @param lags the lag of each group
     */
    public static List<Attention> list(
            List<Attention> ofServer,
            Map<String, Reading.GroupLag> lags,
            OffsetAdmin offsets,
            DeadLetterAdmin deadLetters,
            TransactionAdmin transactions) {
        List<Attention> all = new ArrayList<>(ofServer);
        Map<String, Attention> blocked = blockedKeys(lags, offsets);
        all.addAll(blocked.values());
        lags.forEach((group, lag) -> {
            boolean hasNoConsumers = lag.members() == 0;
            if (!blocked.containsKey(group) && lag.waitingMs() >= (hasNoConsumers ? NO_CONSUMER_MS_MIN : LAG_MS_MIN)) {
                all.add(new Attention(
                        hasNoConsumers ? Kind.NOBODY_CONSUMES : Kind.BEHIND,
                        hasNoConsumers ? Severity.BAD : Severity.WARN,
                        group,
                        lag.topic(),
                        lag.messages(),
                        lag.waitingMs() / 1_000,
                        null));
            }
        });
        deadLetters.summaries().stream()
                .filter(group -> group.left() > 0)
                .sorted(Comparator.comparingLong(DeadLetterAdmin.Summary::left).reversed())
                .limit(MonitorAdmin.ISSUES_MAX)
                .forEach(group -> all.add(new Attention(
                        Kind.DEAD_LETTERS,
                        Severity.WARN,
                        group.group(),
                        null,
                        group.left(),
                        0,
                        reason(deadLetters, group.group()))));
        long pending = transactions.list(PENDING_MAX).stream()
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

    /** Returns, for each of the groups that have waited longest, the failing key with the most messages behind it. */
    private static Map<String, Attention> blockedKeys(Map<String, Reading.GroupLag> lags, OffsetAdmin offsets) {
        Map<String, Attention> blocked = new LinkedHashMap<>();
        lags.entrySet().stream()
                .filter(each -> each.getValue().members() > 0 && each.getValue().messages() > 1)
                .sorted(Comparator.comparingLong(each -> -each.getValue().waitingMs()))
                .limit(MonitorAdmin.ISSUES_MAX)
                .forEach(each -> failingKey(offsets, each.getKey())
                        .ifPresent(key -> blocked.put(
                                each.getKey(),
                                new Attention(
                                        Kind.BEHIND,
                                        Severity.WARN,
                                        each.getKey(),
                                        key.topic(),
                                        key.waiting(),
                                        each.getValue().waitingMs() / 1_000,
                                        key.failure(),
                                        key.orderingKey()))));
        return blocked;
    }

    private static Optional<OffsetAdmin.BlockedKeyView> failingKey(OffsetAdmin offsets, String group) {
        try {
            return offsets.blockedKeys(group, KEYS_MAX).stream()
                    .filter(key -> key.attempts() > 1 || key.failure() != null)
                    .findFirst();
        } catch (AdminException e) {
            if (e.kind() != AdminException.Kind.NOT_FOUND) {
                throw e;
            }
            return Optional.empty(); // the group was deleted after its lag had been measured
        }
    }

    /** Returns the failure reason of the newest dead letter; null if the consumer gave none. */
    private static @Nullable String reason(DeadLetterAdmin deadLetters, String group) {
        return deadLetters.list(group, true, MessageQuery.Filter.ALL, Page.Request.first(1), 0).items().stream()
                .findFirst()
                .map(dead -> dead.message().properties().get(FAILURE))
                .orElse(null);
    }
}
