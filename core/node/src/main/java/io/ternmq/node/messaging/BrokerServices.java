package io.ternmq.node.messaging;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.broker.core.Broker;
import io.ternmq.broker.core.ConsumerRules;
import io.ternmq.broker.receive.ConsumeService;
import io.ternmq.broker.receive.LeaseRequest;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.send.ProduceService;
import io.ternmq.broker.send.RecallService;
import io.ternmq.broker.send.SendBackService;
import io.ternmq.node.LocalShard;
import io.ternmq.node.PerShard;
import io.ternmq.protocol.receive.ReceiveCollector;
import io.ternmq.protocol.receive.ReceiveOutcome;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import java.util.List;

/**
 * The broker's services for one shard, for as long as this node leads it. The requests of all protocols end here,
 * whether they come from this node or from another. Thread-safe.
 */
final class BrokerServices {
    private static final PerShard<BrokerServices> INSTANCES = new PerShard<>(BrokerServices::new);

    final ShardDuplicates duplicates;
    final ProduceService produce;
    final TopicCreations creations;
    final RecallService recalls;
    final SendBackService sendBacks;
    final ConsumerRules rules;
    final ConsumeService consume;
    final GroupMembers members;
    final TopicRoutes routes;
    private final Assignments assignments;

    private BrokerServices(LocalShard shard) {
        Broker broker = shard.broker();
        this.duplicates = new ShardDuplicates(shard);
        this.produce = new ProduceService(broker, shard.identity().produceOptions(), duplicates);
        this.creations = new TopicCreations(shard, produce);
        this.recalls = new RecallService(
                broker,
                shard.identity().brokerName(),
                (client, last, done) -> CancelAttempts.inOtherShards(shard, client, last, done));
        this.sendBacks = new SendBackService(broker);
        this.rules = new ConsumerRules(broker, shard.identity().creation());
        this.consume = new ConsumeService(broker, rules);
        this.assignments = new Assignments(broker, rules);
        this.members = new GroupMembers(shard, rules, assignments);
        this.routes = new TopicRoutes(shard);
    }

    static BrokerServices of(LocalShard shard) {
        return INSTANCES.of(shard);
    }

    void receive(Client client, Receive receive, ReceiveCollector collector) {
        LeaseRequest request;
        try {
            request = toRequest(client, receive);
        } catch (RejectedException rejection) {
            collector.onRejected(rejection);
            return;
        }
        consume.receive(client, request, collector);
    }

    void awaitAvailable(Client client, Receive receive, Callback<ReceiveOutcome.Kind> callback) {
        consume.awaitAvailable(client, toRequest(client, receive), callback);
    }

    void findDeliverableQueues(Client client, Receive receive, Callback<List<Integer>> callback) {
        consume.findDeliverableQueues(client, toRequest(client, receive), callback);
    }

    private LeaseRequest toRequest(Client client, Receive receive) {
        // authorize first, because the group lookup below may auto-create the group
        client.principal().requireReceive(receive.topic(), receive.group());
        boolean pullsRetries = receive.profile().mayPullRetries() && assignments.readsRetries(receive.group());
        return receive.toRequest(rules.group(client::owner, receive.group()), !pullsRetries);
    }
}
