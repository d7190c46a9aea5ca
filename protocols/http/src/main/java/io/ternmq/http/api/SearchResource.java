package io.ternmq.http.api;

import io.ternmq.admin.common.FirstItems;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.Parameter;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;

/** REST resource that finds messages by id or key across all topics. */
public final class SearchResource {
    private static final int FOUND_MAX = 50;
    private static final int BODY_BYTES_MAX = 1_024;
    private static final Parameter<String> TEXT =
            Parameter.filter("text", "The message's id, or one of its keys.").required();

    private SearchResource() {}

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        HttpCall.BASE + "/messages",
                        "Finds messages by id or key in all topics, newest first, with truncated bodies.")
                .with(TEXT)
                .requires(RequiredRole.LOGIN)
                .responds(ResponseSchema.first(MessageJson.class), SearchResource::find));
    }

    private static void find(HttpCall call) {
        String text = call.get(TEXT, "").strip();
        if (text.isEmpty()) {
            throw ProblemException.invalid("text", "missing", "a message's id or key");
        }
        MessageDecoding.responding((same, admin, decoding) -> FirstItems.ofMessages(
                                FOUND_MAX, count -> admin.messages().search(text, count, BODY_BYTES_MAX))
                        .map(message -> decoding.json(message, null, BODY_BYTES_MAX)))
                .accept(call);
    }
}
