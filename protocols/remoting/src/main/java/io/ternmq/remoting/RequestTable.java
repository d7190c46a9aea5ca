package io.ternmq.remoting;

import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.admin.AccountHandler;
import io.ternmq.remoting.admin.AclRequests;
import io.ternmq.remoting.admin.AdminCallHandler;
import io.ternmq.remoting.admin.AdminExchanges;
import io.ternmq.remoting.admin.BrokerRequests;
import io.ternmq.remoting.admin.ConsumerRequests;
import io.ternmq.remoting.admin.GroupOffsetRequests;
import io.ternmq.remoting.admin.GroupRequests;
import io.ternmq.remoting.admin.MessageRequests;
import io.ternmq.remoting.admin.ScheduleHandler;
import io.ternmq.remoting.admin.TopicRequests;
import io.ternmq.remoting.client.AssignmentRequests;
import io.ternmq.remoting.client.HeartbeatHandler;
import io.ternmq.remoting.client.LockHandler;
import io.ternmq.remoting.client.OffsetRequests;
import io.ternmq.remoting.client.UnregisterHandler;
import io.ternmq.remoting.connection.RemotingHandler;
import io.ternmq.remoting.context.RemotingContext;
import io.ternmq.remoting.lease.ChangeInvisibleTimeHandler;
import io.ternmq.remoting.lease.NotificationHandler;
import io.ternmq.remoting.lease.PopAckHandler;
import io.ternmq.remoting.lease.PopHandler;
import io.ternmq.remoting.pull.RemotingPullHandler;
import io.ternmq.remoting.route.RouteRequests;
import io.ternmq.remoting.send.RemotingJobHandler;
import io.ternmq.remoting.send.RemotingRecallHandler;
import io.ternmq.remoting.send.RemotingSendHandler;
import io.ternmq.remoting.send.ReplyHandler;
import io.ternmq.remoting.send.SendBackHandler;
import io.ternmq.remoting.transaction.RemotingEndTransactionHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Maps request codes to handlers for one event loop. Unmapped codes get a 'not supported' response. */
final class RequestTable {
    private final Map<Integer, RemotingHandler> handlers = new HashMap<>();

    private final AdminExchanges admin;

    private RequestTable(AdminExchanges admin) {
        this.admin = admin;
    }

    static Map<Integer, RemotingHandler> forLoop(RemotingContext context, AdminExchanges admin, NameCache names) {
        RequestTable table = new RequestTable(admin);
        table.messages(context, names);
        table.leases(context);
        table.clients(context);
        table.routes(context);
        table.topics(context);
        table.groups(context);
        table.operations(context);
        table.wholeServer(context);
        UnsupportedRequests.REASONS.forEach((code, reason) -> table.handlers.putIfAbsent(
                code,
                (exchange, request) -> exchange.respond(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "request " + request.code() + " is not supported: " + reason)));
        return table.handlers;
    }

    private void messages(RemotingContext context, NameCache names) {
        add(
                new RemotingSendHandler(context, names),
                RequestCode.SEND_MESSAGE,
                RequestCode.SEND_MESSAGE_V2,
                RequestCode.SEND_BATCH_MESSAGE);
        add(new SendBackHandler(), RequestCode.CONSUMER_SEND_MSG_BACK);
        add(new RemotingEndTransactionHandler(), RequestCode.END_TRANSACTION);
        add(new RemotingRecallHandler(), RequestCode.RECALL_MESSAGE);
        add(new RemotingJobHandler(), RequestCode.TERN_JOB);
        add(new ReplyHandler(context, names), RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2);
        add(new RemotingPullHandler(context.members(), names), RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE);
        MessageRequests messages = new MessageRequests(context, admin);
        add(messages::byKey, RequestCode.QUERY_MESSAGE);
        add(messages::byPosition, RequestCode.VIEW_MESSAGE_BY_ID);
        add(Principal::requireRead, messages::peek, RequestCode.PEEK_MESSAGE);
        add(messages::resumeCheck, RequestCode.RESUME_CHECK_HALF_MESSAGE);
        add(Principal::requireRead, messages::timers, RequestCode.TERN_LIST_TIMERS);
        add(messages::timerCounts, RequestCode.GET_TIMER_METRICS);
        ConsumerRequests consumers = new ConsumerRequests(context, admin, messages);
        add(Principal::requireRead, consumers::describe, RequestCode.GET_CONSUMER_RUNNING_INFO);
        add(consumers::consume, RequestCode.CONSUME_MESSAGE_DIRECTLY);
        add(Principal::requireRead, consumers::memberOffsets, RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS);
    }

    private void leases(RemotingContext context) {
        add(new PopHandler(context.brokerName()), RequestCode.POP_MESSAGE);
        add(new PopAckHandler(context.routes()), RequestCode.ACK_MESSAGE, RequestCode.BATCH_ACK_MESSAGE);
        add(new ChangeInvisibleTimeHandler(context.routes()), RequestCode.CHANGE_MESSAGE_INVISIBLETIME);
        NotificationHandler notifications = new NotificationHandler();
        add(notifications, RequestCode.NOTIFICATION);
        add(notifications::countWaiting, RequestCode.POLLING_INFO);
    }

    private void clients(RemotingContext context) {
        HeartbeatHandler heartbeats = new HeartbeatHandler(context.members());
        add(heartbeats, RequestCode.HEART_BEAT);
        add(heartbeats::check, RequestCode.CHECK_CLIENT_CONFIG);
        add(new UnregisterHandler(context.members()), RequestCode.UNREGISTER_CLIENT);
        add(new LockHandler(), RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ);

        add(AssignmentRequests::queues, RequestCode.QUERY_ASSIGNMENT);

        add(OffsetRequests::committed, RequestCode.QUERY_CONSUMER_OFFSET);
        add(OffsetRequests::commit, RequestCode.UPDATE_CONSUMER_OFFSET);
        add(OffsetRequests::minOffset, RequestCode.GET_MIN_OFFSET);
        add(OffsetRequests::maxOffset, RequestCode.GET_MAX_OFFSET);
        add(OffsetRequests::offsetForTime, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
        add(OffsetRequests::earliestStoreTime, RequestCode.GET_EARLIEST_MSG_STORETIME);
    }

    private void routes(RemotingContext context) {
        RouteRequests routes = new RouteRequests(context);
        add(routes::route, RequestCode.GET_ROUTEINFO_BY_TOPIC);
        add(routes::cluster, RequestCode.GET_BROKER_CLUSTER_INFO);
        add(Principal::requireRead, routes::topics, RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER);
        add(Principal::requireRead, routes::topicsOfCluster, RequestCode.GET_TOPICS_BY_CLUSTER);
        add(Principal::requireRead, routes::systemTopics, RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER);
        add(routes::clusterAndBrokerTopics, RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS);
        add(
                routes::noTopics,
                RequestCode.GET_UNIT_TOPIC_LIST,
                RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST,
                RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST);
    }

    private void topics(RemotingContext context) {
        TopicRequests topics = new TopicRequests(context, admin);
        add(topics::put, RequestCode.UPDATE_AND_CREATE_TOPIC);
        add(
                topics::put,
                RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC); // A broker's queues never move, so every topic is static.
        add(topics::putAll, RequestCode.UPDATE_AND_CREATE_TOPIC_LIST);
        add(topics::delete, RequestCode.DELETE_TOPIC_IN_BROKER);
        add(topics::get, RequestCode.GET_TOPIC_CONFIG);
        add(topics::list, RequestCode.GET_ALL_TOPIC_CONFIG);
        add(topics::stats, RequestCode.GET_TOPIC_STATS_INFO);
        add(Principal::requireRead, topics::index, RequestCode.QUERY_CONSUME_QUEUE);
    }

    private void groups(RemotingContext context) {
        GroupRequests groups = new GroupRequests(context, admin);
        add(groups::put, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP);
        add(groups::putAll, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST);
        add(groups::delete, RequestCode.DELETE_SUBSCRIPTIONGROUP);
        add(groups::setMode, RequestCode.SET_MESSAGE_REQUEST_MODE);
        add(groups::get, RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG);
        add(groups::list, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG);
        add(Principal::requireRead, groups::consumersOfTopic, RequestCode.QUERY_TOPIC_CONSUME_BY_WHO);
        add(Principal::requireRead, groups::topicsOfGroup, RequestCode.QUERY_TOPICS_BY_CONSUMER);
        add(groups::subscription, RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER);
        add(groups::consumerIds, RequestCode.GET_CONSUMER_LIST_BY_GROUP);
        add(groups::consumers, RequestCode.GET_CONSUMER_CONNECTION_LIST);
        add(Principal::requireRead, groups::producers, RequestCode.GET_PRODUCER_CONNECTION_LIST);
        add(Principal::requireRead, groups::allProducers, RequestCode.GET_ALL_PRODUCER_INFO);
        GroupOffsetRequests progress = new GroupOffsetRequests(context, admin);
        add(Principal::requireRead, progress::ofGroup, RequestCode.GET_CONSUME_STATS);
        add(Principal::requireRead, progress::ofAllGroups, RequestCode.GET_BROKER_CONSUME_STATS);
        add(Principal::requireRead, progress::timeSpans, RequestCode.QUERY_CONSUME_TIME_SPAN);
        add(Principal::requireRead, progress::allOffsets, RequestCode.GET_ALL_CONSUMER_OFFSET);
        add(Principal::requireRead, progress::smallestOffsets, RequestCode.QUERY_CORRECTION_OFFSET);
        add(Principal::requireOperator, progress::copy, RequestCode.CLONE_GROUP_OFFSET);
        add(progress::reset, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET);
    }

    /** Registers the requests for cluster-wide data, such as users and schedules. Any shard accepts these requests. */
    private void wholeServer(RemotingContext context) {
        add(new AdminCallHandler(admin), RequestCode.TERN_ADMIN_CALL);
        add(new AccountHandler(admin), RequestCode.TERN_ACCOUNTS);
        AclRequests users = new AclRequests(admin);
        add(users::createUser, RequestCode.AUTH_CREATE_USER);
        add(users::updateUser, RequestCode.AUTH_UPDATE_USER);
        add(users::deleteUser, RequestCode.AUTH_DELETE_USER);
        add(users::getUser, RequestCode.AUTH_GET_USER);
        add(users::listUsers, RequestCode.AUTH_LIST_USER);
        add(users::putAcl, RequestCode.AUTH_CREATE_ACL, RequestCode.AUTH_UPDATE_ACL);
        add(users::deleteAcl, RequestCode.AUTH_DELETE_ACL);
        add(users::getAcl, RequestCode.AUTH_GET_ACL);
        add(users::listAcls, RequestCode.AUTH_LIST_ACL);
        add(new ScheduleHandler(admin), RequestCode.TERN_SCHEDULES);
        BrokerRequests broker = new BrokerRequests(context, admin);
        add(broker::putValue, RequestCode.PUT_KV_CONFIG);
        add(broker::getValue, RequestCode.GET_KV_CONFIG);
        add(broker::deleteValue, RequestCode.DELETE_KV_CONFIG);
        add(broker::listValues, RequestCode.GET_KVLIST_BY_NAMESPACE);
    }

    private void operations(RemotingContext context) {
        BrokerRequests broker = new BrokerRequests(context, admin);
        add(Principal::requireAuthenticated, broker::runtimeStats, RequestCode.GET_BROKER_RUNTIME_INFO);
        add(Principal::requireRead, broker::settings, RequestCode.GET_BROKER_CONFIG, RequestCode.GET_NAMESRV_CONFIG);
        add(Principal::requireRead, broker::traffic, RequestCode.VIEW_BROKER_STATS_DATA);
        add(Principal::requireOperator, broker::disableWrites, RequestCode.WIPE_WRITE_PERM_OF_BROKER);
        add(Principal::requireOperator, broker::enableWrites, RequestCode.ADD_WRITE_PERM_OF_BROKER);
        add(
                (exchange, request) -> exchange.respond(
                        ResponseCode.NO_PERMISSION,
                        "server settings cannot be changed through this request; use 'tern settings set'"),
                RequestCode.UPDATE_BROKER_CONFIG,
                RequestCode.UPDATE_NAMESRV_CONFIG);
        add(
                (exchange, request) -> exchange.succeed(), // No-ops: the broker does all of this automatically.
                RequestCode.DELETE_TOPIC_IN_NAMESRV,
                RequestCode.REGISTER_TOPIC_IN_NAMESRV,
                RequestCode.CLEAN_EXPIRED_CONSUMEQUEUE,
                RequestCode.CLEAN_UNUSED_TOPIC,
                RequestCode.DELETE_EXPIRED_COMMITLOG);
    }

    /**
     * Registers a handler with a permission check in front of it. This is needed for server-wide data and connection
     * data, for which the broker API checks no permissions.
     *
     * @param authorization throws if the principal lacks the permission
     */
    private void add(Consumer<Principal> authorization, RemotingHandler handler, int... codes) {
        add(
                (exchange, request) -> {
                    authorization.accept(exchange.connection().principal());
                    handler.handle(exchange, request);
                },
                codes);
    }

    /** Registers a handler for authenticated callers. The broker API or the handler performs authorization. */
    private void add(RemotingHandler handler, int... codes) {
        for (int code : codes) {
            handlers.put(code, handler);
        }
    }
}
