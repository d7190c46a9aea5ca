package io.ternmq.remoting.client;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.AssignmentBodies;
import io.ternmq.remoting.body.JsonObject;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;

/** Handles server-side queue assignment, for consumers that do not rebalance on the client. */
public final class AssignmentRequests {
    private final BrokerAccess access;
    private final Assignments assignments;

    public AssignmentRequests(BrokerAccess access) {
        this.access = access;
        this.assignments = access.assignments();
    }

    /**
     * Returns a consumer's queues and request mode. An empty response makes the client keep its current assignment.
     */
    public void queues(Exchange exchange, RemotingFrame request) {
        Assignments.Question asked = AssignmentBodies.question(request.body());
        exchange.succeed(assignments
                .of(exchange.connection(), asked)
                .map(assigned -> JsonObject.of(
                        "messageQueueAssignments",
                        assigned.queues().stream()
                                .map(queue -> JsonObject.of("messageQueue", name(asked.topic(), queue))
                                        .with("mode", assigned.mode()))
                                .toList()))
                .orElseGet(JsonObject::new));
    }

    private QueueName name(String topic, Assignments.Queue queue) {
        return queue.brokerName().isEmpty()
                ? access.queue(topic, queue.id())
                : new QueueName(topic, queue.brokerName(), queue.id());
    }

    /** Persists the mode in which a group consumes a topic. */
    public void mode(Exchange exchange, RemotingFrame request) {
        AssignmentBodies.Mode asked = AssignmentBodies.mode(request.body());
        assignments.set(
                exchange.connection(),
                asked.topic(),
                asked.group(),
                asked.mode(),
                asked.sharedCount(),
                new ExchangeAnswer<>(exchange, done -> exchange.succeed()));
    }
}
