package io.ternmq.shard.timer;

import io.ternmq.admin.problem.LimitKind;
import io.ternmq.protocol.limit.MemoryUse;
import io.ternmq.protocol.limit.Owner;
import io.ternmq.protocol.limit.Owners;
import io.ternmq.protocol.limit.SharedLimit;
import io.ternmq.protocol.message.KeyHash;
import io.ternmq.protocol.naming.SettingKey;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.record.SettingDeleted;
import io.ternmq.shard.record.SettingPut;
import io.ternmq.shard.state.Settings;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Leads from a rescheduled timer's former due times, which its recall handles name, to its present one. The moves of one
 * message id are a key-value entry of {@code FROM>TO} pairs, in a reserved namespace that earlier versions ignore.
 */
public final class MovedTimers {

    /** The due time of a timer that was delivered at once. */
    public static final long DELIVERED = 0;

    /** The first move and the latest ones of a message id are kept. */
    private static final int MOVES_MAX = 32;

    /** How long an entry outlives its last due time. */
    private static final long KEPT_MS = TimeUnit.DAYS.toMillis(1);

    /** A move tests so many entries for expiry. Keys are hashes, so all entries get their turn. */
    private static final int SWEPT_PER_MOVE = 32;

    private final int entriesMax;

    /** An entry does not name its topic, so the topics are counted as they add theirs. */
    private final Owners topics = new Owners();

    public MovedTimers(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    /** Returns the key under which the timer waits now, or has fired. */
    public static TimerKey resolve(TimerKey key, Function<SettingKey, @Nullable String> entries) {
        return key.due(parse(entries.apply(entryKey(key))).getOrDefault(key.dueMs(), key.dueMs()));
    }

    /** Returns why no further move can be recorded, or null. */
    @Nullable
    String problem(Decision decision, TimerKey from) {
        Settings settings = decision.state().settings();
        if (settings.get(entryKey(from)) != null) {
            return null;
        }
        int count = settings.movedTimerKeys().size();
        if (!topics.admits(Owner.ofTopic(from.topic()), 1, count, entriesMax, SharedLimit.reserveOf(entriesMax))
                && expiredNear(decision, from).isEmpty()) {
            decision.memory().limits().hit(LimitKind.RESCHEDULED_MESSAGES, from.topic());
            return "rescheduled messages: " + count + " (expected: fewer than " + entriesMax
                    + "); cancel the message and send it again";
        }
        return decision.memory().hasCapacity(MemoryUse.METADATA, settings.growthBytes(entryKey(from), ""))
                ? settings.problem(entryKey(from), "")
                : decision.memory().reportRejection(MemoryUse.METADATA);
    }

    static void record(Decision decision, TimerKey from, long toMs) {
        expiredNear(decision, from).forEach(key -> decision.append(new SettingDeleted(key)));
        Map<Long, Long> moves = parse(decision.state().settings().get(entryKey(from)));
        moves.replaceAll((formerMs, dueMs) -> dueMs == from.dueMs() ? Long.valueOf(toMs) : dueMs);
        moves.put(from.dueMs(), toMs);
        moves.replace(toMs, toMs); // a timer waits there again, so no cycle can form
        if (moves.size() > MOVES_MAX) {
            moves.remove(List.copyOf(moves.keySet()).get(1));
        }
        decision.append(new SettingPut(
                entryKey(from),
                moves.entrySet().stream()
                        .map(move -> move.getKey() + ">" + move.getValue())
                        .collect(Collectors.joining(" "))));
    }

    /** Returns the expired ones among the entries that follow the timer's own. */
    private static List<SettingKey> expiredNear(Decision decision, TimerKey timer) {
        Settings settings = decision.state().settings();
        String own = entryKey(timer).key();
        long beforeMs = decision.nowMs() - KEPT_MS;
        List<SettingKey> expired = new ArrayList<>();
        int left = SWEPT_PER_MOVE;
        NavigableSet<String> keys = settings.movedTimerKeys();
        for (NavigableSet<String> range : List.of(keys.tailSet(own, true), keys.headSet(own, false))) {
            for (Iterator<String> next = range.iterator(); left > 0 && next.hasNext(); left--) {
                var key = new SettingKey(SettingKey.MOVED_TIMERS, next.next());
                if (parse(settings.get(key)).entrySet().stream()
                        .allMatch(move -> Math.max(move.getKey(), move.getValue()) < beforeMs)) {
                    expired.add(key);
                }
            }
        }
        return expired;
    }

    private static SettingKey entryKey(TimerKey key) {
        return new SettingKey(SettingKey.MOVED_TIMERS, Long.toHexString(KeyHash.of(key.topic(), key.uniqueKey())));
    }

    private static Map<Long, Long> parse(@Nullable String text) {
        Map<Long, Long> moves = new LinkedHashMap<>();
        for (String move : text == null ? new String[0] : text.split(" ", -1)) {
            int arrow = move.indexOf('>');
            moves.put(Long.parseLong(move, 0, arrow, 10), Long.parseLong(move, arrow + 1, move.length(), 10));
        }
        return moves;
    }
}
