package io.ternmq.contract.model;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The ledger of a program's messages, and the reference model of its consumer group. The program reports what it does,
 * and the handlers what they get. The model knows which deliveries are owed, allowed or forbidden. It uses no code of
 * the product. Thread-safe.
 */
final class QueueModel {

    enum State {
        /** In an open transaction, or far from its due time. */
        HIDDEN,
        VISIBLE,
        /** It must become a dead letter without a delivery. */
        EXPIRED,
        DEAD,
        DONE,
        /** Cancelled, rolled back, or older than a group that starts at the latest message. */
        FORBIDDEN
    }

    enum Outcome {
        ACKNOWLEDGE,
        RETRY,
        /** A retry that comes only after the program has ended. */
        POSTPONE,
        DEAD_LETTER
    }

    /** @param number distinguishes the members that have run on one instance */
    record Member(int number, int instance, Set<String> topics, Set<String> tags, String lane) {
        boolean wants(Item item) {
            return topics.contains(item.topic) && tags.contains(item.tag) && (lane.isEmpty() || lane.equals(item.lane));
        }
    }

    /** How the members share the messages. */
    enum Mode {
        LEASES,
        ORDERED_LEASES,
        /** A partition has one reader, except during a rebalance, and a paused member keeps its partitions. */
        OFFSETS
    }

    /** The path of a send that is in its partition when it returns. */
    static final String DIRECT = "direct";

    /** The path of a message that has no place in its key's order, such as a retried dead letter. */
    static final String UNORDERED = "";

    /** A wait formats the owed messages each time it polls, which would starve the handlers of a flood. */
    private static final int OWED_SHOWN_MAX = 8;

    private final Mode mode;
    private final boolean isOrdered;
    private final boolean startsAtLatest;
    private final Map<String, Item> items = new LinkedHashMap<>();

    /** The messages that always fail. There can be thousands, and no other message may depend on them. */
    private final Map<String, Item> stuck = new LinkedHashMap<>();

    private final Set<Member> members = new HashSet<>();
    private final Set<Member> paused = new HashSet<>();
    private final Set<Member> dead = new HashSet<>();
    private final Set<String> startedTopics = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final Map<String, Integer> concurrencyLimits = new HashMap<>();

    /** The paused fair keys, each with the last rank that may have been leased before the pause took effect. */
    private final Map<String, Long> pausedTenants = new HashMap<>();

    private long ranks;
    private long progress;

    QueueModel(Mode mode, boolean startsAtLatest) {
        this.mode = mode;
        this.isOrdered = mode == Mode.ORDERED_LEASES;
        this.startsAtLatest = startsAtLatest;
    }

    synchronized void add(Item item) {
        (item.isStuck ? stuck : items).put(item.name, item);
    }

    synchronized Item item(String name) {
        return Objects.requireNonNull(items.getOrDefault(name, stuck.get(name)), name);
    }

    /** Call before the message can arrive. A key's messages keep their order within a path, and behind direct ones. */
    synchronized void publish(Item item, String path) {
        item.state = item.isExpired ? State.EXPIRED : State.VISIBLE;
        item.path = path;
        item.rank = ++ranks;
        item.isInTopic = true;
        item.isOptional = false;
        item.isUncertain = false;
        item.laneKeeper = members.stream()
                .filter(member -> path.equals(DIRECT) && !member.lane.isEmpty() && member.wants(item))
                .findAny()
                .orElse(null);
        excuseIfUnwanted(item);
    }

    /** Call before a dead letter is sent again. */
    synchronized void retry(Item item) {
        item.isExpired = false;
        item.hasFailed = true;
        publish(item, UNORDERED);
    }

    /** Call while it is open whether the message is stored. It is then allowed, but not owed. */
    synchronized void setUncertain(Item item, boolean isUncertain) {
        item.isUncertain = isUncertain;
    }

    synchronized void setPath(Item item, String path) {
        item.path = path;
    }

    /** Call when a result says that the message is not stored, or is cancelled. */
    synchronized void forbid(Item item) {
        check(Rule.RESULTS_ARE_TRUE, !item.wasDelivered, "not stored or cancelled, but delivered: " + item);
        item.state = State.FORBIDDEN;
        item.isInTopic = false;
    }

    /** Call before a cancelled message is sent again. */
    synchronized void hide(Item item) {
        item.state = State.HIDDEN;
    }

    synchronized State state(Item item) {
        return item.state;
    }

    /** Call before the member starts. */
    synchronized void join(Member member) {
        for (String topic : member.topics) {
            if (startedTopics.add(topic) && startsAtLatest) {
                for (Item item : all().toList()) {
                    if (item.topic.equals(topic) && isPending(item)) {
                        item.isOptional = true;
                        boolean isStored = item.path.equals(DIRECT) && !item.isUncertain && !item.mayRepeat;
                        item.state = isStored ? State.FORBIDDEN : item.state;
                    }
                }
            }
        }
        members.add(member);
        excuseUnwanted();
    }

    /** Call before the member stops. */
    synchronized void leave(Member member) {
        members.remove(member);
        paused.remove(member);
        excuseUnwanted();
    }

    /** Call before the member's instance dies. Its handlers no longer count, and its last outcomes may be lost. */
    synchronized void crash(Member member) {
        dead.add(member);
        items.values().forEach(item -> item.handlers.removeIf(member::equals));
        allowRepeats();
        leave(member);
    }

    synchronized void allowRepeats() {
        items.values().forEach(item -> item.mayRepeat = true);
    }

    synchronized void allowRepeat(Item item) {
        item.mayRepeat = true;
    }

    synchronized boolean isDead(Member member) {
        return dead.contains(member);
    }

    synchronized void setPaused(Member member, boolean isPaused) {
        if (isPaused) {
            paused.add(member);
        } else {
            paused.remove(member);
        }
    }

    synchronized void limitConcurrency(String tenant, int countMax) {
        concurrencyLimits.put(tenant, countMax);
    }

    /** @param isInEffect whether every process already knows of the pause */
    synchronized void pauseTenant(String tenant, boolean isInEffect) {
        pausedTenants.put(tenant, isInEffect ? ranks : Long.MAX_VALUE);
    }

    /** Call before the key is resumed. Returns whether it was paused. */
    synchronized boolean resumeTenant(String tenant) {
        return pausedTenants.remove(tenant) != null;
    }

    private void checkTenant(Item item) {
        // A retried dead letter has a new rank, but a repeat of its first copy may have been leased before the pause.
        check(
                item.rank <= pausedTenants.getOrDefault(item.tenant, Long.MAX_VALUE)
                        || (item.hasFailed && item.mayRepeat),
                "delivered while paused: " + item);
        List<String> running = items.values().stream()
                .filter(other -> other.tenant.equals(item.tenant) && !other.handlers.isEmpty())
                .map(other -> other.name)
                .toList();
        check(
                running.size() < concurrencyLimits.getOrDefault(item.tenant, Integer.MAX_VALUE),
                "over the concurrency limit: " + item + " beside " + running);
    }

    /** The group skips a message that no member wants, also one whose dead letter a crash has prevented. */
    private void excuseUnwanted() {
        all().forEach(this::excuseIfUnwanted);
    }

    private void excuseIfUnwanted(Item item) {
        boolean mayBePending = isPending(item) || (item.state == State.DEAD && dead.contains(item.deadLetteredBy));
        item.isOptional |= mayBePending
                && members.stream().anyMatch(member -> member.lane.isEmpty() && member.topics.contains(item.topic))
                && members.stream().noneMatch(member -> member.wants(item));
    }

    private static boolean isPending(Item item) {
        return item.state == State.VISIBLE || item.state == State.EXPIRED;
    }

    private Stream<Item> all() {
        return Stream.concat(items.values().stream(), stuck.values().stream());
    }

    /** Call when a handler begins. Returns what it must do. */
    synchronized Outcome begin(Member member, Item item) {
        if (dead.contains(member)) {
            return Outcome.RETRY;
        }
        boolean isByOffset = mode == Mode.OFFSETS;
        if (item.state == State.HIDDEN || item.state == State.FORBIDDEN || item.state == State.EXPIRED) {
            check(Rule.RESULTS_ARE_TRUE, false, "delivered: " + item);
        }
        progress += item.wasDelivered ? 0 : 1;
        item.wasDelivered = true;
        if (item.isStuck) {
            return Outcome.POSTPONE;
        }
        check(item.state == State.VISIBLE || item.mayRepeat || isByOffset, "delivered again: " + item);
        check(member.wants(item) || (member.topics.contains(item.topic) && item.hasFailed), member + " got " + item);
        check(item.handlers.isEmpty() || isByOffset || item.mayRepeat, "two handlers at once: " + item);
        check(!member.lane.isEmpty() || item.hasFailed || !members.contains(item.laneKeeper), "left its lane: " + item);
        checkTenant(item);
        for (Item other : items.values()) {
            if ((isOrdered || (mode == Mode.LEASES && sharesOrderingKey(item, other)))
                    && other != item
                    && other.topic.equals(item.topic)
                    && other.tenant.equals(item.tenant)
                    && other.key.equals(item.key)) {
                boolean precedes =
                        other.rank < item.rank && (other.path.equals(item.path) || other.path.equals(DIRECT));
                if (!other.handlers.isEmpty()) {
                    check(false, "two handlers for one key: " + item + " and " + other);
                } else if (precedes && !item.path.equals(UNORDERED) && other.state == State.VISIBLE && other.isOwed()) {
                    check(false, item + " overtook " + other + " on the path " + other.path);
                }
            }
        }
        item.handlers.add(member);
        if (item.state == State.DEAD) { // a crash may have lost the dead letter
            return Outcome.DEAD_LETTER;
        }
        return item.state == State.VISIBLE && !item.failures.isEmpty() ? item.failures.remove() : Outcome.ACKNOWLEDGE;
    }

    /** Returns how a batch fails as a whole, before any of its work is done; {@code ACKNOWLEDGE} if it does not. */
    synchronized Outcome failTogether(Member member, List<Item> batch) {
        Item guilty = batch.stream()
                .filter(item -> item.state == State.VISIBLE && !item.isStuck && !item.failures.isEmpty())
                .findFirst()
                .orElse(null);
        if (guilty == null || batch.size() == 1 || dead.contains(member)) {
            return Outcome.ACKNOWLEDGE;
        }
        if (guilty.failures.element() == Outcome.DEAD_LETTER) {
            return Outcome.DEAD_LETTER;
        }
        batch.forEach(item -> item.hasFailed = true);
        return guilty.failures.remove();
    }

    /** A retried dead letter has left its key's order. */
    private static boolean sharesOrderingKey(Item item, Item other) {
        return item.hasOrderingKey
                && Stream.of(item, other).noneMatch(each -> each.history.contains(Outcome.DEAD_LETTER.name()))
                && (other.hasOrderingKey || other.path.equals(DIRECT))
                && item.message.orderingGroup().isPresent()
                && item.message.orderingGroup().equals(other.message.orderingGroup());
    }

    synchronized void end(Member member, Item item, Outcome outcome) {
        if (!item.handlers.remove(member)) {
            return;
        }
        item.hasFailed |= outcome != Outcome.ACKNOWLEDGE;
        item.history.add(outcome.name());
        if (item.state == State.VISIBLE && outcome != Outcome.RETRY) {
            progress++;
            item.state = outcome == Outcome.ACKNOWLEDGE ? State.DONE : State.DEAD;
        }
        if (item.state == State.DEAD && outcome == Outcome.DEAD_LETTER) {
            item.deadLetteredBy = member;
            item.isOptional = false;
            item.isUncertain = false;
        }
    }

    /** Returns the first of the messages that must be handled without a further step of the program. */
    synchronized List<Item> owed(Set<String> slowTenants) {
        List<Item> visible = in(State.VISIBLE);
        Set<String> blockedTopics = visible.stream()
                .filter(item -> (isOrdered || item.message.orderingGroup().isPresent())
                        && !hasActiveMember(item)
                        && paused.stream().anyMatch(member -> member.wants(item)))
                .map(item -> item.topic)
                .collect(Collectors.toSet());
        if (mode == Mode.OFFSETS && !paused.isEmpty()) {
            return List.of();
        }
        return visible.stream()
                .filter(item -> item.isOwed() && hasActiveMember(item) && !blockedTopics.contains(item.topic))
                .filter(item -> !pausedTenants.containsKey(item.tenant) && !slowTenants.contains(item.tenant))
                .limit(OWED_SHOWN_MAX)
                .toList();
    }

    /** Returns the messages that must appear among the dead letters, if necessary after another delivery. */
    synchronized List<Item> owedDeadLetters() {
        return items.values().stream()
                .filter(item -> (item.state == State.DEAD || item.state == State.EXPIRED) && item.isOwed())
                .toList();
    }

    private boolean hasActiveMember(Item item) {
        return members.stream()
                .anyMatch(member -> member.lane.isEmpty() && member.wants(item) && !paused.contains(member));
    }

    synchronized List<Item> in(State state) {
        return items.values().stream().filter(item -> item.state == state).toList();
    }

    /** Returns the messages that a topic must have, or those that it may have. */
    synchronized Set<String> contentOf(String topic, boolean withUncertain) {
        return all().filter(item -> item.isInTopic && item.topic.equals(topic))
                .filter(item -> withUncertain || !(item.isUncertain || item.isOverwritten))
                .map(item -> item.name)
                .collect(Collectors.toSet());
    }

    /** Returns the messages that meet a condition, which may read their guarded fields. */
    synchronized List<Item> where(Predicate<Item> condition) {
        return all().filter(condition).toList();
    }

    synchronized void check(Rule rule, boolean holds, String violation) {
        if (!holds && violations.size() < OWED_SHOWN_MAX) {
            violations.add(rule + ": " + violation);
        }
    }

    synchronized void check(boolean holds, String violation) {
        check(Rule.THE_MODEL_HOLDS, holds, violation);
    }

    /** Counts first deliveries and final outcomes, but no repeats, which could go on for ever. */
    synchronized long progress() {
        return progress;
    }

    synchronized List<String> violations() {
        return List.copyOf(violations);
    }
}
