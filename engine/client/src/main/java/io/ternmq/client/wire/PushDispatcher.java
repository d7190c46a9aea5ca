package io.ternmq.client.wire;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.ResponseCode;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Dispatches requests from servers by request code. Thread-safe. */
final class PushDispatcher implements PushHandler {

    private final Map<Integer, PushHandler> handlers = new ConcurrentHashMap<>();

    void on(int code, PushHandler handler) {
        handlers.put(code, handler);
    }

    @Override
    public PushResponse handle(ServerConnection from, RemotingFrame request) {
        PushHandler handler = handlers.get(request.code());
        return handler == null
                ? PushResponse.rejected(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "not supported by TernMQ's client (request " + request.code() + ")")
                : handler.handle(from, request);
    }
}
