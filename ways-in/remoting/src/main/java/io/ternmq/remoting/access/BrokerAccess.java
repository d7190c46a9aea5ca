package io.ternmq.remoting.access;

import io.ternmq.broker.access.Broker;
import io.ternmq.broker.access.ConsumerRules;
import io.ternmq.broker.access.CreationRules;
import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.catalog.Catalog;
import io.ternmq.broker.manage.Desk;
import io.ternmq.broker.manage.Management;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.Receiving;
import io.ternmq.broker.send.SendTerms;
import io.ternmq.broker.send.Sending;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.remoting.body.JsonBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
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
public record BrokerAccess(
        Broker broker,
        BrokerIdentity identity,
        CreationRules creation,
        Sending sending,
        Receiving receiving,
        Assignments assignments,
        Management management) {
    public static BrokerAccess of(Broker broker, BrokerIdentity identity, CreationRules creation) {
        SendTerms terms = new SendTerms(identity.storeHost(), identity.clusterName(), creation.topics());
        ConsumerRules rules = new ConsumerRules(broker, creation);
        return new BrokerAccess(
                broker,
                identity,
                creation,
                new Sending(broker, terms),
                new Receiving(broker, rules),
                new Assignments(broker, rules),
                new Management(broker, terms, identity.brokerName()));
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
    public <T> void manage(Exchange exchange, Function<Desk, T> request, Consumer<T> next) {
        management.ask(exchange.connection(), request, new ExchangeAnswer<>(exchange, next));
    }

    /** Runs an admin query and responds with its result as JSON. */
    public void show(Exchange exchange, Function<Desk, JsonBody> request) {
        manage(exchange, desk -> request.apply(desk).toBytes(), exchange::succeed);
    }

    /** Runs an admin update and responds once it is durable. */
    public void change(Exchange exchange, Consumer<Desk> request) {
        manage(
                exchange,
                desk -> {
                    request.accept(desk);
                    return true;
                },
                done -> exchange.succeed());
    }
}
