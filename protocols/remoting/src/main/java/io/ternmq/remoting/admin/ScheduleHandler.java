package io.ternmq.remoting.admin;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import java.util.Map;
import java.util.Objects;

/**
 * Handles the TernMQ-specific request for schedules. The header has an {@code action} and usually a {@code name}; the
 * body has the schedule's definition, encoded like message properties. The response lists the affected schedules as
 * JSON.
 */
public final class ScheduleHandler implements RemotingHandler {
    private final AdminExchanges admin;

    public ScheduleHandler(AdminExchanges admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        String action = request.getRequired("action");
        String name = Objects.requireNonNullElse(request.get("name"), "");
        Map<String, String> fields = AccountHandler.fields(request.body());
        AdminExchanges.then(
                exchange,
                admin.port()
                        .schedules(
                                exchange.connection().principal(),
                                exchange.connection().address(),
                                action,
                                name,
                                fields,
                                schedules -> JsonObjectBody.of("schedules", schedules)
                                        .toBytes()),
                exchange::succeed);
    }
}
