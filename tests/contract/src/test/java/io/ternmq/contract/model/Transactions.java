package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.Producer;
import io.ternmq.RecallResult;
import io.ternmq.ReservedSend;
import io.ternmq.SendReceipt;
import io.ternmq.Transaction;
import io.ternmq.TransactionChecker.Decision;
import io.ternmq.UnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Half messages, and sends that join a database transaction. */
final class Transactions extends Part {

    private record Prepared(Item item, Transaction transaction) {}

    private final Items items;
    private final Calls calls;
    private final Quotas quotas;
    private final List<Prepared> prepared = new ArrayList<>();

    Transactions(Run run, Items items, Calls calls, Quotas quotas) {
        super(run);
        this.items = items;
        this.calls = calls;
        this.quotas = quotas;
    }

    List<Item> pending() {
        return prepared.stream().map(Prepared::item).toList();
    }

    void prepare() {
        for (int i = random.nextInt(3); i >= 0; i--) {
            Item item = items.next();
            calls.withFaults(List.of(item), item.name, () -> prepare(item));
        }
    }

    private Item prepare(Item item) {
        try {
            Transaction transaction = run.sender().prepare(item.message);
            assertThat(transaction.receipt().partition().topic()).isEqualTo(item.topic);
            prepared.add(new Prepared(item, transaction));
        } catch (OutcomeUnknownException | UnavailableException timeout) { // its timeout cannot be raised
            run.model.forbid(item);
            run.decisions.put(item.name, Decision.ROLLBACK);
        }
        return item;
    }

    void decide() {
        take(prepared).ifPresent(this::decide);
    }

    private void decide(Prepared open) {
        // The checker decides if the call fails, and for the half message of a retry.
        boolean commits = decideInChecker(
                open, run.has(Row.LOST_RESPONSE) || run.has(Row.LATE_REQUEST) ? QueueModel.UNORDERED : "prepared");
        var result = calls.call(() -> {
            try (Transaction transaction = open.transaction) {
                if (commits) {
                    transaction.commit();
                } else {
                    transaction.rollback();
                }
            }
            return open;
        });
        if (result.value().isEmpty()) {
            run.model.setPath(open.item, QueueModel.UNORDERED);
        }
    }

    private boolean decideInChecker(Prepared open, String path) {
        boolean commits = random.nextInt(3) > 0;
        if (commits) {
            run.model.publish(open.item, path);
        } else {
            run.model.forbid(open.item);
        }
        run.decisions.put(open.item.name, commits ? Decision.COMMIT : Decision.ROLLBACK);
        return commits;
    }

    void leaveToChecker() {
        take(prepared).ifPresent(this::leaveToChecker);
    }

    private void leaveToChecker(Prepared open) {
        decideInChecker(open, QueueModel.UNORDERED);
        open.transaction.leaveToChecker();
    }

    /** Call when the sender has ended, or this JVM would report its transactions as still open. */
    void leaveAllToChecker() {
        prepared.forEach(this::leaveToChecker);
        prepared.clear();
    }

    void decideAll() {
        prepared.forEach(this::decide);
        prepared.clear();
    }

    /** Runs calls in one database transaction. */
    void join(boolean commits, Consumer<Producer> work) {
        try (Connection connection = target.connect()) {
            work.accept(run.sender().joining(connection));
            if (commits) {
                connection.commit();
            } else {
                connection.rollback();
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Runs transactions one after the other. While one stays open, other connections commit. */
    void joinSeveral() {
        for (int i = 0; i < 3; i++) {
            Item item = items.next();
            boolean commits = random.nextInt(5) > 0;
            join(commits, joined -> {
                joined.send(item.message);
                for (int rounds = pick(List.of(0, 0, 0, 1, 7)); rounds > 0; rounds--) {
                    commit(items.next(), "joined by another", Duration.ZERO);
                    observe(Duration.ofMillis(200));
                }
                if (commits) {
                    run.model.publish(item, "joined");
                } else {
                    run.model.forbid(item);
                }
            });
        }
        Item last = items.next();
        if (run.has(Row.OUTBOX) && (run.has(Row.LOST_RESPONSE) || run.has(Row.LATE_REQUEST))) {
            awaitRelay(); // so that the relay repeats no other message
            calls.withFaults(List.of(last), last.name, () -> {
                commit(last, "joined", Duration.ZERO);
                awaitRelay();
                return last;
            });
        } else {
            commit(last, "joined", Duration.ZERO);
            sendBehindCommits(last.topic);
        }
        commit(items.next(), QueueModel.UNORDERED, Duration.ofSeconds(3));
    }

    /** A send outside a transaction has its place in the order of the joined ones. */
    private void sendBehindCommits(String topic) {
        for (int i = 0; i < 3; i++) {
            Item item = items.next(topic);
            String path = item.message.orderingGroup().isEmpty() ? QueueModel.UNORDERED : "joined";
            var _ = calls.publish(List.of(item), path, () -> run.producer().send(item.message));
        }
    }

    private void commit(Item item, String path, Duration delay) {
        join(true, joined -> {
            joined.send(delay.isZero() ? item.message : item.message.delay(delay));
            run.model.publish(item, path);
        });
    }

    void delayAndCancel() {
        Item item = items.next();
        List<SendReceipt> receipts = new ArrayList<>();
        join(true, joined -> {
            ReservedSend reserved = joined.reserve(item.message.delay(Duration.ofHours(1)));
            receipts.add(pick(List.of(reserved.receipt(), reserved.send())));
        });
        for (boolean commits : List.of(false, true)) {
            join(commits, joined -> assertThat(joined.recall(receipts.get(0))).isEqualTo(RecallResult.CANCELLED));
        }
        run.model.forbid(item);
    }

    /** Waits until an outbox has relayed what is due. */
    void awaitRelay() {
        if (run.has(Row.OUTBOX) && run.has(Row.JOINED)) {
            quotas.lift();
            eventually(() -> assertThat(
                            calls.insist(() -> run.sender().admin().outboxLag().orElseThrow())
                                    .messages())
                    .as("%s: the outbox's lag", Rule.FIGURES_AGREE)
                    .isZero());
            assertThat(calls.insist(() -> run.sender().admin().outbox().rejected(3)))
                    .as("%s: the outbox's rejected messages", Rule.MESSAGES_ARE_CONSERVED)
                    .isEmpty();
        }
    }
}
