package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.node.admin.ClientAdminCall;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.shard.command.ErrorCode;
import io.ternmq.shard.command.RejectedException;

/** Handles the TernMQ-specific request that carries any operation of the admin interface, for the command line. */
public final class AdminCallHandler implements RemotingHandler {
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
        var memory = exchange.connection().memory();
        admin.onServer(
                exchange,
                call.who(),
                server -> {
                    if (!memory
                            .hasCapacity()) { // a small request may have a response of megabytes, which the client need
                        // not read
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
