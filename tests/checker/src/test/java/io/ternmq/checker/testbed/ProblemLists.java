package io.ternmq.checker.testbed;

import com.fasterxml.jackson.databind.JsonNode;
import io.ternmq.checker.client.Rest;
import io.ternmq.checker.history.Operation;
import io.ternmq.checker.history.Outcome;
import io.ternmq.checker.history.Recorder;
import io.ternmq.checker.history.Time;
import io.ternmq.checker.history.Type;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads the servers' lists of problems, as an operator's monitoring does. Thread-safe. */
public final class ProblemLists {
    /** A limit stays in the list for a minute after its last rejection. */
    private static final Duration CLEAR_TIMEOUT = Duration.ofSeconds(90);

    private final Recorder recorder;
    private final Rest rest;

    ProblemLists(Recorder recorder, Rest rest) {
        this.recorder = recorder;
        this.rest = rest;
    }

    /**
     * Records the problems that keep the server from being up, each as its kind and the host that it is about.
     *
     * @return empty if the server does not respond
     */
    public Optional<List<String>> record(Machine server) {
        long startMicros = Time.nowMicros();
        try {
            JsonNode health = rest.health(server.address());
            List<String> problems = new ArrayList<>();
            for (JsonNode problem : health.path("problems")) {
                if (problem.path("degrades").asBoolean()) {
                    problems.add(name(problem));
                }
            }
            recorder.record(
                    Operation.of(server.name(), Type.PROBLEMS)
                            .key(String.join(",", problems))
                            .detail(health.path("reasons").toString()),
                    Outcome.OK,
                    startMicros);
            return Optional.of(problems);
        } catch (IOException e) {
            recorder.record(
                    Operation.of(server.name(), Type.PROBLEMS).detail(e.toString()), Outcome.FAILED, startMicros);
            return Optional.empty();
        }
    }

    private static String name(JsonNode problem) {
        String kind = problem.path("kind").asText();
        String address = switch (kind) {
            case "node-down" -> problem.path("subject").asText();
            case "disk-full" -> problem.path("node").asText();
            default -> "";
        };
        return address.isEmpty() ? kind : kind + " " + address.substring(0, address.lastIndexOf(':'));
    }

    /** Waits until each server lists nothing but these problems, which no recovery ends. */
    void awaitClear(List<Machine> servers, List<String> lasting) {
        Recorder.Call waiting =
                recorder.invoke(Operation.of("run", Type.ALL_CLEAR).key(String.join(",", lasting)));
        boolean _ = Time.await(
                CLEAR_TIMEOUT,
                Duration.ofSeconds(1),
                () -> servers.stream()
                        .allMatch(server ->
                                record(server).filter(lasting::containsAll).isPresent()));
        waiting.complete(Outcome.OK);
    }
}
