package io.ternmq.node.admin.grant;

import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.admin.TopicView;
import io.ternmq.admin.TransactionAdmin;
import io.ternmq.admin.common.PageSize;
import io.ternmq.admin.common.SearchRules;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A user who may browse a topic sees its delayed and uncommitted messages. Changing them needs the right to manage
 * the topic, because they may be another sender's.
 */
final class PendingMessageGrants {
    /** Each topic takes a scan of its own, so that other teams' messages cannot crowd out the user's. */
    static final int LISTED_TOPICS_MAX = 20;

    static final Map<String, GrantRules.Rule> RULES = Map.ofEntries(
            Map.entry("timers.counts", PendingMessageGrants::counts),
            Map.entry("timers.next", PendingMessageGrants::next),
            Map.entry("timers.get", PendingMessageGrants::get),
            Map.entry("timers.pending", PendingMessageGrants::pending),
            Map.entry("timers.pendingOf", PendingMessageGrants::pending),
            Map.entry("timers.cancel", PendingMessageGrants::changeTimer),
            Map.entry("timers.move", PendingMessageGrants::changeTimer),
            Map.entry("transactions.list", call -> transactions(call, count(call.argument(0)))),
            Map.entry("transactions.commit", PendingMessageGrants::endTransaction),
            Map.entry("transactions.rollBack", PendingMessageGrants::endTransaction),
            Map.entry("kafkaTransactions.abort", PendingMessageGrants::abort));

    private PendingMessageGrants() {}

    private static int count(int countMax) {
        PageSize.checkCount(countMax);
        return countMax;
    }

    private static Map<String, Long> counts(GrantedCall call) {
        call.user().requireList();
        Map<String, Long> counts = new TreeMap<>(call.asOwner().timers().counts());
        counts.keySet().removeIf(topic -> !call.user().mayViewTopic(topic));
        return counts;
    }

    private static TimerAdmin.Listing next(GrantedCall call) {
        String id = call.argument(1);
        int countMax = count(call.argument(2));
        List<String> topics = List.of(call.subject());
        if (call.subject().isEmpty() && id.isEmpty()) {
            topics = counts(call).keySet().stream()
                    .filter(call.user()::mayReceiveWithoutGroup)
                    .toList();
        }
        topics.forEach(call.user()::requireBrowse);
        List<TimerAdmin.Listing> parts = topics.stream()
                .limit(LISTED_TOPICS_MAX)
                .map(topic -> call.asOwner().timers().next(topic, id, countMax))
                .toList();
        List<TimerAdmin.TimedMessage> visible = parts.stream()
                .flatMap(part -> readable(call, part.messages()))
                .sorted(Comparator.comparing(TimerAdmin.TimedMessage::deliverAt))
                .limit(countMax)
                .toList();
        // A retry topic can have messages that the user may not read, which then take the places of others.
        boolean isCrowded = visible.size() < countMax
                && parts.stream().anyMatch(part -> part.messages().size() >= countMax);
        return new TimerAdmin.Listing(
                visible,
                !isCrowded && parts.size() == topics.size() && parts.stream().allMatch(TimerAdmin.Listing::complete));
    }

    private static TimerAdmin.TimedMessage get(GrantedCall call) {
        call.user().requireBrowse(call.subject());
        return readable(call, List.of(call.<TimerAdmin.TimedMessage>result()))
                .findFirst()
                .orElseThrow(() -> SearchRules.unknownMessage(call.subject(), call.argument(1)));
    }

    private static Page<TimerAdmin.TimedMessage> pending(GrantedCall call) {
        call.user().requireList();
        Page<TimerAdmin.TimedMessage> page = call.result();
        return new Page<>(readable(call, page.items()).toList(), page.next());
    }

    private static Stream<TimerAdmin.TimedMessage> readable(GrantedCall call, List<TimerAdmin.TimedMessage> all) {
        return all.stream().filter(timed -> call.mayRead(timed.topic(), timed.message()));
    }

    private static @Nullable Object changeTimer(GrantedCall call) {
        call.user().requireList();
        String topic = call.asOwner().timers().topicOf(call.subject());
        if (!call.user().mayViewTopic(topic)) {
            call.user().requireOperator(); // the usual rejection would reveal the topic's name
        }
        call.user().requireManageTopic(topic);
        call.user().requireSend(topic);
        return call.run();
    }

    private static List<TransactionAdmin.Transaction> transactions(GrantedCall call, int countMax) {
        call.user().requireList();
        return transactions(call, call.asOwner().transactions().list(Page.LIMIT_MAX), 0).stream()
                .limit(countMax)
                .toList();
    }

    /** @param first up to {@link Page#LIMIT_MAX} of all users' transactions with that many checks */
    static List<TransactionAdmin.Transaction> transactions(
            GrantedCall call, List<TransactionAdmin.Transaction> first, int checksMin) {
        return call.firstVisible(
                first,
                Page.LIMIT_MAX,
                half -> half.topic() != null && half.message() != null && call.mayRead(half.topic(), half.message()),
                () -> {
                    List<String> topics = call.topics().stream()
                            .map(TopicView::name)
                            .filter(call.user()::mayReceiveWithoutGroup)
                            .toList();
                    return topics.isEmpty()
                            ? List.of()
                            : call.asOwner().transactions().listOf(topics, checksMin, Page.LIMIT_MAX);
                });
    }

    private static @Nullable Object endTransaction(GrantedCall call) {
        long id = call.argument(0);
        String topic = transactions(call, Page.LIMIT_MAX).stream()
                .filter(half -> half.id() == id)
                .map(half -> Objects.requireNonNull(half.topic()))
                .findFirst()
                .orElseThrow(() -> new RejectedException(
                        ErrorCode.UNKNOWN_TRANSACTION,
                        "transaction: " + id + " (expected: a pending one in a topic that you may read)"));
        call.user().requireManageTopic(topic);
        call.user().requireSend(topic);
        return call.run();
    }

    /** A user of the transactional id can also abort its transaction by starting a producer. */
    private static @Nullable Object abort(GrantedCall call) {
        if (!call.user().mayUseTransactionalId(call.subject())) {
            call.user().requireOperator();
        }
        return call.run();
    }
}
