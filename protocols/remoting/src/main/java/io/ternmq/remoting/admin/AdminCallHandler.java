package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.node.admin.ClientAdminCall;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;
import java.util.Set;

/** Handles the TernMQ-specific request that carries any operation of the admin interface, for the command line. */
public final class AdminCallHandler implements RemotingHandler {
    /**
     * The admin areas that anyone may use while the server has no users, because RocketMQ's own requests expose them
     * anyway. If other machines can reach the server, the remaining areas require the HTTP API and its token.
     */
    private static final Set<String> OPEN_AREAS = Set.of(
            "topics",
            "groups",
            "members",
            "offsets",
            "messages",
            "deadLetters",
            "timers",
            "accounts",
            "keyValues",
            "schedules",
            "audit");

    private final AdminExchanges admin;

    public AdminCallHandler(AdminExchanges admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        ClientAdminCall call;
        try {
            call = ClientAdminCall.parse(ByteBufUtil.getBytes(request.body()));
        } catch (IllegalArgumentException malformed) {
            throw new RejectedException(ErrorCode.ILLEGAL, String.valueOf(malformed.getMessage()));
        }
        String area = call.operation().split("\\.", 2)[0];
        if (admin.port().isStranger(exchange.connection().principal())
                && !call.operation().isEmpty()
                && !OPEN_AREAS.contains(area)) {
            throw new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    area + ": not on this port, since the server has no users and other machines can reach it"
                            + " (expected: --http with the content of the file http-token as --token, or a user)");
        }
        var memory = exchange.connection().memory();
        admin.onServer(
                exchange,
                call.who(),
                server -> {
                    // A small request may have a response of several megabytes, and the client might never read it, so
                    // check the connection's memory first.
                    if (!memory.hasCapacity()) {
                        throw RejectedException.busy();
                    }
                    byte[] response = call.execute(server);
                    memory.hold(response.length);
                    return response;
                },
                response -> {
                    memory.release(response.length);
                    exchange.succeed(response);
                });
    }
}
