package io.ternmq.remoting.pull;

import io.ternmq.node.messaging.GroupMembers;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.body.BodyFormatException;
import io.ternmq.remoting.body.ConsumerReportBody;
import io.ternmq.remoting.connection.ClientCall;
import io.ternmq.remoting.connection.RemotingConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a consumer for its subscriptions when its pull has a newer subscription version than its last heartbeat.
 * Concurrent pulls of one client and group share a query. The limit on in-flight requests bounds the number of waiting
 * pulls. Confined to one event loop.
 */
final class SubscriptionQueries {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionQueries.class);

    private final GroupMembers members;
    private final Map<Query, List<Runnable>> waiting = new HashMap<>();

    private record Query(RemotingConnection client, String group) {}

    SubscriptionQueries(GroupMembers members) {
        this.members = members;
    }

    /** Runs {@code next} once the client responds or times out, or immediately if it is not a member of the group. */
    void query(RemotingConnection client, String group, Runnable next) {
        Query query = new Query(client, group);
        List<Runnable> others = waiting.get(query);
        if (others != null) {
            others.add(next);
            return;
        }
        String clientId = members.clientId(client.member(), group);
        if (clientId == null) {
            next.run();
            return;
        }
        waiting.put(query, new ArrayList<>(List.of(next)));
        Map<String, String> fields = Map.of("consumerGroup", group, "clientId", clientId, "jstackEnable", "false");
        client.call(
                new ClientCall(RequestCode.GET_CONSUMER_RUNNING_INFO, fields, new byte[0]),
                response -> onResponse(query, response));
    }

    private void onResponse(Query query, @Nullable RemotingFrame response) {
        try {
            if (response != null && response.code() == ResponseCode.SUCCESS) {
                members.renewSubscriptions(query.group(), ConsumerReportBody.subscriptionsOf(response.body()));
            }
        } catch (BodyFormatException e) {
            LOG.debug(
                    "Malformed subscriptions for group {} from {}: {}",
                    query.group(),
                    query.client().remoteAddress(),
                    e.getMessage());
        } finally {
            List<Runnable> all = waiting.remove(query);
            if (all != null) {
                all.forEach(Runnable::run);
            }
        }
    }
}
