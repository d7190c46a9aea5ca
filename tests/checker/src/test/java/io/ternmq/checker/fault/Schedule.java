package io.ternmq.checker.fault;

import io.ternmq.checker.fault.Fault.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/** The faults of a run. They are dealt like cards, so that every fault occurs before any repeats. */
public record Schedule(List<Round> rounds) {
    private static final int FAULTS_AT_ONCE_MAX = 3;

    /**
     * A fault in a round.
     *
     * @param delay from the start of the round
     * @param seed chooses its victims and details
     */
    public record Entry(Fault fault, Duration delay, Duration duration, long seed) {}

    /**
     * Faults that overlap.
     *
     * @param awaitsRecovery otherwise the next round hits the system while it recovers
     * @param pause before the next round
     */
    public record Round(List<Entry> entries, boolean awaitsRecovery, Duration pause) {}

    /** @param faults those to draw from; an upgrade, if there is one, comes first */
    public static Schedule draw(long seed, List<Fault> faults, int roundCount) {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<Round> rounds = new ArrayList<>();

        List<Fault> repeatable =
                faults.stream().filter(fault -> fault != Fault.UPGRADE).toList();
        List<Fault> deck = new ArrayList<>();
        boolean upgrades = faults.contains(Fault.UPGRADE);
        while (rounds.size() < roundCount && (upgrades || !repeatable.isEmpty())) {
            if (deck.isEmpty()) {
                deck.addAll(repeatable);
                Collections.shuffle(deck, random);
            }
            if (upgrades) {
                deck.add(0, Fault.UPGRADE);
                upgrades = false;
            }
            int count = Math.min(FAULTS_AT_ONCE_MAX, 1 + random.nextInt(FAULTS_AT_ONCE_MAX + 2));
            rounds.add(round(random, deal(deck, count), rounds.size() == roundCount - 1));
        }
        return new Schedule(rounds);
    }

    /**
     * Returns the steps from one server to the loss of a zone. One or two faults overlap each step. The replica count
     * either falls from five to three, or rises from three to five.
     *
     * @param roundCount the rounds of faults between the steps
     */
    public static Schedule ofGrowth(long seed, List<Fault> faults, int roundCount) {
        var random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<List<Fault>> steps = new ArrayList<>(
                List.of(List.of(Fault.FORM_CLUSTER), List.of(Fault.ADD_SHARD), List.of(Fault.ADD_SHARD)));
        steps.addAll(
                seed % 2 == 0
                        ? List.of(List.of(Fault.EXTEND_TOPICS, Fault.SET_REPLICAS), List.of(Fault.ADD_NODES))
                        : List.of(List.of(Fault.EXTEND_TOPICS, Fault.ADD_NODES)));
        steps.addAll(List.of(List.of(Fault.SET_REPLICAS), List.of(Fault.LOST_ZONE)));
        List<Integer> gaps = random.ints(roundCount, 1, steps.size()).boxed().toList();

        List<Round> rounds = new ArrayList<>();
        for (int i = 0; i < steps.size(); i++) {
            boolean hasShards = i > steps.indexOf(List.of(Fault.ADD_SHARD));
            List<Fault> possible = new ArrayList<>(faults);
            possible.removeIf(fault -> fault == Fault.SPLIT_LEADERS && !hasShards);
            for (int n = Collections.frequency(gaps, i); n > 0 && !possible.isEmpty(); n--) {
                Collections.shuffle(possible, random);
                List<Fault> hand = deal(new ArrayList<>(possible), 1 + random.nextInt(FAULTS_AT_ONCE_MAX));
                rounds.add(round(random, hand, false));
            }
            Collections.shuffle(possible, random);
            Stream<Fault> beside = possible.stream()
                    .filter(fault -> fault.scope == Scope.SHARED)
                    .limit(1 + random.nextInt(FAULTS_AT_ONCE_MAX - 1));
            List<Fault> hand = Stream.concat(steps.get(i).stream(), beside).toList();
            // A step destroys no copy of the data, so the next round need not wait for the recovery from it.
            boolean awaitsRecovery = i == steps.size() - 1 || random.nextInt(3) == 0;
            rounds.add(new Round(entries(random, hand), awaitsRecovery, Duration.ZERO));
        }
        return new Schedule(rounds);
    }

    private static List<Fault> deal(List<Fault> deck, int count) {
        List<Fault> hand = new ArrayList<>(List.of(deck.remove(0)));
        while (hand.size() < count && hand.get(0).scope != Scope.ALONE) {
            Optional<Fault> next = deck.stream()
                    .filter(fault -> fault.scope == Scope.SHARED || (fault.scope == Scope.PROCEDURE && areShared(hand)))
                    .findFirst();
            if (next.isEmpty()) {
                break;
            }
            deck.remove(next.get());
            hand.add(next.get());
        }
        return hand;
    }

    private static boolean areShared(List<Fault> faults) {
        return faults.stream().allMatch(fault -> fault.scope == Scope.SHARED);
    }

    private static List<Entry> entries(Random random, List<Fault> faults) {
        return faults.stream()
                .map(fault -> new Entry(
                        fault,
                        Duration.ofMillis(faults.size() == 1 ? 0 : random.nextInt(2_500)),
                        Duration.ofMillis(500 + random.nextInt(8_000)),
                        random.nextLong()))
                .toList();
    }

    private static Round round(Random random, List<Fault> faults, boolean isLast) {
        List<Entry> entries = entries(random, faults);
        boolean awaitsRecovery = isLast || !areShared(faults) || random.nextBoolean();
        // Some rules apply only to a period without faults.
        boolean isQuiet = awaitsRecovery && random.nextInt(4) == 0 && !isLast;
        return new Round(entries, awaitsRecovery, Duration.ofMillis(isQuiet ? 9_000 : random.nextInt(2_500)));
    }

    public Stream<Fault> faults() {
        return rounds.stream().flatMap(round -> round.entries().stream()).map(Entry::fault);
    }
}
