package io.ternmq.contract.model;

import static io.ternmq.contract.Waits.PATIENCE;
import static io.ternmq.contract.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.OutcomeUnknownException;
import io.ternmq.TernMQException;
import io.ternmq.UnavailableException;
import io.ternmq.contract.Link;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Makes the calls that store or cancel something, injects the network's faults into them, and judges their results. */
final class Calls extends Part {

    /** A server need not remember a call for much longer than its client retries. */
    private static final int LATE_MAX_S = 15;

    /** @param value empty if the call failed */
    record Result<T>(Optional<T> value, boolean isUnknown) {
        boolean isRejected() {
            return value.isEmpty() && !isUnknown;
        }
    }

    private final List<Link.Fault> held = new ArrayList<>();
    private final Set<Row> caused = EnumSet.noneOf(Row.class);
    private boolean isDatabaseUnsteady;

    Calls(Run run) {
        super(run);
    }

    /** Returns the rows of the faults that were never caused, because no suitable request came. */
    Set<Row> idleRows() {
        Set<Row> idle = EnumSet.of(Row.LOST_RESPONSE, Row.LATE_REQUEST);
        idle.retainAll(run.rows);
        idle.removeAll(caused);
        return idle;
    }

    /** From now on, any call may meet a broken connection of the pool. */
    void onDatabaseFailover() {
        isDatabaseUnsteady = true;
    }

    /** Sends messages that consumers may get at once. */
    <T> Result<T> publish(List<Item> items, String path, Supplier<T> call) {
        announce(items, path);
        return record(items, withFaults(items, items.get(0).name, call));
    }

    /** Call before messages can arrive, and {@link #record} with their result. */
    void announce(List<Item> items, String path) {
        for (Item item : items) {
            run.model.publish(item, path);
            run.model.setUncertain(item, mayFail());
        }
    }

    <T> Result<T> record(List<Item> items, Result<T> result) {
        for (Item item : items) {
            run.model.setUncertain(item, result.isUnknown);
            if (result.isRejected()) {
                run.model.forbid(item);
            } else if (result.isUnknown) {
                run.model.setPath(item, QueueModel.UNORDERED);
                run.model.allowRepeat(item);
            }
        }
        return result;
    }

    private boolean mayFail() {
        return isDatabaseUnsteady || hasQuota() || run.has(Row.EXPIRING_LOGIN);
    }

    private boolean hasQuota() {
        return run.has(Row.STORED_QUOTA) || run.has(Row.RATE_QUOTA);
    }

    /**
     * @param items what a retry may store twice, unless the topic deduplicates
     * @param marker a text in the call's request
     */
    <T> Result<T> withFaults(List<Item> items, String marker, Supplier<T> call) {
        // A link holds back only what it has read, which is not all of a large request.
        boolean isSmall = items.stream().mapToInt(Item::bodyBytes).sum() < 30_000;
        boolean isLate = run.applies(Row.LATE_REQUEST) && isSmall;
        if (!isLate && !run.applies(Row.LOST_RESPONSE)) {
            return call(call, false);
        }
        if (!run.has(Row.DEDUPLICATING)) {
            items.forEach(run.model::allowRepeat);
        }
        var fault = new Link.Fault(marker, isLate);
        run.armed.set(fault);
        Result<T> result = call(call, true);
        if (!run.armed.compareAndSet(fault, null)) {
            caused.add(isLate ? Row.LATE_REQUEST : Row.LOST_RESPONSE);
            held.add(fault);
            CompletableFuture.delayedExecutor(LATE_MAX_S, TimeUnit.SECONDS).execute(() -> {
                var _ = fault.release();
            });
        }
        if (result.isUnknown) {
            releaseLateRequests();
        }
        return result;
    }

    /** Makes a call without a fault of its own. */
    <T> Result<T> call(Supplier<T> call) {
        return call(call, false);
    }

    private <T> Result<T> call(Supplier<T> call, boolean isFaulty) {
        try {
            return new Result<>(Optional.of(call.get()), false);
        } catch (TernMQException | CompletionException thrown) {
            Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            boolean isUnknown = failure instanceof OutcomeUnknownException;
            boolean isOutage = failure instanceof UnavailableException;
            String text = String.valueOf(failure.getMessage());
            // A send also waits for earlier messages that a quota holds up in the outbox.
            boolean isOverQuota = hasQuota() && (text.contains("quota") || text.contains("wait in the outbox"));
            // No request spans shards, so the parts of such a list have results of their own.
            boolean isPartlyRejected = isOverQuota && run.has(Row.SHARDED) && text.contains("partly applied");
            boolean isExplained = isUnknown
                    ? isFaulty || isDatabaseUnsteady || isPartlyRejected
                    : isOverQuota || (isOutage && (isFaulty || isDatabaseUnsteady || run.has(Row.EXPIRING_LOGIN)));
            if (!isExplained) {
                throw new AssertionError(Rule.RESULTS_ARE_TRUE + ": no fault or quota explains " + failure, failure);
            }
            return new Result<>(Optional.empty(), isUnknown);
        }
    }

    /** Repeats a call that is safe to repeat, until it has a result. */
    <T> T insist(Supplier<T> call) {
        List<T> results = new ArrayList<>();
        eventually(() -> {
            call(call).value.ifPresent(results::add);
            assertThat(results).as("the result of a repeated call").isNotEmpty();
        });
        return results.get(0);
    }

    /** Lets the held requests arrive, and waits for their responses. */
    void releaseLateRequests() {
        for (Link.Fault fault : held) {
            fault.release().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        }
        held.clear();
    }
}
