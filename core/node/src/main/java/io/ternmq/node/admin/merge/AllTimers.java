package io.ternmq.node.admin.merge;

import io.ternmq.admin.AdminException;
import io.ternmq.admin.Page;
import io.ternmq.admin.TimerAdmin;
import io.ternmq.shard.timer.RecallHandle;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The timed messages of all shards. */
record AllTimers(ShardCalls calls) implements TimerAdmin {
    /** A shard's number, and that shard's own cursor. */
    private static final Pattern CURSOR = Pattern.compile("(\\d{1,4})~(.*)");

    @Override
    public Map<String, Long> counts() {
        Map<String, Long> counts = new TreeMap<>();
        calls.all(admin -> admin.timers().counts())
                .forEach(part -> part.forEach((topic, count) -> counts.merge(topic, count, Long::sum)));
        return counts;
    }

    @Override
    public Listing next(String topic, String id, int countMax) {
        List<Listing> parts =
                calls.all(admin -> admin.timers().next(topic, id, countMax)).toList();
        return new Listing(
                parts.stream()
                        .flatMap(part -> part.messages().stream())
                        .sorted(Comparator.comparing(TimedMessage::deliverAt))
                        .limit(countMax)
                        .toList(),
                parts.stream().allMatch(Listing::complete));
    }

    @Override
    public TimedMessage get(String topic, String id) {
        return calls.merged(
                admin -> admin.timers().get(topic, id),
                (one, other) -> other.deliverAt().isBefore(one.deliverAt()) ? other : one);
    }

    @Override
    public Page<TimedMessage> pending(Page.Request page) {
        return inTurn(page, TimerAdmin::pending); // a leader of version 0.5 knows only this operation
    }

    @Override
    public Page<TimedMessage> pendingOf(String topic, Page.Request page) {
        return inTurn(page, (timers, request) -> timers.pendingOf(topic, request));
    }

    private Page<TimedMessage> inTurn(
            Page.Request page, BiFunction<TimerAdmin, Page.Request, Page<TimedMessage>> ofShard) {
        Matcher start = CURSOR.matcher(page.after().isEmpty() ? "0~" : page.after());
        int number = start.matches() ? Integer.parseInt(start.group(1)) : Integer.MAX_VALUE;
        if (number >= calls.shards().size()) {
            throw AdminException.invalidCursor(page.after());
        }
        Page<TimedMessage> part = ofShard.apply(
                calls.of(calls.shards().get(number)).timers(), new Page.Request(start.group(2), page.limit()));
        if (part.next() != null) {
            return new Page<>(part.items(), number + "~" + part.next());
        }
        return new Page<>(part.items(), number + 1 < calls.shards().size() ? (number + 1) + "~" : null);
    }

    @Override
    public String topicOf(String handle) {
        return shardOf(handle).topicOf(handle);
    }

    @Override
    public void cancel(String handle) {
        shardOf(handle).cancel(handle);
    }

    @Override
    public void move(String handle, @Nullable Instant deliverAt) {
        shardOf(handle).move(handle, deliverAt);
    }

    /** A malformed handle goes to the metadata shard, which rejects it. */
    private TimerAdmin shardOf(String handle) {
        RecallHandle decoded = RecallHandle.decode(handle);
        return calls.shards().stream()
                .filter(shard -> decoded != null && shard.brokerName().equals(decoded.brokerName()))
                .findFirst()
                .map(calls::of)
                .orElseGet(calls::metadata)
                .timers();
    }
}
