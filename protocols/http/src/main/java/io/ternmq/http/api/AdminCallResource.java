package io.ternmq.http.api;

import io.ternmq.http.call.HttpCall;
import io.ternmq.http.call.Operation;
import io.ternmq.http.call.ProblemException;
import io.ternmq.http.call.RequiredRole;
import io.ternmq.http.call.ResponseSchema;
import io.ternmq.node.admin.AdminLane;
import io.ternmq.node.admin.ClientAdminCall;
import java.util.List;
import java.util.Set;

/** Serves the command line's admin calls. Each call is authorized and audited like the equivalent REST operation. */
public final class AdminCallResource {

    private static final String BINARY = "application/octet-stream";

    /** The areas whose results hold message bodies. */
    private static final Set<String> LARGE_AREAS =
            Set.of("messages", "deadLetters", "timers", "transactions", "backups");

    private AdminCallResource() {}

    public static List<Operation> operations() {
        return List.of(Operation.post(
                        HttpCall.BASE + "/admin/calls",
                        "Carries the calls of 'tern --connect http://...' in the command line's binary encoding; not for other clients.")
                .accepts(Object.class)
                .orRawBody()
                .requires(RequiredRole.LOGIN)
                .responds(ResponseSchema.text(BINARY), AdminCallResource::call));
    }

    private static void call(HttpCall httpCall) {
        ClientAdminCall call;
        try {
            call = ClientAdminCall.parse(httpCall.bodyBytes());
        } catch (IllegalArgumentException malformed) {
            throw ProblemException.invalid("body", String.valueOf(malformed.getMessage()), "an encoded call");
        }
        httpCall.in(AdminLane.of(call.operation()))
                .respondBytes(BINARY, LARGE_AREAS.contains(call.operation().split("\\.", 2)[0]), call::execute);
    }
}
