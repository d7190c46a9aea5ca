package io.ternmq.remoting.context;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.core.CreationRules;
import io.ternmq.broker.member.Membership;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.send.ProduceOptions;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.traffic.Traffic;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.shard.catalog.Catalog;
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
 */
public record RemotingContext(
        Broker broker,
        BrokerIdentity identity,
        CreationRules creation,
        ProduceService sending,
        ConsumeService receiving,
        Assignments assignments) {
    public static RemotingContext of(Broker broker, BrokerIdentity identity, CreationRules creation) {
        ProduceOptions terms = new ProduceOptions(identity.storeHost(), identity.clusterName(), creation.topics());
        ConsumerRules rules = new ConsumerRules(broker, creation);
        return new RemotingContext(
                broker,
                identity,
                creation,
                new ProduceService(broker, terms),
                new ConsumeService(broker, rules),
                new Assignments(broker, rules));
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
}
