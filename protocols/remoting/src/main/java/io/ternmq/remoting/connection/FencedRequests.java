package io.ternmq.remoting.connection;

import io.ternmq.node.SiteGate;
import io.ternmq.protocol.remoting.OtherSite;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;

/** What a fenced site does with the requests of remoting clients. */
final class FencedRequests {
    private FencedRequests() {}

    /** Returns whether the request is of those with which {@code tern} and a direct standby administer a site. */
    static boolean serves(RemotingFrame request) {
        return switch (request.code()) {
            case RequestCode.TERN_ADMIN_CALL,
                    RequestCode.TERN_ACCOUNTS,
                    RequestCode.TERN_SCHEDULES,
                    RequestCode.TERN_LIST_TIMERS,
                    RequestCode.TERN_STANDBY_STATUS,
                    RequestCode.GET_BROKER_CLUSTER_INFO,
                    RequestCode.GET_BROKER_RUNTIME_INFO,
                    RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                    RequestCode.CHECK_CLIENT_CONFIG -> // the ping during a slow call
                request.get(OtherSite.OF_APPLICATION) == null;
            default -> false;
        };
    }

    /** Rejects the request, and closes the connection. */
    static void sendAway(Exchange exchange) {
        exchange.begin(ResponseCode.SERVICE_NOT_AVAILABLE, SiteGate.REASON).field(OtherSite.SENT_AWAY, true);
        exchange.end();
        if (exchange.code() == RequestCode.GET_ROUTEINFO_BY_TOPIC) {
            // RocketMQ's clients try another name server only if their next lookup finds this connection closed.
            exchange.connection().later(0, exchange.connection()::closeWhenAnswered);
        } else {
            exchange.connection().evict();
        }
    }
}
