package io.ternmq.http.api;

import io.ternmq.http.call.Call;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.Problem;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.Shape;
import java.util.List;
import java.util.Map;

/** REST resource that finds messages by id or key across all topics. */
public final class SearchResource {
    private static final int FOUND_MAX = 50;
    private static final int BODY_BYTES_MAX = 1_024;
    private static final Parameter<String> TEXT =
            Parameter.text("text", "The message's id, or one of its keys.").required();

    private SearchResource() {}

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        Call.BASE + "/messages",
                        "Finds messages by id or key in all topics, newest first, with truncated bodies.")
                .with(TEXT)
                .answers(Shape.list(MessageJson.class), SearchResource::find));
    }

    private static void find(Call call) {
        String text = call.get(TEXT, "").strip();
        if (text.isEmpty()) {
            throw new ProblemException(Problem.wrongValue("text", "missing", "a message's id or key"));
        }
        call.ask(
                desk -> desk.messages().anywhere(text, FOUND_MAX, BODY_BYTES_MAX),
                found -> call.json(Map.of(
                        "items",
                        found.stream().map(one -> MessageJson.of(one, null)).toList())));
    }
}
