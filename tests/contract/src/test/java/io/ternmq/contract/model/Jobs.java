package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.DelayedQueue;
import io.ternmq.JobResult;
import io.ternmq.Message;
import io.ternmq.Producer;
import io.ternmq.SendReceipt;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keyed jobs. Most are due in an hour, so the exact result of each call is known. In a race, the results decide which
 * messages are owed. In a deduplicating topic, a message's id is taken while it is pending, and once it has fired.
 */
final class Jobs extends Part {

    private enum Call {
        REPLACE,
        SKIP,
        CANCEL,
        SEND_AGAIN
    }

    private record Job(Item item, Message message) {}

    private static final Duration HOUR = Duration.ofHours(1);

    private final Items items;
    private final Calls calls;
    private final Transactions transactions;
    private final String topic = run.topics.get(0);
    private final List<String> keys = new ArrayList<>(List.of("a", "doc 42", "订单/7?"));
    private final Map<String, Item> pending = new HashMap<>();

    /** The jobs that were sent with each key. */
    private final Map<String, List<Job>> history = new HashMap<>();

    private int raceCount;

    Jobs(Run run, Items items, Calls calls, Transactions transactions) {
        super(run);
        this.items = items;
        this.calls = calls;
        this.transactions = transactions;
        if (run.has(Row.FAILING_KEYS)) {
            keys.add(0, Items.FAILING + "job");
        }
    }

    Map<String, Item> pending() {
        return Map.copyOf(pending);
    }

    private Job next(String key, boolean replaces) {
        return next(key, replaces, items.job(topic, key));
    }

    private Job next(String key, boolean replaces, Item item) {
        Message message = item.message.delay(HOUR);
        var job = new Job(item, replaces ? message.replacing(key) : message.unlessPending(key));
        history.computeIfAbsent(key, absent -> new ArrayList<>()).add(job);
        return job;
    }

    private boolean hasFired(Item item) {
        return !run.model.where(each -> each == item && each.isInTopic).isEmpty();
    }

    /** Returns one of the key's last jobs, or a new one. Only deduplication keeps a fired job from firing again. */
    private Job earlier(String key) {
        List<Job> sent = history.getOrDefault(key, List.of());
        return any(sent.subList(Math.max(0, sent.size() - 3), sent.size()))
                .filter(job -> run.has(Row.DEDUPLICATING) || !hasFired(job.item))
                .filter(job -> job.item.sender == run.user())
                .orElseGet(() -> next(key, true));
    }

    private static JobResult result(SendReceipt receipt) {
        return receipt.jobResult().orElseThrow();
    }

    /** Returns the result that a call must have, and applies the call to the jobs. A null job is a cancellation. */
    private JobResult apply(String key, @Nullable Job job, Map<String, Item> jobs) {
        if (job == null) {
            return jobs.remove(key) == null ? JobResult.NOT_PENDING : JobResult.CANCELLED;
        }
        boolean isDuplicate = run.has(Row.DEDUPLICATING) && (jobs.containsValue(job.item) || hasFired(job.item));
        if (isDuplicate || (!job.message.job().orElseThrow().replaces() && jobs.containsKey(key))) {
            return JobResult.SKIPPED;
        }
        return jobs.put(key, job.item) == null ? JobResult.ADDED : JobResult.REPLACED;
    }

    /** Tells the ledger which of a key's jobs is pending now. */
    private void updateLedger(String key) {
        for (Job job : history.getOrDefault(key, List.of())) {
            if (job.item == pending.get(key)) {
                run.model.hide(job.item);
            } else if (!hasFired(job.item)) {
                run.model.forbid(job.item);
            }
        }
    }

    private @Nullable Job jobOf(Call call, String key) {
        return switch (call) {
            case REPLACE, SKIP -> next(key, call == Call.REPLACE);
            case SEND_AGAIN -> earlier(key);
            case CANCEL -> null;
        };
    }

    private JobResult execute(Producer producer, String key, @Nullable Job job) {
        return job == null ? producer.cancel(topic, key) : result(producer.send(job.message));
    }

    void change() {
        String key = pick(keys);
        List<Call> chosen = random.nextInt(3) == 0 ? List.of(Call.REPLACE, Call.CANCEL, Call.SEND_AGAIN) : several();
        if (run.has(Row.JOINED) && random.nextBoolean()) {
            inTransaction(key, chosen, random.nextInt(4) > 0);
        } else {
            chosen.forEach(call -> change(key, jobOf(call, key)));
        }
    }

    private List<Call> several() {
        return Stream.generate(() -> pick(List.of(Call.values())))
                .limit(1 + random.nextInt(4))
                .toList();
    }

    private void change(String key, @Nullable Job job) {
        String marker = job == null ? key : job.item.name;
        judge(key, job, calls.withFaults(List.of(), marker, () -> execute(run.producer(), key, job)));
        updateLedger(key);
    }

    private void judge(String key, @Nullable Job job, Calls.Result<JobResult> result) {
        result.value()
                .ifPresent(actual -> assertThat(actual)
                        .as("%s: %s for the job key %s", Rule.RESULTS_ARE_TRUE, job == null ? "cancel" : job.item, key)
                        .isEqualTo(apply(key, job, pending)));
        if (result.isUnknown()) {
            cancelBlindly(key);
        }
    }

    private void cancelBlindly(String key) {
        calls.insist(() -> run.producer().cancel(topic, key));
        pending.remove(key);
    }

    /** With an outbox, the results come only after the commit. */
    private void inTransaction(String key, List<Call> chosen, boolean commits) {
        Map<String, Item> jobs = commits ? pending : new HashMap<>(pending);
        transactions.join(commits, joined -> {
            for (Call call : chosen) {
                Job job = jobOf(call, key);
                JobResult expected = apply(key, job, jobs);
                assertThat(execute(joined, key, job))
                        .as("%s: joined %s of %s", Rule.RESULTS_ARE_TRUE, call, key)
                        .isEqualTo(run.has(Row.OUTBOX) ? JobResult.DEFERRED : expected);
            }
        });
        if (chosen.size() == 2) { // without waiting for the relay, which the cancellation must do itself
            judge(key, null, calls.call(() -> execute(run.producer(), key, null)));
        }
        transactions.awaitRelay();
        updateLedger(key);
    }

    /** Asynchronous sends keep their order only on their way to one partition. */
    void pipeline() {
        String key = pick(keys);
        String orderingKey = items.orderingKeyOfJob(key);
        Map<Job, CompletableFuture<SendReceipt>> sends = new LinkedHashMap<>();
        for (int i = 0; i < 10; i++) {
            Job job = next(key, true, items.job(topic, key, orderingKey));
            sends.put(job, run.producer().sendAsync(job.message));
        }
        Map<Job, Calls.Result<JobResult>> results = new LinkedHashMap<>();
        sends.forEach((job, sent) -> results.put(job, calls.call(() -> result(sent.join()))));
        if (results.values().stream().anyMatch(Calls.Result::isUnknown)) {
            cancelBlindly(key);
        } else {
            results.forEach((job, result) -> judge(key, job, result));
        }
        updateLedger(key);
    }

    /** Ends the longest wait of each key, with a job that replaces the pending one. */
    void fireAll() {
        for (String key : keys) {
            Item item = items.job(topic, key);
            var job = new Job(item, item.message.delay(HOUR).replacing(key).atMost(Duration.ofMillis(1)));
            calls.announce(List.of(item), QueueModel.UNORDERED);
            var result = calls.record(
                    List.of(item), calls.withFaults(List.of(), item.name, () -> execute(run.producer(), key, job)));
            if (result.value().isPresent()) {
                assertThat(result.value())
                        .as("%s: %s", Rule.RESULTS_ARE_TRUE, item)
                        .contains(pending.remove(key) == null ? JobResult.ADDED : JobResult.REPLACED);
                history.computeIfAbsent(key, absent -> new ArrayList<>())
                        .add(new Job(item, item.message.delay(HOUR).replacing(key)));
                awaitFiring(item);
            } else if (result.isUnknown()) {
                cancelBlindly(key);
            }
            updateLedger(key);
        }
    }

    private void awaitFiring(Item item) {
        eventually(() -> assertThat(run.admin().delayed(topic).find(item.name))
                .as("a due job")
                .isEmpty());
    }

    void raceWithDelivery() {
        String key = "race" + raceCount++;
        Item last = null;
        long callMs = 0;
        for (int i = 0; i < 20; i++) {
            int choice = random.nextInt(4);
            List<Item> sent = choice == 0 ? List.of() : List.of(items.job(topic, key));
            // The delay follows the time of a call, so that either side can win on any machine.
            Duration delay = Duration.ofMillis(1 + Math.min(callMs, 200) * random.nextInt(9) / 4);
            calls.announce(sent, QueueModel.UNORDERED);
            long startNanos = System.nanoTime();
            var result = calls.record(sent, calls.call(() -> switch (choice) {
                case 0 -> run.producer().cancel(topic, key);
                case 1 ->
                    result(run.producer().send(sent.get(0).message.delay(delay).unlessPending(key)));
                default ->
                    result(run.producer().send(sent.get(0).message.delay(delay).replacing(key)));
            }));
            callMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            if (result.value().isEmpty()) {
                if (last != null && result.isUnknown()) {
                    run.model.setUncertain(last, true);
                }
                return;
            }
            JobResult outcome = result.value().get();
            if (outcome != JobResult.ADDED && outcome != JobResult.NOT_PENDING) {
                assertThat(last)
                        .as("%s: the pending job for %s", Rule.RESULTS_ARE_TRUE, outcome)
                        .isNotNull();
                run.model.forbid(outcome == JobResult.SKIPPED ? sent.get(0) : last);
            }
            if (outcome != JobResult.SKIPPED) {
                last = sent.isEmpty() ? null : sent.get(0);
            }
        }
    }

    void raceOfSenders() {
        String key = pick(keys);
        cancelBlindly(key);
        List<Producer> producers = List.of(
                run.producer(), run.operator().producer().timeout(PATIENCE).open());
        Map<Item, CompletableFuture<SendReceipt>> sends = new LinkedHashMap<>();
        for (int i = 0; i < 6; i++) {
            Job job = next(key, false);
            job.item.sender = i % 2 == 0 ? run.user() : User.OPERATOR;
            sends.put(job.item, producers.get(i % 2).sendAsync(job.message));
        }
        Map<Item, Calls.Result<JobResult>> results = new HashMap<>();
        sends.forEach((item, sent) -> results.put(item, calls.call(() -> result(sent.join()))));
        if (results.values().stream().anyMatch(Calls.Result::isUnknown)) {
            cancelBlindly(key);
        } else {
            results.values().removeIf(result -> !result.value().equals(Optional.of(JobResult.ADDED)));
            assertThat(results).as("%s: added jobs", Rule.RESULTS_ARE_TRUE).hasSize(1);
            pending.put(key, results.keySet().iterator().next());
        }
        updateLedger(key);
    }

    void administer() {
        String key = pick(keys);
        Item item = pending.get(key);
        if (item == null) {
            return;
        }
        DelayedQueue delayed = run.admin().delayed(topic);
        DelayedQueue.Entry entry = delayed.find(item.name).orElseThrow();
        switch (random.nextInt(3)) {
            case 0 ->
                assertThat(delayed.move(entry, entry.deliverAt().plus(HOUR))).isTrue();
            case 1 -> {
                run.model.publish(pending.remove(key), QueueModel.UNORDERED);
                assertThat(delayed.move(entry, Instant.EPOCH)).isTrue();
                awaitFiring(item);
            }
            default -> {
                assertThat(delayed.cancel(entry)).isTrue();
                pending.remove(key);
            }
        }
        updateLedger(key);
    }

    void cancelAll() {
        for (String key : keys) {
            cancelBlindly(key);
            updateLedger(key);
        }
    }
}
