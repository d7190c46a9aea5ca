package io.ternmq.remoting.connection;

import io.ternmq.broker.access.RateLimitedLog;
import io.ternmq.broker.account.Authentication;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.BodyFormatException;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Dispatches each request to the handler for its code. Confined to one event loop. */
public final class Dispatcher {
    private static final Logger LOG = LoggerFactory.getLogger(Dispatcher.class);

    private final Int2ObjectHashMap<RequestHandler> handlers = new Int2ObjectHashMap<>();
    private final RateLimitedLog complaints;
    private final Signatures signatures;

    public Dispatcher(Map<Integer, RequestHandler> handlers, Authentication authentication, RateLimitedLog complaints) {
        this.signatures = new Signatures(authentication);
        this.handlers.putAll(handlers);
        this.complaints = complaints;
    }

    /** Logs authentication and authorization failures, rate-limited because push consumers retry every second. */
    void refused(ClientConnection connection, RefusedException why) {
        if (why.refusal() == Refusal.NOT_PERMITTED || why.refusal() == Refusal.UNAUTHENTICATED) {
            complaints.warn(
                    why.refusal().name(),
                    "Rejected request from " + connection.remoteAddress() + " (" + connection.id() + "): " + why.detail());
        }
    }

    /**
     * Authenticates a request. An unauthenticated client may only look up a route, which reveals just the server's
     * address. Clients do not report a rejected route lookup to the user, but they do report the rejection of the next
     * request.
     */
    private Principal principal(ClientConnection connection, RemotingFrame request) {
        boolean isRoute = request.code() == RequestCode.GET_ROUTEINFO_BY_TOPIC;
        try {
            Principal principal = signatures.signer(connection, request);
            if (!isRoute) {
                principal.toBeKnown();
            }
            return principal;
        } catch (RefusedException wrong) {
            if (isRoute) {
                return Principal.STRANGER;
            }
            throw wrong;
        }
    }

    /** Dispatches the request and turns any failure into an error response. */
    void dispatch(Exchange exchange, RemotingFrame request) {
        try {
            exchange.connection().isNow(principal(exchange.connection(), request));
        } catch (RefusedException why) {
            exchange.refuse(why);
            return;
        }
        RequestHandler handler = handlers.get(request.code());
        if (handler == null) {
            String remark = "request code " + request.code() + " is not supported";
            complaints.warn(
                    "code " + request.code(),
                    remark + ", sent by " + exchange.connection().remoteAddress());
            exchange.answer(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, remark);
            return;
        }
        try {
            handler.handle(exchange, request);
        } catch (BadFieldException | BodyFormatException e) {
            exchange.answer(ResponseCode.SYSTEM_ERROR, e.getMessage());
        } catch (RefusedException why) {
            exchange.refuse(why);
        } catch (RuntimeException e) {
            LOG.error("Request {} from {} failed", request, exchange.connection().remoteAddress(), e);
            exchange.answerIfOpen(ResponseCode.SYSTEM_ERROR, "internal error: " + e);
        }
    }
}
