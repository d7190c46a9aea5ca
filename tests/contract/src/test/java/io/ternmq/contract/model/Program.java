package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.eventually;
import static io.ternmq.contract.Waits.observe;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.contract.EngineFeature;
import io.ternmq.contract.model.Row.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.eclipse.paho.mqttv5.common.MqttException;
import org.jspecify.annotations.Nullable;

/** Interleaves the steps of a run's rows. Whatever the rows are, it ends with the same checks. */
final class Program implements AutoCloseable {

    private static final int STEP_COUNT = 30;

    /**
     * A step draws its arguments from its own seed, so that other steps can be removed.
     *
     * @param isFirst whether it takes its row's first action, which needs no earlier step to have an effect
     */
    record Step(Row row, boolean isFirst, int seed) {
        @Override
        public String toString() {
            return row.name();
        }
    }

    private interface Action {
        void run() throws Exception;
    }

    final Calls calls;
    final Quotas quotas;
    final Sends sends;
    final Transactions transactions;
    final Jobs jobs;
    final Tenants tenants;
    final Consumers consumers;
    final Broadcast broadcast;
    final Audit audit;

    private final Run run;
    private final Topics topics;
    private final Timers timers;
    private final DeadLetters deadLetters;
    private final Protocols protocols;
    private final MqttSession session;
    private final SecondTeam secondTeam;
    private final StoppedGroup stopped;
    private final Events events;
    private @Nullable LogCalls logCalls;
    private @Nullable DeadLetterChain chain;
    private @Nullable Account account;
    private @Nullable OlderInstance older;

    Program(Run run) throws Exception {
        this.run = run;
        if (run.has(Row.MIXED_VERSIONS)) { // it starts first, so that it holds the relay
            older = new OlderInstance(run);
        }
        run.openInstances();
        topics = new Topics(run);
        var items = new Items(run);
        calls = new Calls(run);
        quotas = new Quotas(run);
        sends = new Sends(run, items, calls);
        timers = new Timers(run, items, calls);
        transactions = new Transactions(run, items, calls, quotas);
        jobs = new Jobs(run, items, calls, transactions);
        protocols = new Protocols(run, items, calls);
        tenants = new Tenants(run);
        consumers = new Consumers(run, items, tenants);
        deadLetters = new DeadLetters(run, items);
        broadcast = new Broadcast(run, items);
        session = new MqttSession(run);
        secondTeam = new SecondTeam(run);
        stopped = new StoppedGroup(run, items);
        audit = new Audit(run, items);
        events = new Events(run, this);
    }

    /** Each row gets a step. A program favours some rows, so that those meet often, and waits for few slow ones. */
    static List<Step> generate(Set<Row> rows, long seed) {
        var random = new Random(new SplittableRandom(~seed).nextLong());
        Set<Row> once = Set.of(
                Row.SLOW_HANDLERS,
                Row.SHORT_RETENTION,
                Row.STOPPED_GROUP,
                Row.LOW_DISK,
                Row.COPY,
                Row.NEW_LOGIN,
                Row.MIXED_VERSIONS,
                Row.RESTORE,
                Row.SHARD_OUTAGE,
                Row.SITE_SWITCH);
        List<Row> favoured = new ArrayList<>();
        for (Row row : rows) {
            int weight = row.kind == Kind.ENGINE
                    ? 3 + rows.size() / 2
                    : row.kind == Kind.SEND ? 2 + random.nextInt(4) : random.nextInt(3);
            favoured.addAll(Collections.nCopies(once.contains(row) ? 0 : weight, row));
        }
        List<Row> drawn = new ArrayList<>(rows);
        while (drawn.size() < STEP_COUNT) {
            drawn.add(favoured.get(random.nextInt(favoured.size())));
        }
        Collections.shuffle(drawn, random);
        Set<Row> seen = EnumSet.noneOf(Row.class);
        return drawn.stream()
                .map(row -> new Step(row, seen.add(row), random.nextInt()))
                .toList();
    }

    /** Returns what a row's step can do. Most rows that change all messages only make sure that one is sent. */
    private List<Action> actions(Row row) {
        return switch (row) {
            case MEMORY, FILE, SERVER, SHARDED, OUTBOX, POSTGRESQL, MARIADB ->
                List.of(consumers::startAny, consumers::startAny, consumers::stopAny, this::settle);
            case PLAIN -> List.of(sends::send);
            case BATCH -> List.of(sends::sendList);
            case ASYNC -> List.of(sends::sendAsync, sends::sendAsync, sends::sendOneWay);
            case DELAYED ->
                List.of(
                        timers::delay,
                        timers::delay,
                        timers::delayBriefly,
                        timers::move,
                        timers::cancel,
                        timers::cancel,
                        timers::sendAgain);
            case KEYED_JOB ->
                List.of(
                        jobs::fireAll,
                        jobs::change,
                        jobs::change,
                        jobs::change,
                        jobs::pipeline,
                        jobs::raceWithDelivery,
                        jobs::raceOfSenders,
                        jobs::administer);
            case HALF_MESSAGE ->
                List.of(
                        transactions::prepare,
                        transactions::prepare,
                        transactions::decide,
                        transactions::decide,
                        transactions::leaveToChecker);
            case JOINED -> List.of(transactions::joinSeveral, transactions::joinSeveral, transactions::delayAndCancel);
            case BACKLOG -> List.of(sends::sendBacklog);
            case HTTP -> List.of(protocols::sendOverHttp);
            case KAFKA -> List.of(protocols::sendOverKafka);
            case MQTT -> List.of(protocols::sendOverMqtt);
            case PRIORITY,
                    EXPIRING,
                    LARGE,
                    BINARY,
                    ORDERED,
                    BY_OFFSET,
                    LANES,
                    STARTS_AT_LATEST,
                    FAILING_KEYS,
                    RATE_LIMIT,
                    EXPIRING_LOGIN,
                    LOST_RESPONSE -> List.of(this::sendSomething);
            case LATE_REQUEST -> List.of(this::sendSomething, this::sendSomething, calls::releaseLateRequests);
            case DEDUPLICATING -> List.of(sends::sendTwice, this::sendSomething);
            case COMPACTED -> List.of(sends::overwrite);
            case SHORT_RETENTION, STOPPED_GROUP -> List.of(afterSend(secondTeam::outliveRetention));
            case LOW_DISK -> List.of(afterSend(() -> new LowDisk(run).strike(secondTeam)));
            case RESIZED -> List.of(afterSend(topics::resize));
            case FAIR ->
                List.of(this::pauseOrResumeKey, tenants::changeWeightAndRate, afterSend(tenants::changeHeader));
            case FILTERS -> List.of(afterSend(consumers::startAny));
            case RETRIES -> List.of(this::sendSomething, deadLetters::retryAll);
            case FAILING_BATCHES -> List.of(this::sendBurst, this::sendBurst, deadLetters::retryAll);
            case BUSY_HANDLERS ->
                List.of(() -> blockHandlers(Duration.ofSeconds(8)), () -> blockHandlers(Duration.ZERO));
            case SLOW_HANDLERS ->
                List.of(() ->
                        blockHandlers(Consumers.SHORT_LEASE.multipliedBy(5).dividedBy(2)));
            case PAUSES -> List.of(afterSend(consumers::pauseOrResumeAny));
            case BROADCAST -> List.of(broadcast::toggle);
            case MQTT_SESSION -> List.of(this::sendSomething, session::visit);
            case REQUEST_REPLY -> List.of(sends::request);
            case DEAD_LETTER_CHAIN ->
                List.of(() -> Objects.requireNonNull(chain).callSeveral());
            case LOG_CALLS -> List.of(() -> Objects.requireNonNull(logCalls).callSeveral());
            case ACCOUNT -> List.of(() -> Objects.requireNonNull(account).change());
            case SHARD_OUTAGE -> List.of(afterSend(() -> events.loseShard(Objects.requireNonNull(account))));
            case STORED_QUOTA -> List.of(afterSend(this::checkQuota), afterSend(quotas::shrink));
            case RATE_QUOTA -> List.of(this::sendThrottled);
            case SECOND_TEAM -> List.of(afterSend(secondTeam::work));
            case CRASH -> List.of(afterSend(events::crash));
            case RESTART -> List.of(afterSend(events::restart));
            case RESTORE -> List.of(afterSend(events::restore));
            case SITE_SWITCH -> List.of(afterSend(events::switchSite));
            case COPY -> List.of(afterSend(events::copy));
            case DATABASE_FAILOVER -> List.of(afterSend(events::failOverDatabase));
            case MIXED_VERSIONS -> List.of(afterSend(this::endDeployment));
            case NEW_LOGIN -> List.of(afterSend(events::deployWithNewLogin));
        };
    }

    /** Returns the rows that had no effect. */
    Set<Row> run(List<Step> steps) throws Exception {
        if (run.has(Row.MQTT_SESSION)) {
            session.subscribe();
        }
        if (run.has(Row.STOPPED_GROUP)) {
            stopped.subscribe();
        }
        logCalls = run.has(Row.LOG_CALLS) ? new LogCalls(run) : null;
        chain = run.has(Row.DEAD_LETTER_CHAIN) ? new DeadLetterChain(run) : null;
        account = run.has(Row.ACCOUNT) ? new Account(run) : null;
        for (Step step : steps) {
            run.random.setSeed(step.seed);
            run.focusOn(step.row);
            List<Action> actions = actions(step.row);
            (step.isFirst ? actions.get(0) : run.pick(actions)).run();
            assertThat(run.model.violations()).as("after %s", step).isEmpty();
            if (account != null) {
                account.check(step);
            }
        }
        run.focusOn(null);
        finish();
        return calls.idleRows();
    }

    private void sendSomething() throws Exception {
        actions(run.pick(run.rows.stream().filter(row -> row.kind == Kind.SEND).toList()))
                .get(0)
                .run();
    }

    /** An event has most effect while messages are on their way. */
    private Action afterSend(Action action) {
        return () -> {
            sendSomething();
            action.run();
        };
    }

    /** Messages that wait for a consumer arrive in one batch. */
    private void sendBurst() throws Exception {
        consumers.stopAll();
        for (int i = 0; i < 8; i++) {
            sendSomething();
        }
        consumers.startFor(Part.TAGS);
    }

    private void sendThrottled() throws Exception {
        quotas.throttle();
        sendSomething();
        sendSomething();
    }

    private void blockHandlers(Duration least) throws Exception {
        consumers.blockHandlers();
        sendSomething();
        sendSomething();
        observe(least);
    }

    private void pauseOrResumeKey() {
        tenants.pauseOrResume(consumers.isEmpty() || !run.target.has(EngineFeature.JOINING));
    }

    void endDeployment() {
        if (older != null) {
            run.model.allowRepeats();
            older.close();
            older = null;
        }
    }

    /** Returns the delayed messages and jobs that must be waiting. */
    List<Item> delayed() {
        return Stream.concat(timers.pending().stream(), jobs.pending().values().stream())
                .toList();
    }

    private void checkQuota() {
        transactions.awaitRelay();
        quotas.checkUse(Stream.concat(delayed().stream(), transactions.pending().stream())
                .toList());
    }

    private void settle() {
        quotas.lift();
        calls.releaseLateRequests();
        consumers.settle();
        audit.checkDelayed(run.admin(), delayed());
    }

    private void finish() throws Exception {
        settle();
        if (run.has(Row.STORED_QUOTA)) {
            checkQuota();
        }
        timers.cancelAll();
        if (run.has(Row.KEYED_JOB)) {
            jobs.fireAll();
            jobs.cancelAll();
        }
        transactions.decideAll();
        settle();
        if (run.has(Row.FILTERS)) {
            rollThroughFilters();
        }
        drain();
        timers.checkFired();
        audit.checkContent();
        if (run.has(Row.BROADCAST)) {
            broadcast.finish(audit);
        }
        if (run.has(Row.MQTT_SESSION)) {
            session.finish(audit);
        }
        if (run.has(Row.KAFKA)) {
            protocols.readOverKafka(audit);
        }
        sends.checkInterruptedLists(audit.browse(run.admin()));
        if (logCalls != null) {
            logCalls.finish();
        }
        if (chain != null) {
            chain.finish();
        }
        if (run.has(Row.STOPPED_GROUP)) {
            stopped.finish(audit);
        }
        assertThat(run.model.violations()).isEmpty();
        topics.deleteAll();
    }

    /** Replaces the members by one for each tag while messages arrive, so that no filter includes another. */
    private void rollThroughFilters() {
        for (String tag : Part.TAGS) {
            consumers.startFor(Set.of(tag));
            sends.sendList();
        }
        for (int i = 0; i < 4; i++) {
            sends.sendList();
        }
        settle();
    }

    /** One consumer takes all that is left: first beside the paused and limited keys, and then those too. */
    private void drain() {
        consumers.stopAll();
        consumers.startFor(Part.TAGS);
        settle();
        tenants.liftAll();
        settle();
        while (!run.model.owedDeadLetters().isEmpty()) {
            eventually(() -> assertThat(deadLetters.retryAll())
                    .as("%s: dead letters of %s", Rule.MESSAGES_ARE_CONSERVED, run.model.owedDeadLetters())
                    .isPositive());
            settle();
        }
        transactions.awaitRelay();
        audit.checkLag(() -> calls.insist(consumers::lag));
        consumers.stopAll();
    }

    @Override
    public void close() throws MqttException {
        consumers.close();
        endDeployment();
        session.close();
    }
}
