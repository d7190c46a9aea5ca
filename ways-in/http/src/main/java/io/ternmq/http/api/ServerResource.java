package io.ternmq.http.api;

import io.ternmq.broker.ShardFigures;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.manage.Backlog;
import io.ternmq.broker.manage.Condition;
import io.ternmq.broker.manage.Desk;
import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Shape;
import io.ternmq.http.metrics.Metrics;
import io.vertx.core.internal.buffer.BufferInternal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What the server says of itself: who it is, how much it does, how it is set. */
public final class ServerResource {
    private final Broker broker;
    /** In Accept-Encoding, unless it is refused there. */
    private static final Pattern GZIP = Pattern.compile("\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

    private final Metrics metrics;
    private final Identity identity;
    private final List<SettingView> settings;

    /**
     * Who the server is.
     *
     * @param product TernMQ
     * @param version of the product
     * @param cluster its name
     * @param broker its name
     * @param address that clients are told
     * @param started when the process began to serve
     */
    public record Identity(
            String product, String version, String cluster, String broker, String address, Instant started) {}

    /**
     * A setting.
     *
     * @param key its name
     * @param value as it would be written
     * @param source where it was set
     * @param doc what it does
     */
    public record SettingView(String key, String value, String source, String doc) {}

    /**
     * How much the server does.
     *
     * @param sentMessages since the start
     * @param givenMessages that consumers were given since the start
     * @param sentPerSecond in the last minute
     * @param givenPerSecond in the last minute
     * @param topics of applications
     * @param groups consumer groups
     * @param lagMessages that wait for groups, or that their members have not done
     * @param oldestWaitingSeconds how long the oldest of them has waited
     * @param deadLetters that are kept
     * @param timedMessages that are not due yet
     * @param undecidedTransactions that nobody has decided on
     * @param logBytes size of the log
     */
    public record Stats(
            long sentMessages,
            long givenMessages,
            double sentPerSecond,
            double givenPerSecond,
            long topics,
            int groups,
            long lagMessages,
            long oldestWaitingSeconds,
            long deadLetters,
            long timedMessages,
            long undecidedTransactions,
            long logBytes) {}

    /** @param identity and settings do not change while the server runs */
    public ServerResource(Broker broker, Metrics metrics, Identity identity, List<SettingView> settings) {
        this.broker = broker;
        this.metrics = metrics;
        this.identity = identity;
        this.settings = List.copyOf(settings);
    }

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(
                Operation.get(Call.BASE + "/server", "Says who the server is.")
                        .answers(Shape.of(Identity.class), call -> call.json(identity)),
                Operation.get(Call.BASE + "/stats", "How much the server does, and what waits in it.")
                        .answers(Shape.of(Stats.class), call -> call.answer(this::stats)),
                Operation.get(Call.BASE + "/settings", "Lists the settings with where each value comes from.")
                        .answers(Shape.list(SettingView.class), call -> call.json(Map.of("items", settings))),
                Operation.get("/metrics", "Figures for Prometheus, as text or in the OpenMetrics format.")
                        .answers(Shape.text("text/plain", "application/openmetrics-text"), this::scrape));
    }

    private void scrape(Call call) {
        String accept = call.request().getHeader("Accept");
        String packing = call.request().getHeader("Accept-Encoding");
        call.ask(
                desk -> metrics.scrape(
                        desk, accept, packing != null && GZIP.matcher(packing).find()),
                exposition -> {
                    if (exposition.isPacked()) {
                        call.response().putHeader("Content-Encoding", "gzip");
                    }
                    call.bytes(exposition.type(), BufferInternal.buffer(exposition.text()));
                });
    }

    /** @return how much the server does now */
    Stats stats(Desk desk) {
        List<Backlog.Lag> lags = desk.backlog().recent().lags();
        Condition.Waiting waiting = desk.condition().waiting();
        ShardFigures figures = desk.condition().figures();
        return new Stats(
                broker.traffic().sentCount(),
                broker.traffic().givenCount(),
                broker.traffic().allSent().minute().messagesPerSecond(),
                broker.traffic().allGiven().minute().messagesPerSecond(),
                desk.topics().ofApplications().size(),
                broker.catalog().groups().size(),
                lags.stream().mapToLong(Backlog.Lag::messages).sum(),
                lags.stream().mapToLong(Backlog.Lag::waitingMs).max().orElse(0) / 1_000,
                waiting.deadLetters().values().stream()
                        .mapToLong(Long::longValue)
                        .sum(),
                waiting.timed().values().stream().mapToLong(Long::longValue).sum(),
                waiting.undecided(),
                figures.committedPosition() - figures.startPosition());
    }
}
