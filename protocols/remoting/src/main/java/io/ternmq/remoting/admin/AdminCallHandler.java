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
    /** What RocketMQ's requests open to anyone as long as there are no users. The other areas need HTTP's token. */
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
                    // a small request may have a response of megabytes, which the client need not read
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
