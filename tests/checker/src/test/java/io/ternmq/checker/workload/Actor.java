package io.ternmq.checker.workload;

import io.ternmq.checker.client.AdminClient;
import io.ternmq.checker.client.Client;
import io.ternmq.checker.client.Client.Receipt;
import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.history.Field;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** One thread of an application, which invokes operations and records them. Not thread-safe. */
final class Actor {
    final Random random;
    private final String name;
    private final Client client;
    private final Recorder recorder;
    private final String idPrefix;
    private long count;

    Actor(String name, Client client, Recorder recorder, long seed, String idPrefix) {
        this.name = name;
        this.client = client;
        this.recorder = recorder;
        this.random = new Random(seed * 31 + name.hashCode());
        this.idPrefix = idPrefix;
    }

    /** Returns the same actor with another client. */
    Actor through(Client other) {
        return new Actor(name, other, recorder, random.nextLong(), nextId());
    }

    String name() {
        return name;
    }

    Client client() {
        return client;
    }

    Recorder recorder() {
        return recorder;
    }

    /** Returns a name that is unique in the run. */
    String nextId() {
        return idPrefix + "-" + ++count;
    }

    Payload payload(Payload.Plan plan) {
        return new Payload(nextId(), plan);
    }

    Operation.Builder operation(Type type) {
        return Operation.of(name, type);
    }

    /** Records the call, and returns its result if it succeeded. */
    <T> Optional<T> invoke(Operation.Builder operation, Callable<T> action) {
        Recorder.Call call = recorder.invoke(operation);
        T result;
        try {
            result = action.call();
        } catch (Exception e) {
            call.complete(client.outcomeOf(e), e);
            return Optional.empty();
        }
        call.complete(Outcome.OK);
        return Optional.of(result);
    }

    /** Records a call without a result, and returns its outcome. */
    Outcome change(Operation.Builder operation, Loop.Step action) {
        Recorder.Call call = recorder.invoke(operation);
        try {
            action.run();
        } catch (Exception e) {
            call.complete(client.outcomeOf(e), e);
            return client.outcomeOf(e);
        }
        call.complete(Outcome.OK);
        return Outcome.OK;
    }

    /** Returns the fields that this actor's client sends. */
    Map<Field, String> fieldsOf(Outgoing message) {
        Map<Field, String> fields = new EnumMap<>(message.fields());
        fields.keySet().retainAll(client.fields());
        return fields;
    }

    Operation.Builder sendOf(Payload payload, Outgoing message) {
        return operation(Type.SEND)
                .topic(message.topic())
                .id(payload.id())
                .key(message.orderingKey())
                .fields(fieldsOf(message))
                .value(Time.micros(message.delay()));
    }

    Optional<Receipt> send(String topic, Payload payload) {
        return send(payload, Outgoing.of(topic, payload));
    }

    Optional<Receipt> send(Payload payload, Outgoing message) {
        Operation.Builder send = sendOf(payload, message);
        return invoke(send, () -> {
            Receipt receipt = client.send(message);
            send.at(receipt.partition(), receipt.offset());
            return receipt;
        });
    }

    private Recorder.Call invokeSend(Outgoing message) {
        Payload payload = message.fields().containsKey(Field.TOMBSTONE)
                ? new Payload(message.fields().get(Field.ID), Payload.Plan.SUCCEED)
                : Payload.of(message.body());
        return recorder.invoke(sendOf(payload, message));
    }

    static void complete(Recorder.Call call, Receipt receipt) {
        call.operation().at(receipt.partition(), receipt.offset());
        call.complete(Outcome.OK);
    }

    void sendBatch(List<Outgoing> messages) {
        List<Recorder.Call> calls = messages.stream().map(this::invokeSend).toList();
        try {
            List<Receipt> receipts = client.sendBatch(messages);
            for (int i = 0; i < calls.size(); i++) {
                complete(calls.get(i), receipts.get(i));
            }
        } catch (Exception e) {
            calls.forEach(call -> call.complete(client.outcomeOf(e), e));
        }
    }

    /** Starts all sends, and then waits for them. */
    void sendAsync(List<Outgoing> messages) {
        List<CompletableFuture<?>> sends = new ArrayList<>();
        for (Outgoing message : messages) {
            Recorder.Call call = invokeSend(message);
            sends.add(client.sendAsync(message)
                    .thenAccept(receipt -> complete(call, receipt))
                    .exceptionally(failure -> {
                        call.complete(client.outcomeOf(failure), failure);
                        return null;
                    }));
        }
        sends.forEach(CompletableFuture::join);
    }

    void findEnd(String topic, Callable<Receipt> finder) {
        Operation.Builder query = operation(Type.END_OFFSET).topic(topic);
        var _ = invoke(query, () -> {
            Receipt end = finder.call();
            return query.at(end.partition(), end.offset());
        });
    }

    /** Returns whether the read succeeded. */
    boolean read(String topic, boolean isFinal, Callable<List<AdminClient.Stored>> reader) {
        String key = nextId();
        return invoke(operation(Type.READ).topic(topic).key(key).value(isFinal ? 1 : 0), () -> {
                    for (AdminClient.Stored stored : reader.call()) {
                        recorder.record(operation(stored.isScheduled() ? Type.TICK : Type.STORED)
                                .topic(topic)
                                .key(key)
                                .id(stored.id())
                                .fields(stored.fields())
                                .at(stored.partition(), stored.offset())
                                .value(stored.storedAtMs()));
                    }
                    return true;
                })
                .isPresent();
    }
}
