package io.ternmq.checker.testbed;

import io.ternmq.checker.client.Loop;
import io.ternmq.checker.client.Outgoing;
import io.ternmq.checker.client.RestClient;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** A topic of the operator, who sends through chosen nodes at chosen moments, and records it. Not thread-safe. */
public final class ProbeTopic {
    private static final String ACTOR = "operator";
    private static final String BURST_PADDING = "0".repeat(90);

    private final ServerTarget target;
    private final Recorder recorder;
    private final RestClient client;
    private final String name = "probe-" + Time.nowMicros();

    public ProbeTopic(ServerTarget target) {
        this.target = target;
        recorder = target.testbed().recorder();
        client = target.restClient(target.servers());
        recorder.record(Operation.of(ACTOR, Type.UNTIMED));
    }

    public void create() {
        Testbed.insist(
                "create " + name,
                () -> attempt(
                        operation(Type.CREATE_TOPIC),
                        () -> client.createTopic(name, Map.of("retention.time", "forever"))));
    }

    public void delete() {
        boolean _ = attempt(operation(Type.DELETE_TOPIC), () -> client.deleteTopic(name));
    }

    public void extendToAllShards(Random random) {
        Testbed.insist("extend " + name, () -> target.extend(name, true, false, random));
    }

    public void send(Machine node, Duration duration) {
        RestClient sender = target.restClient(List.of(node));
        boolean _ = Time.await(duration, () -> {
            var payload = new Payload(name + "-" + Time.nowMicros(), Payload.Plan.SUCCEED);
            boolean unusedResult =
                    attempt(operation(Type.SEND).id(payload.id()), () -> sender.send(Outgoing.of(name, payload)));
            return false;
        });
    }

    /** Sends numbered messages with one key, as fast as librdkafka can. */
    public void sendBurst(int count) {
        List<String> lines = IntStream.range(0, count)
                .mapToObj(number -> "key:" + BURST_PADDING + number)
                .toList();
        boolean _ =
                attempt(operation(Type.BURST).value(count), () -> target.kcat().produce(name, lines));
    }

    public void readBurst() {
        Operation.Builder read = operation(Type.BURST_READ);
        Testbed.insist(
                "read " + name,
                () -> attempt(read, () -> read.key(ranges(target.kcat().read(name)))));
    }

    private static String ranges(List<String> values) {
        int[] numbers = values.stream().mapToInt(Integer::parseInt).toArray();
        List<String> ranges = new ArrayList<>();
        int first = 0;
        for (int i = 1; i <= numbers.length; i++) {
            if (i == numbers.length || numbers[i] != numbers[i - 1] + 1) {
                ranges.add(numbers[first] + "-" + numbers[i - 1]);
                first = i;
            }
        }
        return String.join(",", ranges);
    }

    public void purge() {
        boolean _ = attempt(operation(Type.PURGE), () -> client.purge(name));
    }

    public void read() {
        Testbed.insist("read " + name, () -> {
            String key = "read-" + Time.nowMicros();
            return attempt(
                    operation(Type.READ).key(key),
                    () -> client.read(name)
                            .forEach(stored -> recorder.record(operation(Type.STORED)
                                    .key(key)
                                    .id(stored.id())
                                    .at(stored.partition(), stored.offset()))));
        });
    }

    private Operation.Builder operation(Type type) {
        return Operation.of(ACTOR, type).topic(name);
    }

    private boolean attempt(Operation.Builder operation, Loop.Step step) {
        Recorder.Call call = recorder.invoke(operation);
        try {
            step.run();
        } catch (Exception e) {
            call.complete(client.outcomeOf(e), e);
            return false;
        }
        call.complete(Outcome.OK);
        return true;
    }
}
