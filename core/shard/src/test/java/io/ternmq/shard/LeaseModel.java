package io.ternmq.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.naming.Names;
import io.ternmq.shard.Consuming.Held;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A model of a group that receives by lease: stored, leased and acknowledged messages. It checks every delivery: the
 * message is neither leased nor acknowledged, and its key is in order.
 */
final class LeaseModel {
    private record Holding(Held held, long untilMs) {}

    private final ShardFixture shard;
    private final String group;
    private final int attemptsMax;
    private final boolean ordered;
    private final Set<String> stored = new HashSet<>();
    /** Stored messages by queue and key. */
    private final Map<String, List<String>> inOrder = new HashMap<>();

    private final Map<String, Holding> holdings = new HashMap<>();
    private final Map<String, Long> acknowledgedMs = new HashMap<>();
    /** Must not be redelivered: the acknowledgement was persisted, or no crash followed it. */
    private final Set<String> done = new HashSet<>();
    /** Acknowledged before an earlier message of their key. */
    private final Set<String> tooEarly = new HashSet<>();
    /** Leased when the shard restarted. */
    private final Set<String> leasedAtRestart = new HashSet<>();
    /** The outcome of their send or acknowledgement is unknown. */
    private final Set<String> uncertain = new HashSet<>();

    private int restarts;

    /** @param ordered whether the messages of a key are delivered sequentially */
    LeaseModel(ShardFixture shard, String group, int attemptsMax, boolean ordered) {
        this.shard = shard;
        this.group = group;
        this.attemptsMax = attemptsMax;
        this.ordered = ordered;
    }

    void stored(int queueId, String key, String body) {
        stored.add(body);
        inOrder.computeIfAbsent(queueId + key, k -> new ArrayList<>()).add(body);
    }

    /** Records a send with an unknown outcome. The message may exist and block later ones of its key. */
    void possiblyStored(int queueId, String key, String body) {
        uncertain.add(body);
        inOrder.computeIfAbsent(queueId + key, k -> new ArrayList<>()).add(body);
    }

    /** Records and checks a delivery. */
    void handedOut(List<Held> taken, long leaseMs) {
        long nowMs = shard.clock.time();
        if (ordered) {
            checkOrder(Consuming.bodies(taken));
        }
        for (Held held : taken) {
            Holding former = holdings.put(held.body(), new Holding(held, nowMs + leaseMs));
            if (former != null) {
                assertThat(former.untilMs).as("%s is held", held).isLessThanOrEqualTo(nowMs);
            }
            assertThat(done).as("acknowledged").doesNotContain(held.body());
            tooEarly.remove(held.body());
            acknowledgedMs.remove(
                    held.body()); // a crash lost the acknowledgement, or it is redelivered with its predecessor
            leasedAtRestart.remove(held.body());
            // A message that was waiting for its retry at a restart gets one more attempt.
            assertThat(held.attempts()).as("attempts of %s", held).isBetween(1, attemptsMax + restarts);
        }
    }

    /** Checks that the predecessors of each message are acknowledged or in the same batch. */
    private void checkOrder(List<String> given) {
        Set<String> deadLetters = new HashSet<>(deadLetters());
        for (List<String> ofKey : inOrder.values()) {
            boolean allBeforeAreDone = true;
            for (String body : ofKey) {
                boolean isGiven = given.contains(body);
                if (isGiven) {
                    assertThat(allBeforeAreDone)
                            .as("%s of %s has its turn", body, ofKey)
                            .isTrue();
                }
                allBeforeAreDone &= isGiven
                        || acknowledgedMs.containsKey(body)
                        || uncertain.contains(body)
                        || deadLetters.contains(body);
            }
        }
    }

    private List<String> deadLetters() {
        String topic = Names.deadLetterTopic(group);
        return shard.shard().catalog().topic(topic) == null ? List.of() : shard.read(topic);
    }

    /** Returns a copy of the leased messages. */
    List<String> held() {
        return new ArrayList<>(holdings.keySet());
    }

    Held held(String body) {
        return holdings.get(body).held;
    }

    void acknowledged(String body) {
        holdings.remove(body);
        acknowledgedMs.put(body, shard.clock.time());
        if (ordered && leasedAtRestart.contains(body)) {
            uncertain.add(body); // the shard learns that the group is ordered from its next ordered request
        } else if (ordered) {
            tooEarly.add(body);
            inOrder.values().stream().filter(ofKey -> ofKey.contains(body)).forEach(this::completeInOrder);
        } else {
            done.add(body);
        }
    }

    /** In an ordered group a message is complete once all its predecessors are. */
    private void completeInOrder(List<String> ofKey) {
        Set<String> deadLetters = new HashSet<>(deadLetters());
        boolean isCertain = true;
        for (String body : ofKey) {
            if (acknowledgedMs.containsKey(body)) {
                if (tooEarly.remove(body)) {
                    (isCertain ? done : uncertain).add(body);
                    acknowledgedMs.put(body, shard.clock.time());
                }
            } else if (uncertain.contains(body)) {
                isCertain = false;
            } else if (!deadLetters.contains(body)) {
                return;
            }
        }
    }

    /** Records that the consumer released the message for redelivery. */
    void released(String body) {
        holdings.remove(body);
    }

    /** Records an acknowledgement with an unknown outcome. */
    void uncertain(String body) {
        uncertain.add(body);
    }

    /** Records a new deadline, which a crash within the next second may lose. */
    void renewed(String body, long popTimeMs) {
        Held held = held(body);
        holdings.put(
                body,
                new Holding(
                        new Held(held.topic(), held.queueId(), held.offset(), held.attempts(), popTimeMs, body), 0));
    }

    /** A message acknowledged before its predecessor is redelivered with it, unless that one became a dead letter. */
    void restarted() {
        restarts++;
        leasedAtRestart.addAll(holdings.keySet());
        acknowledgedMs.keySet().removeAll(tooEarly);
        uncertain.addAll(tooEarly);
        tooEarly.clear();
    }

    /** Acknowledgements since the given time may be lost. */
    void crashed(long persistedMs) {
        done.removeIf(body -> acknowledgedMs.getOrDefault(body, 0L) >= persistedMs);
    }

    /** Checks that every stored message is acknowledged, delivered to the remaining consumer, or a dead letter. */
    void drainAndCheck(Consuming by, int rounds) {
        Set<String> seen = new HashSet<>(acknowledgedMs.keySet());
        seen.addAll(uncertain);
        for (int i = 0; i < rounds; i++) {
            for (List<Held> some = by.take(64); !some.isEmpty(); some = by.take(64)) {
                some.forEach(held -> seen.add(held.body()));
                some.forEach(held -> assertThat(done).doesNotContain(held.body()));
                by.acknowledge(some);
            }
            shard.advance(Consuming.INVISIBLE_MS);
        }
        seen.addAll(deadLetters());
        Set<String> lost = new HashSet<>(stored);
        lost.removeAll(seen);
        assertThat(lost).as("neither taken nor a dead letter").isEmpty();
    }
}
