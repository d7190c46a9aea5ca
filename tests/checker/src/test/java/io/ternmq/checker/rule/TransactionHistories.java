package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Outcome.FAILED;
import static io.ternmq.checker.history.Outcome.OK;
import static io.ternmq.checker.history.Outcome.UNKNOWN;
import static io.ternmq.checker.history.Type.ABANDON;
import static io.ternmq.checker.history.Type.ABORT;
import static io.ternmq.checker.history.Type.COMMIT;
import static io.ternmq.checker.history.Type.FENCE;
import static io.ternmq.checker.history.Type.REPLAY;
import static io.ternmq.checker.rule.TransactionCoverage.TRANSFERS_MIN;

import io.ternmq.checker.history.Trait;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** The rows of {@link RuleTest} for Kafka's transactions. */
final class TransactionHistories {
    private TransactionHistories() {}

    static Arguments row(
            Rule rule, String name, Consumer<TransactionScript> legal, Consumer<TransactionScript> doctored) {
        return RuleTest.row(
                rule,
                name,
                s -> legal.accept(new TransactionScript(s)),
                s -> doctored.accept(new TransactionScript(s)));
    }

    static Stream<Arguments> all() {
        return Stream.of(
                row(
                        Rule.READ_COMMITTED,
                        "an aborted record is read",
                        s -> s.begin("in", "a").step(COMMIT, UNKNOWN).read("a"),
                        s -> s.begin("in", "a").step(ABORT, OK).read("a")),
                row(
                        Rule.READ_COMMITTED,
                        "an abandoned record is read",
                        s -> s.begin("in", "a").step(ABANDON, OK).read(),
                        s -> s.begin("in", "a").step(ABANDON, OK).deliver("a")),
                row(
                        Rule.READ_COMMITTED,
                        "an open record is read",
                        s -> s.begin("in", "a").step(COMMIT, OK).deliver("a"),
                        s -> s.begin("in", "a").deliver("a").step(COMMIT, OK)),
                row(
                        Rule.READ_COMMITTED,
                        "a delayed commit publishes the next transaction",
                        s -> s.begin("in", "a").step(REPLAY, OK).step(ABORT, OK).read(),
                        s -> s.begin("in", "a").step(REPLAY, OK).step(ABORT, OK).read("a")),
                row(
                        Rule.COMMIT_RETRIES,
                        "a retry fails after a success",
                        s -> s.begin("in", "a").step(COMMIT, OK).step(COMMIT, OK),
                        s -> s.begin("in", "a").step(COMMIT, OK).step(COMMIT, FAILED)),
                row(
                        Rule.COMMIT_RETRIES,
                        "a failed commit takes effect",
                        s -> s.begin("in", "a").step(COMMIT, FAILED).read(),
                        s -> s.begin("in", "a").step(COMMIT, FAILED).read("a")),
                row(
                        Rule.FENCING,
                        "a fenced producer commits",
                        s -> s.begin("in", "a").step(FENCE, OK).step(COMMIT, FAILED),
                        s -> s.begin("in", "a").step(FENCE, OK).step(COMMIT, OK)),
                row(
                        Rule.DELAYED_END,
                        "a delayed abort ends the next transaction",
                        s -> s.begin("in", "a")
                                .step(REPLAY, OK)
                                .then(t -> t.pass(TransactionScript.TIMEOUT_SECONDS))
                                .step(COMMIT, FAILED),
                        s -> s.begin("in", "a").step(REPLAY, OK).step(COMMIT, FAILED)),
                row(
                        Rule.DELAYED_END,
                        "a delayed abort takes effect after a crash in another shard",
                        s -> s.begin("in", "a")
                                .then(t -> t.crash(Script.LEADER))
                                .step(REPLAY, OK)
                                .step(COMMIT, FAILED),
                        s -> s.begin("in", "a")
                                .then(t -> t.crash(Script.OTHER_LEADER))
                                .step(REPLAY, OK)
                                .step(COMMIT, FAILED)),
                row(
                        Rule.TRANSACTION_OFFSETS,
                        "a receipt has a false offset",
                        s -> s.begin("in", "a").step(COMMIT, OK).deliver("a"),
                        s -> s.begin("in", "a").step(COMMIT, OK).move("a", 7).deliver("a")),
                row(
                        Rule.TRANSACTION_OFFSETS,
                        "an aborted record's offset is reused",
                        s -> s.begin("in", "a").step(ABORT, OK).begin("in", "b"),
                        s -> s.begin("in", "a").step(ABORT, OK).move("b", 0).begin("in", "b")),
                row(
                        Rule.ATOMICITY,
                        "half of a transaction is stored",
                        s -> s.begin("in", "a", "b").step(COMMIT, UNKNOWN).read("a", "b"),
                        s -> s.begin("in", "a", "b").step(COMMIT, UNKNOWN).read("a")),
                row(
                        Rule.ATOMICITY,
                        "an acknowledged commit is lost",
                        s -> s.begin("in", "a").step(COMMIT, UNKNOWN).read(),
                        s -> s.begin("in", "a").step(COMMIT, OK).read()),
                row(
                        Rule.AT_LEAST_ONCE,
                        "a consumer skips a committed record",
                        s -> s.begin("in", "a", "b")
                                .step(COMMIT, OK)
                                .subscribe()
                                .deliver("a", "b")
                                .read("a", "b"),
                        s -> s.begin("in", "a", "b")
                                .step(COMMIT, OK)
                                .subscribe()
                                .deliver("b")
                                .read("a", "b")),
                row(
                        Rule.DUPLICATE_OUTPUTS,
                        "records commit without their offsets",
                        s -> s.begin("in", "a")
                                .step(COMMIT, UNKNOWN)
                                .begin("in", "b")
                                .step(COMMIT, OK)
                                .read("b"),
                        s -> s.begin("in", "a")
                                .step(COMMIT, UNKNOWN)
                                .begin("in", "b")
                                .step(COMMIT, OK)
                                .read("a", "b")),
                row(
                        Rule.MISSING_OUTPUTS,
                        "offsets commit without their records",
                        s -> withInput(s).begin("in", "a", "b").step(COMMIT, OK).read("a", "b"),
                        s -> withInput(s).begin("in", "a", "b").step(ABORT, OK).read()),
                row(
                        Rule.BALANCES,
                        "a consumer gets a debit without its credit",
                        s -> s.transfer("t", 0, 0)
                                .deliver("t-debit", "t-credit")
                                .deliver("t-debit"),
                        s -> s.transfer("t", 0, 0).deliver("t-debit")),
                row(
                        Rule.BALANCES,
                        "balances are wrong although the total is right",
                        s -> s.transfer("t", 0, 0).read("t-debit", "t-credit"),
                        s -> s.transfer("t", -5, 5).read("t-debit", "t-credit")),
                row(
                        Rule.TRANSACTION_COVERAGE,
                        "no EndTxn is replayed",
                        s -> transformed(s).step(REPLAY, OK),
                        s -> transformed(s).step(REPLAY, UNKNOWN)),
                row(
                        Rule.TRANSACTION_COVERAGE,
                        "too few transfers commit",
                        s -> between(s, "kill", TRANSFERS_MIN),
                        s -> between(s, "kill", TRANSFERS_MIN - 1)),
                row(
                        Rule.TRANSACTION_COVERAGE,
                        "transfers commit only before the faults that follow an upgrade",
                        s -> between(s.fault("upgrade"), "kill", TRANSFERS_MIN),
                        s -> between(s, "upgrade", TRANSFERS_MIN)),
                row(
                        Rule.TRANSACTION_COVERAGE,
                        "transfers commit only after the faults",
                        s -> between(s, "kill", 0)
                                .commitTransfers(TRANSFERS_MIN)
                                .fault("kill"),
                        s -> between(s, "kill", 0).commitTransfers(TRANSFERS_MIN)));
    }

    private static TransactionScript transformed(TransactionScript script) {
        return script.then(s -> s.topic(Trait.TRANSFORMED)).cover(COMMIT, ABORT, FENCE, ABANDON);
    }

    private static TransactionScript withInput(TransactionScript script) {
        return transformed(script).cover(REPLAY).then(s -> s.send("in", OK).read("in"));
    }

    private static TransactionScript between(TransactionScript script, String firstFault, int transfers) {
        return script.then(s -> s.topic(Trait.TRANSFERS))
                .fault(firstFault)
                .commitTransfers(transfers)
                .fault("pause");
    }
}
