package io.ternmq.http.api;

import io.ternmq.admin.HistoryMetric;
import io.ternmq.admin.MonitorAdmin;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** REST resource for the history of the key metrics. */
public final class HistoryResource {
    private static final Parameter<HistoryMetric> FIGURE = Parameter.oneOf(
            "figure",
            HistoryMetric.class,
            "The metric: messages per second (sent, given), or the backlog in messages (lag) or "
                    + "seconds (waiting).");
    private static final Parameter<String> TOPIC = Parameter.filter("topic", "Only this topic.");
    private static final Parameter<String> GROUP = Parameter.filter("group", "Only this group.");
    private static final Parameter<String> OF =
            Parameter.filter("of", "Shorthand: the topic for the metric sent, the group for the other metrics.");
    private static final Parameter<Span> SPAN =
            Parameter.oneOf("span", Span.class, "The last hour, every 10 s; the last day or month, every 5 min.");

    private HistoryResource() {}

    public enum Span {
        HOUR(Duration.ofHours(1)),
        DAY(Duration.ofDays(1)),
        MONTH(Duration.ofDays(31));

        private final Duration time;

        Span(Duration time) {
            this.time = time;
        }
    }

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        HttpCall.BASE + "/history",
                        "Returns a key metric over time, for charts without Grafana. There are no points for "
                                + "periods when the server was down.")
                .with(FIGURE, TOPIC, GROUP, OF, SPAN)
                .requires(RequiredRole.LOGIN)
                .responds(ResponseSchema.list(MonitorAdmin.Point.class), HistoryResource::points));
    }

    private static void points(HttpCall call) {
        HistoryMetric metric = call.get(FIGURE, HistoryMetric.SENT);
        boolean isSent = metric == HistoryMetric.SENT;
        String name = call.has(isSent ? TOPIC : GROUP) ? "" : call.get(OF, "");
        String topic = call.get(TOPIC, isSent ? name : "");
        String group = call.get(GROUP, isSent ? "" : name);
        if (isSent && !group.isEmpty()) {
            throw ProblemException.invalid("group", group, "none, since groups do not send");
        }
        Duration time = call.get(SPAN, Span.HOUR).time;
        call.execute(admin -> Map.of("items", admin.monitor().history(metric, topic, group, time)), call::json);
    }
}
