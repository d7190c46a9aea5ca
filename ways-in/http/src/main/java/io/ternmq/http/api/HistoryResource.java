package io.ternmq.http.api;

import io.ternmq.http.call.Call;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import io.ternmq.http.history.Figure;
import io.ternmq.http.history.History;
import java.time.Duration;
import java.util.List;

/** The main figures over time. */
public final class HistoryResource {
    private static final Parameter<Figure> FIGURE = Parameter.oneOf(
            "figure",
            Figure.class,
            "Messages a second (sent, given), or what waits: messages (lag), seconds (waiting).");
    private static final Parameter<String> TOPIC = Parameter.text("topic", "Of this topic only.");
    private static final Parameter<String> GROUP = Parameter.text("group", "Of this group only.");
    private static final Parameter<String> OF =
            Parameter.text("of", "Of that topic for what was sent, else of that group: short for both above.");
    private static final Parameter<Span> SPAN =
            Parameter.oneOf("span", Span.class, "The last hour, every 10 s; the last day or month, every 5 min.");

    private final History history;

    /** @param history what is kept */
    public HistoryResource(History history) {
        this.history = history;
    }

    /** How far back. */
    public enum Span {
        /** Every 10 s. */
        HOUR(Duration.ofHours(1)),
        /** Every 5 min. */
        DAY(Duration.ofDays(1)),
        /** Every 5 min. */
        MONTH(Duration.ofDays(31));

        private final Duration time;

        Span(Duration time) {
            this.time = time;
        }
    }

    /** @return what callers can do */
    public List<Operation> operations() {
        return List.of(Operation.get(
                        Call.BASE + "/history",
                        "A main figure over time, for charts without Grafana. Times when the server did not run have no"
                                + " points.")
                .with(FIGURE, TOPIC, GROUP, OF, SPAN)
                .answers(Shape.list(History.Point.class), this::points));
    }

    private void points(Call call) {
        Figure figure = call.get(FIGURE, Figure.SENT);
        boolean isSent = figure == Figure.SENT;
        String name = call.has(isSent ? TOPIC : GROUP) ? "" : call.get(OF, "");
        History.Subject of =
                new History.Subject(call.get(TOPIC, isSent ? name : ""), call.get(GROUP, isSent ? "" : name));
        if (isSent && !of.group().isEmpty()) {
            throw new ProblemException(Problem.wrongValue("group", of.group(), "none, since groups send nothing"));
        }
        Duration time = call.get(SPAN, Span.HOUR).time;
        call.answerList(desk -> history.points(figure, of, time));
    }
}
