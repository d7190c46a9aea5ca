package io.ternmq.server.problem;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.ternmq.admin.AlertRule;
import io.ternmq.admin.problem.ProblemKind;
import io.ternmq.server.problem.ProblemViews.Entry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;

/** Receives the notifications of the default alert rules, and keeps the latest status of each alert. */
final class Webhook implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** A server evaluates its rules every 15 s of real time, so it does that at least once in this many polls. */
    private static final int POLLS_PER_EVALUATION = 15;

    private final HttpServer receiver;
    private final Consumer<Duration> advanceClock;
    private final Map<Alert, String> statuses = new ConcurrentHashMap<>();
    private final Map<Entry, Alert> awaited = new HashMap<>();
    private volatile int responseCode = 200;

    private record Alert(AlertRule rule, String subject) {
        @Override
        public String toString() {
            return rule.name() + ": " + subject;
        }
    }

    /** For a server on the real clock. */
    Webhook() throws IOException {
        this(ignored -> {});
    }

    /** @param advanceClock moves the server's clock, so that a test need not wait for the durations of the rules */
    Webhook(Consumer<Duration> advanceClock) throws IOException {
        this.advanceClock = advanceClock;
        receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        receiver.createContext("/", exchange -> {
            JSON.readTree(exchange.getRequestBody()).get("alerts").forEach(this::receive);
            exchange.sendResponseHeaders(responseCode, -1);
            exchange.close();
        });
        receiver.start();
    }

    private void receive(JsonNode alert) {
        AlertRule.defaults().stream()
                .filter(rule -> rule.name().equals(alert.at("/labels/alertname").asText()))
                .forEach(rule -> statuses.put(
                        new Alert(rule, alert.at("/labels/subject").asText()),
                        alert.get("status").asText()));
    }

    /** Returns the JSON that defines a channel to this receiver. */
    String channel() {
        return "{\"kind\": \"webhook\", \"url\": \"http://127.0.0.1:"
                + receiver.getAddress().getPort() + "/\"}";
    }

    void respondWith(int code) {
        responseCode = code;
    }

    /** Waits until each problem has fired its alert. A notice must fire none. */
    void awaitFiring(List<Entry> problems) {
        problems.stream().filter(each -> !each.isNotice()).forEach(each -> awaited.put(each, alert(each)));
        patiently("firing alerts").untilAsserted(() -> {
            List<Alert> missing = problems.stream()
                    .filter(each -> !each.isNotice())
                    .map(Webhook::alert)
                    .filter(alert -> !"firing".equals(statuses.get(alert)))
                    .toList();
            long longestMs = missing.stream()
                    .mapToLong(each -> each.rule().forMs())
                    .max()
                    .orElse(0);
            advanceClock.accept(Duration.ofMillis(3 * longestMs / 2 / POLLS_PER_EVALUATION));
            assertThat(missing).as("received: %s", statuses).isEmpty();
        });
        assertThat(problems.stream().filter(Entry::isNotice).map(Webhook::alert))
                .noneMatch(statuses::containsKey);
    }

    void awaitResolved(ProblemKind... kinds) {
        patiently("resolved alerts").untilAsserted(() -> {
            List<Alert> firing = awaited.entrySet().stream()
                    .filter(each -> List.of(kinds).contains(kind(each.getKey().kind())))
                    .map(Map.Entry::getValue)
                    .filter(alert -> !"resolved".equals(statuses.get(alert)))
                    .toList();
            advanceClock.accept(Duration.ofMinutes(firing.isEmpty() ? 0 : 2));
            assertThat(firing).isEmpty();
        });
    }

    private static ConditionFactory patiently(String what) {
        return await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(3));
    }

    private static Alert alert(Entry problem) {
        AlertRule rule = AlertRule.defaults().stream()
                .filter(each -> each.watch() == kind(problem.kind()).alertMetric())
                .findFirst()
                .orElseThrow();
        return new Alert(
                rule,
                switch (rule.watch()) {
                    case HEALTH ->
                        Stream.of(problem.kind(), problem.node(), problem.subject())
                                .filter(part -> !part.isEmpty())
                                .collect(Collectors.joining(" "));
                    case DAMAGE, BACKUP_AGE -> "server";
                    default -> problem.subject();
                });
    }

    static ProblemKind kind(String code) {
        return ProblemKind.valueOf(code.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    @Override
    public void close() {
        receiver.stop(0);
    }
}
