package io.ternmq.checker.workload;

import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Codec;
import io.ternmq.checker.client.EndTxnSender;
import io.ternmq.checker.client.EndTxnSender.Open;
import io.ternmq.checker.client.KafkaClient;
import io.ternmq.checker.client.Login;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.TransactionalConsumer;
import io.ternmq.checker.client.TransactionalConsumer.Inputs;
import io.ternmq.checker.client.TransactionalProducer;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;

/**
 * A consume-transform-produce loop, which turns each order into two records in different shards, and ends its
 * transactions in every possible way. Not thread-safe.
 */
final class TransformWorkload {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);
    private static final List<String> OUTPUTS = List.of("invoice", "shipment");

    private enum Ending {
        COMMIT,
        ABORT,
        /** The producer's commit is the retry of one whose response was lost. */
        RETRIED_COMMIT,
        /** The previous transaction's EndTxn arrives, and the producer then decides the other way. */
        REPLAY,
        /** A successor starts, and the producer still tries to commit. */
        FENCE,
        /** The producer crashes, and its transactional id is not used again. */
        ABANDON,
        /** The commit races with the timeout. */
        LATE_COMMIT
    }

    private record Ended(EndTxnSender.Identity identity, boolean isCommitted) {}

    private final Actor actor;
    private final KafkaClient kafka;
    private final TransactionalConsumer consumer;
    private final EndTxnSender sender;
    private final BooleanSupplier isDraining;
    private final List<Ending> deck = new ArrayList<>();
    private String transactionalId;
    private TransactionalProducer producer;
    /** The current producer's last transaction, or null if that is not known. */
    private Ended previous;

    TransformWorkload(Actor actor, KafkaClient kafka, Optional<Login> login, BooleanSupplier isDraining) {
        this.actor = actor;
        this.kafka = kafka;
        this.isDraining = isDraining;
        consumer = new TransactionalConsumer(kafka, "fulfillment", Topics.ORDERS);
        sender = new EndTxnSender(kafka, login);
        transactionalId = actor.name();
    }

    void step() throws Exception {
        Inputs inputs = consumer.poll();
        if (inputs.bodies().isEmpty()) {
            return;
        }
        boolean isCommitted = false;
        try {
            isCommitted = transact(inputs, nextEnding());
        } catch (Exception e) {
            replaceProducer(TIMEOUT);
            throw e;
        } finally {
            // After a commit, this shows whether the offsets were committed too.
            if (!isCommitted || actor.random.nextInt(4) == 0) {
                Loop.untilDone("rewind", consumer::rewind);
            }
        }
    }

    /** Endings are dealt like cards, so that a short run has them all. A new producer first commits. */
    private Ending nextEnding() {
        if (previous == null || isDraining.getAsBoolean()) {
            return Ending.COMMIT;
        }
        if (deck.isEmpty()) {
            deck.addAll(List.of(Ending.values()));
            Collections.shuffle(deck, actor.random);
            deck.add(deck.indexOf(Ending.ABORT) + 1, Ending.REPLAY);
        }
        return deck.remove(0);
    }

    private void replaceProducer(Duration timeout) {
        if (producer != null) {
            producer.close();
        }
        startProducer(timeout);
    }

    private void startProducer(Duration timeout) {
        Codec codec = Codec.inTurn(actor.random.nextInt(Codec.values().length));
        producer = Loop.untilResult(
                transactionalId, () -> new TransactionalProducer(kafka, transactionalId, timeout, codec));
        previous = null;
    }

    /** Returns whether the transaction was committed. */
    private boolean transact(Inputs inputs, Ending ending) throws Exception {
        Duration timeout = ending == Ending.ABANDON || ending == Ending.LATE_COMMIT ? SHORT_TIMEOUT : TIMEOUT;
        if (producer == null || !producer.timeout().equals(timeout)) {
            replaceProducer(timeout);
        }
        String name = actor.nextId();
        actor.recorder()
                .record(actor.operation(Type.BEGIN)
                        .key(name)
                        .value(Time.micros(timeout))
                        .detail(transactionalId + " " + ending));
        producer.begin();
        produce(name, inputs);
        if (ending == Ending.ABANDON) {
            abandon(name, inputs);
            return false;
        }
        producer.sendOffsets(inputs);
        // Gives readers the time to fetch what they must not see.
        Time.letPass(
                Duration.ofMillis(actor.random.nextLong(ending == Ending.LATE_COMMIT ? 2 * timeout.toMillis() : 300)));
        if (ending == Ending.FENCE) {
            commitAfterFence(name);
            return false;
        }
        return decide(name, ending);
    }

    private void produce(String name, Inputs inputs) throws Exception {
        Map<Recorder.Call, Callable<Client.Receipt>> sends = new LinkedHashMap<>();
        for (String body : inputs.bodies()) {
            String input = Payload.of(body).id();
            int slot = actor.random.nextInt(1_000);
            for (String key : OUTPUTS) {
                Payload payload = actor.payload(Payload.Plan.SUCCEED);
                Recorder.Call call = actor.recorder()
                        .invoke(actor.operation(Type.TRANSACTIONAL_SEND)
                                .topic(Topics.FULFILLMENTS)
                                .id(payload.id())
                                .key(name)
                                .fields(Map.of(Field.INPUT, input, Field.KEY, key))
                                .detail(input + " " + key));
                sends.put(call, producer.send(Topics.FULFILLMENTS, slot++, key, payload.body()));
            }
        }
        for (var send : sends.entrySet()) {
            Actor.complete(send.getKey(), send.getValue().call());
        }
    }

    private void abandon(String name, Inputs inputs) {
        actor.recorder().record(actor.operation(Type.ABANDON).key(name));
        transactionalId = actor.name() + "-" + name;
        producer.sendOffsets(inputs);
        replaceProducer(TIMEOUT);
    }

    private void commitAfterFence(String name) {
        try (TransactionalProducer zombie = producer) {
            Recorder.Call fence =
                    actor.recorder().invoke(actor.operation(Type.FENCE).key(name));
            startProducer(TIMEOUT);
            fence.complete(Outcome.OK);
            var _ = end(zombie, name, true);
        }
    }

    private boolean decide(String name, Ending ending) throws InterruptedException {
        Optional<Open> open = sender.describe(transactionalId);
        boolean commits = ending == Ending.REPLAY ? !previous.isCommitted() : ending != Ending.ABORT;
        if (ending == Ending.REPLAY) {
            open.ifPresent(current -> replayPrevious(name, current));
        } else if (ending == Ending.RETRIED_COMMIT) {
            // A deposed coordinator may still describe the previous transaction.
            open.filter(current -> !current.identity().equals(previous.identity()))
                    .ifPresent(current -> commitAhead(name, current));
        }
        if (!end(producer, name, commits)) {
            replaceProducer(TIMEOUT);
            return false;
        }
        previous = open.map(ended -> new Ended(ended.identity(), commits)).orElse(null);
        return commits;
    }

    private void replayPrevious(String name, Open current) {
        Operation.Builder replay = actor.operation(Type.REPLAY).key(name);
        Outcome _ = actor.change(replay, () -> {
            boolean isAccepted = sender.send(current.coordinator(), previous.identity(), previous.isCommitted());
            replay.detail(previous + (isAccepted ? " accepted" : " rejected"));
        });
    }

    private void commitAhead(String name, Open current) {
        Outcome _ = actor.change(actor.operation(Type.COMMIT).key(name).detail("first attempt"), () -> {
            if (!sender.send(current.coordinator(), current.identity(), true)) {
                throw new IOException("the coordinator rejected " + current);
            }
        });
    }

    private boolean end(TransactionalProducer owner, String name, boolean commits) {
        Recorder.Call call = actor.recorder()
                .invoke(actor.operation(commits ? Type.COMMIT : Type.ABORT).key(name));
        try {
            owner.end(commits);
        } catch (KafkaException e) {
            call.complete(Outcome.FAILED, e);
            return false;
        }
        call.complete(Outcome.OK);
        return true;
    }
}
