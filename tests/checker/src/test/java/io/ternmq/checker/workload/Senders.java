package io.ternmq.checker.workload;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Client.Feature;
import io.ternmq.checker.client.Client.Receipt;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Payload.Plan;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One step of each workload that sends. */
final class Senders {
    private static final int BATCH_COUNT = 5;
    private static final int ORDERING_KEYS = 4;

    private Senders() {}

    static void plain(Actor actor, String topic) {
        var _ = actor.send(topic, actor.payload(Plan.SUCCEED));
    }

    /** Alternates between single sends, batches, and asynchronous sends that the client may combine. */
    static void bulk(Actor actor) {
        switch (actor.random.nextInt(8)) {
            case 0 -> actor.sendBatch(several(actor));
            case 1 -> actor.sendAsync(several(actor));
            default -> plain(actor, Topics.BULK);
        }
    }

    private static List<Outgoing> several(Actor actor) {
        return Stream.generate(() -> Outgoing.of(Topics.BULK, actor.payload(Plan.SUCCEED)))
                .limit(BATCH_COUNT)
                .toList();
    }

    private static String orderingKey(Actor actor) {
        return actor.name() + "-" + actor.random.nextInt(ORDERING_KEYS);
    }

    /** Sends several messages of one key in quick succession, of which one fails in its handler. */
    static void series(Actor actor) {
        String key = orderingKey(actor);
        int failing = actor.random.nextInt(BATCH_COUNT);
        for (int i = 0; i < BATCH_COUNT; i++) {
            Payload payload = actor.payload(i == failing ? Plan.FAIL_ONCE : Plan.SUCCEED);
            if (actor.send(payload, Outgoing.of(Topics.BATCHES, payload).orderedBy(key))
                    .isEmpty()) {
                return;
            }
        }
    }

    static void pipelined(Actor actor) {
        actor.sendBatch(Stream.generate(() -> Outgoing.of(Topics.LIBRDKAFKA, actor.payload(Plan.SUCCEED))
                        .orderedBy(orderingKey(actor)))
                .limit(2 * BATCH_COUNT)
                .toList());
    }

    private static Payload sometimesFailing(Actor actor) {
        return actor.payload(actor.random.nextInt(10) == 0 ? Plan.FAIL_ONCE : Plan.SUCCEED);
    }

    static void retried(Actor actor, String topic) {
        var _ = actor.send(topic, sometimesFailing(actor));
    }

    /** Sends more at once than a fair key may have leased. */
    static void burst(Actor actor) {
        actor.sendAsync(Stream.generate(() -> Outgoing.of(Topics.FAIR, sometimesFailing(actor)))
                .limit(2 * BATCH_COUNT)
                .toList());
    }

    static void inLanes(Actor actor) {
        Payload payload = sometimesFailing(actor);
        String lane = List.of("", Topics.LANE, "without-consumers").get(actor.random.nextInt(3));
        var _ = actor.send(payload, Outgoing.of(Topics.LANES, payload).with(Field.LANE, lane));
    }

    static void ordered(Actor actor, String topic) {
        boolean fails = actor.client().features().contains(Feature.RETRIES) && actor.random.nextInt(20) == 0;
        Payload payload = actor.payload(fails ? Plan.FAIL_ONCE : Plan.SUCCEED);
        var _ = actor.send(payload, Outgoing.of(topic, payload).orderedBy(orderingKey(actor)));
    }

    /** Some handlers fail, because a priority topic keeps its retries in their partitions. */
    static void prioritized(Actor actor) {
        Payload payload = sometimesFailing(actor);
        int priority = actor.random.nextInt(AdminClient.PARTITIONS);
        var _ = actor.send(
                payload, Outgoing.of(Topics.PRIORITIZED, payload).with(Field.PRIORITY, Integer.toString(priority)));
    }

    /** Cancels some messages at about their due time, so that the cancellation races with the delivery. */
    static void delayed(Actor actor, boolean cancels) {
        Payload payload = actor.payload(Plan.SUCCEED);
        Duration delay = Duration.ofSeconds(1 + actor.random.nextInt(5));
        Optional<Receipt> receipt =
                actor.send(payload, Outgoing.of(Topics.DELAYED, payload).after(delay));
        Client client = actor.client();
        if (receipt.isEmpty()
                || !cancels
                || !client.features().contains(Feature.CANCELLATION)
                || actor.random.nextBoolean()) {
            return;
        }
        Time.letPass(Duration.ofMillis(actor.random.nextInt(1_200)));
        Recorder.Call call = actor.recorder()
                .invoke(actor.operation(Type.CANCEL).topic(Topics.DELAYED).id(payload.id()));
        try {
            call.complete(client.cancel(Topics.DELAYED, receipt.get().handle()));
        } catch (Exception e) {
            call.complete(client.outcomeOf(e), e);
        }
    }

    /** Sends each id until it has been acknowledged twice. */
    static void deduplicated(Actor actor) {
        Payload payload = actor.payload(Plan.SUCCEED);
        var message = Outgoing.of(Topics.DEDUPLICATED, payload).with(Field.ID, payload.id());
        int acknowledged = 0;
        for (int attempt = 0; attempt < 20 && acknowledged < 2; attempt++) {
            acknowledged += actor.send(payload, message).isPresent() ? 1 : 0;
            Time.letPass(Duration.ofMillis(actor.random.nextInt(500)));
        }
    }

    static void failing(Actor actor, String topic) {
        Plan plan = actor.random.nextBoolean() ? Plan.FAIL_ONCE : Plan.FAIL_ALWAYS;
        var _ = actor.send(topic, actor.payload(plan));
    }
}
