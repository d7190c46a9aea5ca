package io.ternmq.checker.rule;

import io.ternmq.checker.history.History;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** One guarantee. A safety rule holds at any moment. The others hold once the senders have stopped for a while. */
public enum Rule {
    /** An acknowledged message is in every later read, until it is deleted, purged or expired. */
    DURABILITY(true, StorageRules::durability),
    /** Half of the members, or fewer, acknowledge nothing. */
    QUORUM(true, StorageRules::quorum),
    /** Every client sees the keys, the tag, the properties and the other fields that a message was sent with. */
    FIELDS(true, FieldRules::violations),
    /** A compacted topic keeps each key's current value, and a deleted key does not return. */
    COMPACTION(true, RetentionRules::compaction),
    /** Only messages that were sent appear, unaltered and in their topic. A failed send had no effect. */
    FAILED_SENDS(true, StorageRules::failedSends),
    /** An offset belongs to one message, the one in the receipt, and offsets have no gaps. */
    OFFSETS(true, StorageRules::offsets),
    /** A partition's end lies beyond every acknowledged message, except briefly during a failover. */
    END_OFFSETS(true, StorageRules::endOffsets),
    /** A send is stored twice only if it was retried, and never with an idempotent producer or a deduplication window. */
    DUPLICATES(true, StorageRules::duplicates),
    /** The messages of a deleted or purged topic never reappear. */
    DELETION(true, AdminRules::deletion),
    /** A setting keeps the value that was set last. */
    SETTINGS(true, AdminRules::settings),
    /** One partition keeps the messages of an ordering key in the order of their sends, until the topic is extended. */
    STORED_ORDER(true, OrderRules::storedOrder),
    /** Without a fault, sends that are in flight together keep their order. */
    PIPELINED_ORDER(true, OrderRules::pipelinedOrder),
    /** A burst that overloads the server is stored completely, and without another fault, once and in order. */
    BURSTS(true, BurstRules::violations),
    /** An ordered group gets a message only after it has handled the earlier ones with the same key. */
    DELIVERY_ORDER(true, OrderRules::deliveryOrder),
    /** A leased message is not delivered again, nor an acknowledged one unless its leader fails at once. */
    LEASES(true, DeliveryRules::leases),
    /** A fair key has no more unexpired leases than its limit, in all shards and processes together. */
    KEY_CONCURRENCY(true, FairRules::concurrency),
    /** Committed offsets survive every fault. */
    COMMITTED_OFFSETS(true, OffsetRules::violations),
    /** A share group gets a record at the offset of its receipt, also when it is redelivered. */
    SHARE_OFFSETS(true, DeliveryRules::shareOffsets),
    /** A group gets only the messages that match its filter. */
    FILTERS(true, RoutingRules::filters),
    /** A lane gets only its own messages, and all of them while it is open. */
    LANES(true, RoutingRules::lanes),
    /** A user whose rights were revoked sends nothing, and receives no later message. */
    ACCESS(true, AccessRules::violations),
    /** Without a fault, a message becomes a dead letter after exactly its attempt limit. */
    ATTEMPT_LIMIT(true, DeliveryRules::attemptLimit),
    /** A delayed message arrives early only by a jump of its leader's clock, and never after it was cancelled. */
    DELAYS(true, PendingRules::delays),
    /** A transactional message is invisible until it is committed. */
    ISOLATION(true, PendingRules::isolation),
    /** No record of an open or aborted transaction is read, so no two transactions read each other's records. */
    READ_COMMITTED(true, TransactionRules::readCommitted),
    /** A commit that took effect is never reported as failed, however often it is retried. */
    COMMIT_RETRIES(true, TransactionRules::commitRetries),
    /** A producer cannot commit once another has started with its transactional id. */
    FENCING(true, TransactionRules::fencing),
    /** A delayed EndTxn does not end the next transaction. */
    DELAYED_END(true, TransactionRules::delayedEnd),
    /** Every reader finds a transaction's record at the offset of its receipt, which no other record has. */
    TRANSACTION_OFFSETS(true, TransactionRules::offsets),
    /** No input of a transactional processor gets its outputs twice. */
    DUPLICATE_OUTPUTS(true, ProcessingRules::duplicates),
    /** A restore holds exactly what was acknowledged up to its restore point, or fails because of a wrong clock. */
    RESTORES(true, RestoreRules::violations),
    /** An unplanned promotion lacks only the last seconds before the loss of the site, or of its link to the store. */
    LOSS_WINDOW(true, SiteRules::lossWindow),
    /** A promoted site has all records of a transaction, or none. */
    SPLIT_TRANSACTIONS(true, SiteRules::splitTransactions),
    /** Once its successor has acknowledged a send, a site that can read the store acknowledges none. */
    SINGLE_SITE(true, SiteRules::singleSite),
    /** An outage of the backup destination stops no send. */
    STORE_OUTAGES(true, SiteRules::storeOutages),
    /** The replicas of a shard hold the same bytes. */
    REPLICAS(true, SystemRules::replicas),
    /** No process exits unless a fault explains it. */
    EXITS(true, SystemRules::exits),
    /** A fault that lasts for 30 s is named in the list of problems. */
    NAMED_FAULTS(true, ProblemRules::unnamedFaults),
    /** After the last recovery, every server is up again. */
    CLEARED_PROBLEMS(true, ProblemRules::remainingProblems),
    /** Senders, consumers and replicas resume within 30 s of healing, and each of a group's partitions within 60 s. */
    RECOVERY(true, Recovery::violations),
    /** Every delayed message that was not cancelled, and every committed transaction, reaches its topic. */
    PENDING_MESSAGES(false, PendingRules::pendingMessages),
    /** Once the tail of a lost site is appended, no acknowledged message is missing. */
    TAIL(false, SiteRules::tail),
    /** A schedule sends exactly one message for each fire time. */
    SCHEDULES(false, ScheduleRules::violations),
    /** Expired messages are deleted. */
    RETENTION(false, RetentionRules::expiry),
    /** Compaction removes overwritten values, and later the tombstones. */
    OBSOLETE_VALUES(false, RetentionRules::obsoleteValues),
    /** The disk space of removed messages returns, on every replica. */
    DISK_SPACE(false, SpaceRules::violations),
    /** The run reaches the states that it is for. */
    GOALS(false, Goal::violations),
    /** Every group handles every message at least once, if need be after an operator has resent the dead letter. */
    AT_LEAST_ONCE(false, DeliveryRules::atLeastOnce),
    /** Each group of a topic with record batches handles a message of a compressed one, or the run proves nothing. */
    BATCH_COVERAGE(false, BatchCoverage::violations),
    /** A transaction that was committed, or of which a record was read, is complete in all its shards. */
    ATOMICITY(false, TransactionRules::atomicity),
    /** Every input of a transactional processor gets its outputs. */
    MISSING_OUTPUTS(false, ProcessingRules::missing),
    /** For every reader, each balance follows from the previous one and a transfer, and the total is unchanged. */
    BALANCES(false, ProcessingRules::balances),
    /** Transactions end in every way, and enough transfers commit during the faults, or the run proves nothing. */
    TRANSACTION_COVERAGE(false, TransactionCoverage::violations),
    /** A joined send is stored if and only if its transaction committed. */
    OUTBOX(false, DatabaseRules::outbox),
    /** An outbox keeps the order of a key's transactions. */
    OUTBOX_ORDER(false, OrderRules::relayedOrder),
    /** A handler that calls {@code once} applies each message exactly once. */
    EXACTLY_ONCE(false, DatabaseRules::exactlyOnce);

    private final boolean isSafety;

    @SuppressWarnings("ImmutableEnumChecker") // a reference to a static method
    private final Function<History, Stream<Violation>> check;

    Rule(boolean isSafety, Function<History, Stream<Violation>> check) {
        this.isSafety = isSafety;
        this.check = check;
    }

    /** Checks the history of a run that is still going on. */
    public static Map<Rule, List<Violation>> checkSafety(History history) {
        return check(history, rule -> rule.isSafety);
    }

    /** Checks a history that ends with a read of all topics. */
    public static Map<Rule, List<Violation>> checkAll(History history) {
        return check(history, rule -> true);
    }

    private static Map<Rule, List<Violation>> check(History history, Predicate<Rule> selection) {
        Map<Rule, List<Violation>> broken = new EnumMap<>(Rule.class);
        Stream.of(values()).filter(selection).forEach(rule -> {
            List<Violation> violations = rule.check.apply(history).toList();
            if (!violations.isEmpty()) {
                broken.put(rule, violations);
            }
        });
        return broken;
    }
}
