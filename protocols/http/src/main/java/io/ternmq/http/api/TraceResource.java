package io.ternmq.http.api;

import io.ternmq.admin.AdminAreas;
import io.ternmq.admin.MessageTrace;
import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.MessageJson;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.RequiredRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** REST resource for message traces. */
public final class TraceResource {
    private TraceResource() {}

    public record TraceJson(
            MessageJson message,
            List<MessageTrace.GroupTrace> groups,
            List<MessageTrace.Report> reports,
            boolean reported,
            @Nullable Boolean truncated,
            @Nullable Boolean hidden) {}

    public static List<Operation> operations() {
        return List.of(Operation.get(
                        MessageResource.MESSAGES + "/{id}/trace",
                        "Traces a message: its producer, and the outcome and delivery attempts in each group.")
                .with(MessageResource.ENCODING)
                .requires(RequiredRole.LOGIN)
                .responds(TraceJson.class, MessageDecoding.responding(TraceResource::trace)));
    }

    private static TraceJson trace(HttpCall call, AdminAreas admin, MessageDecoding decoding) {
        MessageTrace trace = admin.messages().trace(call.path("topic"), call.path("id"));
        MessageJson message = decoding.json(trace.message(), call.get(MessageResource.ENCODING));
        return new TraceJson(
                message, trace.groups(), trace.reports(), trace.isReported(), trace.truncated(), trace.hidden());
    }
}
