package io.ternmq.http.api;

import io.ternmq.admin.MessageTrace;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ResponseSchema;
import java.util.List;

/** REST resource for message traces. */
public final class TraceResource {
    private TraceResource() {}

    /**
     * The trace of a message.
     *
     * @param groups the message's state in each group of its topic
     * @param reports the reports of clients that have tracing enabled, oldest first
     * @param reported whether any client reported; the other properties come from the server either way
     */
    public record TraceJson(
            MessageJson message,
            List<MessageTrace.GroupTrace> groups,
            List<MessageTrace.Report> reports,
            boolean reported) {}

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        MessageResource.MESSAGES + "/{id}/trace",
                        "Traces a message: its producer, and the outcome and delivery attempts in each group.")
                .with(MessageResource.ENCODING)
                .responds(ResponseSchema.of(TraceJson.class), httpCall -> {
                    var encoding = httpCall.get(MessageResource.ENCODING);
                    httpCall.execute(
                            admin -> admin.messages().trace(httpCall.path("topic"), httpCall.path("id")),
                            trace -> httpCall.json(new TraceJson(
                                    MessageJson.of(trace.message(), encoding),
                                    trace.groups(),
                                    trace.reports(),
                                    trace.isReported())));
                }));
    }
}
