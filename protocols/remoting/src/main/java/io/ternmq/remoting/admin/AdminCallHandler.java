package io.ternmq.remoting.admin;

import io.netty.buffer.ByteBufUtil;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;

/** Handles the TernMQ-specific request that carries any operation of the admin interface, for the command line. */
public final class AdminCallHandler implements RemotingHandler {
    private final AdminExchanges admin;

    public AdminCallHandler(AdminExchanges admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        var connection = exchange.connection();
        byte[] call = ByteBufUtil.getBytes(request.body());
        var memory = connection.memory();
        AdminExchanges.then(
                exchange, admin.port().call(connection.principal(), connection.address(), call, memory), response -> {
                    memory.release(response.length);
                    exchange.succeed(response);
                });
    }
}
