package io.ternmq.checker.rule;

import static io.ternmq.checker.history.Outcome.FAILED;
import static io.ternmq.checker.history.Outcome.OK;
import static io.ternmq.checker.history.Outcome.UNKNOWN;
import static io.ternmq.checker.history.Type.COMMIT;
import static io.ternmq.checker.history.Type.LOST_SITE;
import static io.ternmq.checker.history.Type.STORE_OUTAGE;
import static io.ternmq.checker.history.Type.TAIL;
import static io.ternmq.checker.rule.RuleTest.leased;
import static io.ternmq.checker.rule.RuleTest.row;
import static io.ternmq.checker.rule.Script.LEADER;

import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Trait;
import io.ternmq.checker.history.Type;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/** The rows of {@link RuleTest} for two sites. The actor of the script's own operations stands for the old site. */
final class SiteHistories {
    private SiteHistories() {}

    static Stream<Arguments> all() {
        return Stream.of(losses(), fences(), transactions()).flatMap(rows -> rows);
    }

    private static Stream<Arguments> losses() {
        return Stream.of(
                row(
                        Rule.DURABILITY,
                        "a promotion loses a message from before its time",
                        s -> s.during(LOST_SITE, t -> t.send("a", OK)).read(),
                        s -> s.send("a", OK).add(LOST_SITE, OK).read()),
                row(
                        Rule.DURABILITY,
                        "a planned switch loses a message",
                        s -> s.during(Type.PLANNED_SWITCH, t -> t.send("a", OK)).read("a"),
                        s -> s.during(Type.PLANNED_SWITCH, t -> t.send("a", OK)).read()),
                row(
                        Rule.OFFSETS,
                        "a promotion moves a surviving message",
                        s -> lost(s.sendAt("a", 0), t -> t.sendAt("b", 1)).read("a", "b"),
                        s -> lost(s.sendAt("a", 0), t -> t.sendAt("b", 1)).read("b", "a")),
                row(
                        Rule.LOSS_WINDOW,
                        "the standby was far behind",
                        s -> lost(s, t -> t.pass(6).crash(LEADER).pass(20)),
                        s -> lost(s, t -> t.pass(8).crash(LEADER).pass(20))),
                row(
                        Rule.LOSS_WINDOW,
                        "the standby was far behind before the outage of the store",
                        s -> lost(s, t -> t.during(STORE_OUTAGE, u -> u.pass(60).crash(LEADER))),
                        s -> lost(s, t -> t.pass(8).during(STORE_OUTAGE, u -> u.crash(LEADER)))),
                row(
                        Rule.LOSS_WINDOW,
                        "the rounds do not resume after an election",
                        s -> lost(s, t -> t.add(Type.ELECTION, OK).pass(16).crash(LEADER)),
                        s -> lost(s, t -> t.add(Type.ELECTION, OK).pass(18).crash(LEADER))),
                row(
                        Rule.TAIL,
                        "the tail lacks a message",
                        s -> lost(s, t -> t.send("a", OK).send("b", UNKNOWN))
                                .add(TAIL, OK)
                                .read("a"),
                        s -> lost(s, t -> t.send("a", OK).send("b", UNKNOWN))
                                .add(TAIL, OK)
                                .read("b")),
                row(
                        Rule.TAIL,
                        "the tail lacks a delayed message",
                        s -> lost(s, t -> t.sendDelayed("a", 1).of("a", Type.CANCEL, OK))
                                .add(TAIL, OK)
                                .read(),
                        s -> lost(s, t -> t.sendDelayed("a", 1)).add(TAIL, OK).read()),
                row(
                        Rule.TAIL,
                        "the tail lacks a message that is kept until it is consumed",
                        s -> lost(s.topic(Trait.RETAINED_UNTIL_CONSUMED), t -> t.send("a", OK))
                                .add(TAIL, OK)
                                .deliver("a", OK),
                        s -> lost(s.topic(Trait.RETAINED_UNTIL_CONSUMED), t -> t.send("a", OK))
                                .add(TAIL, OK)),
                row(
                        Rule.DUPLICATES,
                        "the tail repeats a message that the new site has",
                        s -> s.add(Type.IDEMPOTENT_PRODUCER, OK)
                                .sendDuring("a", t -> t.add(LOST_SITE, OK))
                                .read("a", "a"),
                        s -> lost(
                                        s.add(Type.IDEMPOTENT_PRODUCER, OK),
                                        t -> t.send("a", OK).pass(1))
                                .read("a", "a")),
                row(
                        Rule.COMMITTED_OFFSETS,
                        "a promotion invents an offset",
                        s -> lost(s.at(Type.OFFSET_COMMIT, 1, OK), t -> t.at(Type.OFFSET_COMMIT, 2, OK))
                                .at(Type.OFFSET_FETCH, 2, OK),
                        s -> lost(s.at(Type.OFFSET_COMMIT, 1, OK), t -> t.at(Type.OFFSET_COMMIT, 2, OK))
                                .at(Type.OFFSET_FETCH, 0, OK)),
                row(
                        Rule.LEASES,
                        "a promotion forgets an earlier acknowledgement",
                        s -> lost(leased(s, OK), t -> t.of("a", Type.ACK, OK)).deliver("a", OK),
                        s -> leased(s, OK)
                                .of("a", Type.ACK, OK)
                                .add(LOST_SITE, OK)
                                .deliver("a", OK)),
                row(
                        Rule.LEASES,
                        "a promotion forgets an earlier lease",
                        s -> lost(s, t -> leased(t, UNKNOWN)).deliver("a", OK),
                        s -> leased(s, UNKNOWN).add(LOST_SITE, OK).deliver("a", OK)));
    }

    private static Stream<Arguments> fences() {
        return Stream.of(
                row(
                        Rule.SINGLE_SITE,
                        "a replaced site accepts a send",
                        s -> probeOld(probeNew(probeOld(s, OK)), UNKNOWN),
                        s -> probeOld(probeNew(s), OK)),
                row(
                        Rule.SINGLE_SITE,
                        "a replaced site overlooks its fence after its link has healed",
                        s -> probeOld(
                                s.during(STORE_OUTAGE, t -> probeOld(probeNew(t).pass(60), OK))
                                        .pass(9),
                                OK),
                        s -> probeOld(
                                s.during(STORE_OUTAGE, SiteHistories::probeNew).pass(11), OK)),
                row(
                        Rule.SINGLE_SITE,
                        "a full destination hides the fence",
                        s -> probeOld(probeNew(s).add(STORE_OUTAGE, OK), OK),
                        s -> probeOld(
                                probeNew(s)
                                        .add(
                                                Operation.of("client", STORE_OUTAGE)
                                                        .key("full"),
                                                OK),
                                OK)),
                row(
                        Rule.STORE_OUTAGES,
                        "an outage of the destination stops sends",
                        s -> s.during(STORE_OUTAGE, t -> probeOld(t.crash(LEADER), UNKNOWN)),
                        s -> s.during(STORE_OUTAGE, t -> probeOld(t, UNKNOWN))));
    }

    private static Stream<Arguments> transactions() {
        return Stream.of(
                transactionRow(
                        Rule.SPLIT_TRANSACTIONS,
                        "a promotion splits a transaction",
                        s -> lostCommit(s.begin("in", "a", "b")).readEarly(),
                        s -> lostCommit(s.begin("in", "a", "b")).readEarly("a")),
                transactionRow(
                        Rule.ATOMICITY,
                        "the tail splits a transaction",
                        s -> lostCommit(s.begin("in", "a", "b")).read("a", "b"),
                        s -> lostCommit(s.begin("in", "a", "b")).read("b")),
                transactionRow(
                        Rule.TRANSACTION_OFFSETS,
                        "a promotion moves a surviving record",
                        s -> lostCommit(s.begin("in", "a")).move("a", 9).read("a"),
                        s -> earlierCommit(s.begin("in", "a")).move("a", 9).read("a")),
                transactionRow(
                        Rule.DUPLICATE_OUTPUTS,
                        "a promotion forgets a surviving transaction's offsets",
                        s -> processAgain(lostCommit(s.begin("in", "a"))),
                        s -> processAgain(earlierCommit(s.begin("in", "a")))),
                transactionRow(
                        Rule.COMMIT_RETRIES,
                        "the new site rejects the retry of a surviving commit",
                        s -> lostCommit(s.begin("in", "a")).step(COMMIT, FAILED),
                        s -> earlierCommit(s.begin("in", "a")).step(COMMIT, FAILED)));
    }

    private static Arguments transactionRow(
            Rule rule, String name, Consumer<TransactionScript> legal, Consumer<TransactionScript> doctored) {
        return TransactionHistories.row(rule, name, legal, doctored);
    }

    private static Script lost(Script script, Consumer<Script> steps) {
        return script.during(LOST_SITE, steps);
    }

    private static Script probeOld(Script script, Outcome outcome) {
        return script.add(Type.PROBE, outcome);
    }

    private static Script probeNew(Script script) {
        return script.add(Operation.of("successor", Type.PROBE).value(1), OK);
    }

    private static TransactionScript lostCommit(TransactionScript script) {
        return script.then(s -> lost(s, t -> script.step(COMMIT, OK)));
    }

    private static TransactionScript earlierCommit(TransactionScript script) {
        return script.step(COMMIT, OK).then(s -> s.add(LOST_SITE, OK));
    }

    private static TransactionScript processAgain(TransactionScript script) {
        return script.begin("in", "b").step(COMMIT, OK).read("a", "b");
    }
}
