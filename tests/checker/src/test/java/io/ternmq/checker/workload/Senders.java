package io.ternmq.checker.workload;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Client.Feature;
import io.ternmq.checker.client.Client.Outgoing;
import io.ternmq.checker.client.Client.Receipt;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Payload.Plan;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One step of each workload that sends. */
final class Senders {
    private static final int BATCH_COUNT = 5;
    private static final int ORDERING_KEYS = 4;

    private Senders() {}

    static void plain(Actor actor, String topic) {
        var unused = actor.send(topic, actor.payload(Plan.SUCCEED));
    }

    /** Alternates between single sends, batches, and asynchronous sends that the client may combine. */
    static void bulk(Actor actor) {
        switch (actor.random.nextInt(8)) {
            case 0 -> batch(actor);
            case 1 -> asynchronous(actor);
            default -> plain(actor, Topics.BULK);
        }
    }

    private static List<Payload> payloads(Actor actor) {
        return Stream.generate(() -> actor.payload(Plan.SUCCEED))
                .limit(BATCH_COUNT)
                .toList();
    }

    private static Recorder.Call invokeSend(Actor actor, Payload payload) {
        return actor.recorder().invoke(actor.sendOf(payload, Actor.plain(Topics.BULK, payload)));
    }

    private static void batch(Actor actor) {
        List<Payload> payloads = payloads(actor);
        List<Recorder.Call> calls =
                payloads.stream().map(payload -> invokeSend(actor, payload)).toList();
        try {
            List<Receipt> receipts = actor.client()
                    .sendBatch(payloads.stream()
                            .map(payload -> Actor.plain(Topics.BULK, payload))
                            .toList());
            for (int i = 0; i < calls.size(); i++) {
                complete(calls.get(i), receipts.get(i));
            }
        } catch (Exception e) {
            calls.forEach(call -> call.complete(actor.client().outcomeOf(e), e));
        }
    }

    private static void complete(Recorder.Call call, Receipt receipt) {
        call.operation().at(receipt.partition(), receipt.offset());
        call.complete(Outcome.OK);
    }

    private static void asynchronous(Actor actor) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (Payload payload : payloads(actor)) {
            Recorder.Call call = invokeSend(actor, payload);
            sends.add(actor.client()
                    .sendAsync(Actor.plain(Topics.BULK, payload))
                    .thenAccept(receipt -> complete(call, receipt))
                    .exceptionally(failure -> {
                        call.complete(actor.client().outcomeOf(failure), failure);
                        return null;
                    }));
        }
        sends.forEach(CompletableFuture::join);
    }

    static void ordered(Actor actor, String topic) {
        boolean fails = actor.client().features().contains(Feature.RETRIES) && actor.random.nextInt(20) == 0;
        Payload payload = actor.payload(fails ? Plan.FAIL_ONCE : Plan.SUCCEED);
        String key = actor.name() + "-" + actor.random.nextInt(ORDERING_KEYS);
        var unused = actor.send(payload, new Outgoing(topic, null, payload.body(), key, Duration.ZERO));
    }

    /** Some handlers fail, because a priority topic keeps its retries in their partitions. */
    static void prioritized(Actor actor) {
        Payload payload = actor.payload(actor.random.nextInt(10) == 0 ? Plan.FAIL_ONCE : Plan.SUCCEED);
        int priority = actor.random.nextInt(AdminClient.PARTITIONS);
        var unused = actor.send(
                payload, new Outgoing(Topics.PRIORITIZED, null, payload.body(), "", Duration.ZERO, priority));
    }

    /** Cancels some messages at about their due time, so that the cancellation races with the delivery. */
    static void delayed(Actor actor) {
        Payload payload = actor.payload(Plan.SUCCEED);
        Duration delay = Duration.ofSeconds(1 + actor.random.nextInt(5));
        Optional<Receipt> receipt = actor.send(payload, new Outgoing(Topics.DELAYED, null, payload.body(), "", delay));
        Client client = actor.client();
        if (receipt.isEmpty() || !client.features().contains(Feature.CANCELLATION) || actor.random.nextBoolean()) {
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
        var message = new Outgoing(Topics.DEDUPLICATED, payload.id(), payload.body(), "", Duration.ZERO);
        int acknowledged = 0;
        for (int attempt = 0; attempt < 20 && acknowledged < 2; attempt++) {
            acknowledged += actor.send(payload, message).isPresent() ? 1 : 0;
            Time.letPass(Duration.ofMillis(actor.random.nextInt(500)));
        }
    }

    static void failing(Actor actor, String topic) {
        Plan plan = actor.random.nextBoolean() ? Plan.FAIL_ONCE : Plan.FAIL_ALWAYS;
        var unused = actor.send(topic, actor.payload(plan));
    }
}
