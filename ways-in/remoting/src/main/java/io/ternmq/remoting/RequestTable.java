package io.ternmq.remoting;

import io.netty.handler.ssl.SslContext;
import io.ternmq.broker.account.Principal;
import io.ternmq.protocol.remoting.NameCache;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.admin.AccessRequests;
import io.ternmq.remoting.admin.AccountHandler;
import io.ternmq.remoting.admin.BrokerRequests;
import io.ternmq.remoting.admin.ConsumerRequests;
import io.ternmq.remoting.admin.GroupRequests;
import io.ternmq.remoting.admin.MessageRequests;
import io.ternmq.remoting.admin.ProgressRequests;
import io.ternmq.remoting.admin.ScheduleHandler;
import io.ternmq.remoting.admin.TopicRequests;
import io.ternmq.remoting.client.AssignmentRequests;
import io.ternmq.remoting.client.HeartbeatHandler;
import io.ternmq.remoting.client.LockHandler;
import io.ternmq.remoting.client.OffsetRequests;
import io.ternmq.remoting.client.UnregisterHandler;
import io.ternmq.remoting.connection.FirstShardRequests;
import io.ternmq.remoting.connection.RequestHandler;
import io.ternmq.remoting.lease.InvisibilityHandler;
import io.ternmq.remoting.lease.LeaseEndHandler;
import io.ternmq.remoting.lease.NotificationHandler;
import io.ternmq.remoting.lease.PopHandler;
import io.ternmq.remoting.pull.PullHandler;
import io.ternmq.remoting.route.RouteRequests;
import io.ternmq.remoting.send.RecallHandler;
import io.ternmq.remoting.send.ReplyHandler;
import io.ternmq.remoting.send.SendBackHandler;
import io.ternmq.remoting.send.SendHandler;
import io.ternmq.remoting.transaction.EndTransactionHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Maps request codes to handlers for one event loop. Unmapped codes get a 'not supported' response. */
final class RequestTable {
    private final Map<Integer, RequestHandler> handlers = new HashMap<>();

    private RequestTable() {}

    /**
     * Builds the table.
     *
     * @param toOtherNodes the TLS context for requests forwarded to other nodes; empty for plaintext
     */
    static Map<Integer, RequestHandler> forLoop(
            BrokerAccess access, NameCache names, Supplier<Optional<SslContext>> toOtherNodes) {
        RequestTable table = new RequestTable();
        table.messages(access, names);
        table.leases(access);
        table.clients(access);
        table.routes(access);
        table.topics(access);
        table.groups(access);
        table.operations(access);
        table.ofFirstShard(access, toOtherNodes);
        UnsupportedRequests.REASONS.forEach((code, reason) -> table.handlers.putIfAbsent(
                code,
                (exchange, request) -> exchange.answer(
                        ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                        "request " + request.code() + " is not supported: " + reason)));
        return table.handlers;
    }

    private void messages(BrokerAccess access, NameCache names) {
        add(
                new SendHandler(access, names),
                RequestCode.SEND_MESSAGE,
                RequestCode.SEND_MESSAGE_V2,
                RequestCode.SEND_BATCH_MESSAGE);
        add(new SendBackHandler(access), RequestCode.CONSUMER_SEND_MSG_BACK);
        add(new EndTransactionHandler(access), RequestCode.END_TRANSACTION);
        add(new RecallHandler(access), RequestCode.RECALL_MESSAGE);
        add(new ReplyHandler(access, names), RequestCode.SEND_REPLY_MESSAGE, RequestCode.SEND_REPLY_MESSAGE_V2);
        add(new PullHandler(access, names), RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE);
        MessageRequests messages = new MessageRequests(access);
        add(Principal::toLook, messages::byKey, RequestCode.QUERY_MESSAGE);
        add(Principal::toLook, messages::byPosition, RequestCode.VIEW_MESSAGE_BY_ID);
        add(Principal::toLook, messages::peek, RequestCode.PEEK_MESSAGE);
        add(Principal::toLook, messages::timers, RequestCode.TERN_LIST_TIMERS);
        add(Principal::toLook, messages::timerCounts, RequestCode.GET_TIMER_METRICS);
        ConsumerRequests consumers = new ConsumerRequests(access, messages);
        add(Principal::toLook, consumers::ask, RequestCode.GET_CONSUMER_RUNNING_INFO);
        add(Principal::toOperate, consumers::ask, RequestCode.CONSUME_MESSAGE_DIRECTLY);
        add(Principal::toLook, consumers::positions, RequestCode.INVOKE_BROKER_TO_GET_CONSUMER_STATUS);
    }

    private void leases(BrokerAccess access) {
        add(new PopHandler(access), RequestCode.POP_MESSAGE);
        add(new LeaseEndHandler(access), RequestCode.ACK_MESSAGE, RequestCode.BATCH_ACK_MESSAGE);
        add(new InvisibilityHandler(access), RequestCode.CHANGE_MESSAGE_INVISIBLETIME);
        NotificationHandler notifications = new NotificationHandler(access);
        add(notifications, RequestCode.NOTIFICATION);
        add(notifications::countWaiting, RequestCode.POLLING_INFO);
    }

    private void clients(BrokerAccess access) {
        HeartbeatHandler heartbeats = new HeartbeatHandler(access);
        add(heartbeats, RequestCode.HEART_BEAT);
        add(heartbeats::check, RequestCode.CHECK_CLIENT_CONFIG);
        add(new UnregisterHandler(access), RequestCode.UNREGISTER_CLIENT);
        add(new LockHandler(access), RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ);
        AssignmentRequests assignments = new AssignmentRequests(access);
        add(assignments::queues, RequestCode.QUERY_ASSIGNMENT);
        add(assignments::mode, RequestCode.SET_MESSAGE_REQUEST_MODE);
        OffsetRequests offsets = new OffsetRequests(access);
        add(offsets::committed, RequestCode.QUERY_CONSUMER_OFFSET);
        add(offsets::commit, RequestCode.UPDATE_CONSUMER_OFFSET);
        add(offsets::begin, RequestCode.GET_MIN_OFFSET);
        add(offsets::end, RequestCode.GET_MAX_OFFSET);
        add(offsets::ofTime, RequestCode.SEARCH_OFFSET_BY_TIMESTAMP);
        add(offsets::oldestTime, RequestCode.GET_EARLIEST_MSG_STORETIME);
    }

    private void routes(BrokerAccess access) {
        RouteRequests routes = new RouteRequests(access);
        add(routes::route, RequestCode.GET_ROUTEINFO_BY_TOPIC);
        add(routes::cluster, RequestCode.GET_BROKER_CLUSTER_INFO);
        add(Principal::toLook, routes::topics, RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER);
        add(Principal::toLook, routes::topicsOfCluster, RequestCode.GET_TOPICS_BY_CLUSTER);
        add(Principal::toLook, routes::systemTopics, RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_BROKER);
        add(routes::namesakes, RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS);
        add(
                routes::noTopics,
                RequestCode.GET_UNIT_TOPIC_LIST,
                RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST,
                RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST);
    }

    private void topics(BrokerAccess access) {
        TopicRequests topics = new TopicRequests(access);
        add(topics::put, RequestCode.UPDATE_AND_CREATE_TOPIC);
        add(topics::put, RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC); // A broker's queues never move, so every topic is static.
        add(topics::putAll, RequestCode.UPDATE_AND_CREATE_TOPIC_LIST);
        add(topics::delete, RequestCode.DELETE_TOPIC_IN_BROKER);
        add(topics::show, RequestCode.GET_TOPIC_CONFIG);
        add(topics::showAll, RequestCode.GET_ALL_TOPIC_CONFIG);
        add(topics::stats, RequestCode.GET_TOPIC_STATS_INFO);
        add(Principal::toLook, topics::index, RequestCode.QUERY_CONSUME_QUEUE);
    }

    private void groups(BrokerAccess access) {
        GroupRequests groups = new GroupRequests(access);
        add(groups::put, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP);
        add(groups::putAll, RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST);
        add(groups::delete, RequestCode.DELETE_SUBSCRIPTIONGROUP);
        add(groups::show, RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG);
        add(groups::showAll, RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG);
        add(Principal::toLook, groups::consumersOfTopic, RequestCode.QUERY_TOPIC_CONSUME_BY_WHO);
        add(Principal::toLook, groups::topicsOfGroup, RequestCode.QUERY_TOPICS_BY_CONSUMER);
        add(groups::subscription, RequestCode.QUERY_SUBSCRIPTION_BY_CONSUMER);
        add(groups::consumerIds, RequestCode.GET_CONSUMER_LIST_BY_GROUP);
        add(groups::consumers, RequestCode.GET_CONSUMER_CONNECTION_LIST);
        add(Principal::toLook, groups::producers, RequestCode.GET_PRODUCER_CONNECTION_LIST);
        add(Principal::toLook, groups::allProducers, RequestCode.GET_ALL_PRODUCER_INFO);
        ProgressRequests progress = new ProgressRequests(access);
        add(Principal::toLook, progress::ofGroup, RequestCode.GET_CONSUME_STATS);
        add(Principal::toLook, progress::ofAllGroups, RequestCode.GET_BROKER_CONSUME_STATS);
        add(Principal::toLook, progress::timeSpans, RequestCode.QUERY_CONSUME_TIME_SPAN);
        add(Principal::toLook, progress::allOffsets, RequestCode.GET_ALL_CONSUMER_OFFSET);
        add(Principal::toLook, progress::smallestOffsets, RequestCode.QUERY_CORRECTION_OFFSET);
        add(Principal::toOperate, progress::copy, RequestCode.CLONE_GROUP_OFFSET);
        add(progress::reset, RequestCode.INVOKE_BROKER_TO_RESET_OFFSET);
    }

    /**
     * Registers requests for cluster-wide data, which the metadata shard holds: users, schedules and key-value
     * settings.
     */
    private void ofFirstShard(BrokerAccess access, Supplier<Optional<SslContext>> toOtherNodes) {
        RequestTable own = new RequestTable();
        own.add(new AccountHandler(access), RequestCode.TERN_ACCOUNTS);
        AccessRequests users = new AccessRequests(access);
        own.add(users::createUser, RequestCode.AUTH_CREATE_USER);
        own.add(users::updateUser, RequestCode.AUTH_UPDATE_USER);
        own.add(users::deleteUser, RequestCode.AUTH_DELETE_USER);
        own.add(users::showUser, RequestCode.AUTH_GET_USER);
        own.add(users::showUsers, RequestCode.AUTH_LIST_USER);
        own.add(users::putList, RequestCode.AUTH_CREATE_ACL, RequestCode.AUTH_UPDATE_ACL);
        own.add(users::deleteList, RequestCode.AUTH_DELETE_ACL);
        own.add(users::showList, RequestCode.AUTH_GET_ACL);
        own.add(users::showLists, RequestCode.AUTH_LIST_ACL);
        own.add(new ScheduleHandler(access), RequestCode.TERN_SCHEDULES);
        BrokerRequests broker = new BrokerRequests(access);
        own.add(broker::putValue, RequestCode.PUT_KV_CONFIG);
        own.add(broker::value, RequestCode.GET_KV_CONFIG);
        own.add(broker::deleteValue, RequestCode.DELETE_KV_CONFIG);
        own.add(broker::values, RequestCode.GET_KVLIST_BY_NAMESPACE);
        own.handlers.forEach((code, handler) ->
                add(new FirstShardRequests(access.broker()::firstShard, toOtherNodes, handler), code));
    }

    private void operations(BrokerAccess access) {
        BrokerRequests broker = new BrokerRequests(access);
        add(Principal::toLook, broker::figures, RequestCode.GET_BROKER_RUNTIME_INFO);
        add(Principal::toLook, broker::settings, RequestCode.GET_BROKER_CONFIG, RequestCode.GET_NAMESRV_CONFIG);
        add(Principal::toLook, broker::traffic, RequestCode.VIEW_BROKER_STATS_DATA);
        add(Principal::toOperate, broker::closeForWriting, RequestCode.WIPE_WRITE_PERM_OF_BROKER);
        add(Principal::toOperate, broker::openForWriting, RequestCode.ADD_WRITE_PERM_OF_BROKER);
        add(
                (exchange, request) -> exchange.answer(
                        ResponseCode.NO_PERMISSION, "server settings cannot be changed through this request; change the startup configuration"),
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
     * Registers a handler that needs a permission check here, because the broker API does not check access to
     * server-wide and connection data.
     *
     * @param right throws if the principal lacks the permission
     */
    private void add(Consumer<Principal> right, RequestHandler handler, int... codes) {
        add(
                (exchange, request) -> {
                    right.accept(exchange.connection().principal());
                    handler.handle(exchange, request);
                },
                codes);
    }

    /** Registers a handler for authenticated callers. The broker API or the handler performs authorization. */
    private void add(RequestHandler handler, int... codes) {
        for (int code : codes) {
            handlers.put(code, handler);
        }
    }
}
