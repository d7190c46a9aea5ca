package io.ternmq.remoting.context;

import io.ternmq.broker.admin.AdminExecutor;
import io.ternmq.broker.admin.AdminService;
import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeCallback;
import io.ternmq.shard.catalog.Catalog;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.EpochClock;

/**
 * The broker services that remoting handlers use. Thread-safe.
 *
 * @param broker the broker, shared by all protocol adapters
 * @param identity the broker's names and address as clients see them
 * @param creation the auto-creation rules for topics and groups
 * @param sending the produce service
 * @param receiving the fetch service
 * @param assignments assigns queues to consumers
 * @param management executes admin requests
 */
public record RemotingContext(
        Broker broker,
        BrokerIdentity identity,
        CreationRules creation,
        ProduceService sending,
        ConsumeService receiving,
        Assignments assignments,
        AdminExecutor management) {
    public static RemotingContext of(Broker broker, BrokerIdentity identity, CreationRules creation) {
        ProduceOptions terms = new ProduceOptions(identity.storeHost(), identity.clusterName(), creation.topics());
        ConsumerRules rules = new ConsumerRules(broker, creation);
        return new RemotingContext(
                broker,
                identity,
                creation,
                new ProduceService(broker, terms),
                new ConsumeService(broker, rules),
                new Assignments(broker, rules),
                new AdminExecutor(broker, terms, identity.brokerName()));
    }

    public Membership membership() {
        return broker.membership();
    }

    public Traffic traffic() {
        return broker.traffic();
    }

    public EpochClock clock() {
        return broker.clock();
    }

    /** Returns the committed topics, groups and settings. */
    public Catalog catalog() {
        return broker.catalog();
    }

    /** Returns the client-facing name of one of this broker's queues. */
    public QueueName queue(String topic, int queueId) {
        return new QueueName(topic, identity.brokerName(), queueId);
    }

    /**
     * Runs an admin request and passes its result to {@code next} on the exchange's event loop. A rejection is sent as
     * an error response.
     */
    public <T> void runAdmin(Exchange exchange, Function<AdminService, T> request, Consumer<T> next) {
        management.submit(exchange.connection(), request, new ExchangeCallback<>(exchange, next));
    }

    /** Runs an admin query and responds with its result as JSON. */
    public void query(Exchange exchange, Function<AdminService, JsonBody> request) {
        runAdmin(exchange, adminService -> request.apply(adminService).toBytes(), exchange::succeed);
    }

    /** Runs an admin update and responds once it is durable. */
    public void update(Exchange exchange, Consumer<AdminService> request) {
        runAdmin(
                exchange,
                adminService -> {
                    request.accept(adminService);
                    return true;
                },
                done -> exchange.succeed());
    }
}
