package io.ternmq.remoting.client;

import io.ternmq.broker.assignment.Assignments;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.remoting.body.AssignmentBodies;
import io.ternmq.remoting.body.JsonObjectBody;
import io.ternmq.remoting.body.QueueName;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.context.RemotingContext;

/** Handles server-side queue assignment, for consumers that do not rebalance on the client. */
public final class AssignmentRequests {
    private final RemotingContext context;
    private final Assignments assignments;

    public AssignmentRequests(RemotingContext context) {
        this.context = context;
        this.assignments = context.assignments();
    }

    /**
     * Returns a consumer's queues and request mode. An empty response makes the client keep its current assignment.
     */
    public void queues(Exchange exchange, RemotingFrame request) {
        Assignments.AssignmentRequest body = AssignmentBodies.query(request.body());
        exchange.succeed(assignments
                .of(exchange.connection(), body)
                .map(assignment -> JsonObjectBody.of(
                        "messageQueueAssignments",
                        assignment.queues().stream()
                                .map(queue -> JsonObjectBody.of("messageQueue", name(body.topic(), queue))
                                        .with("mode", assignment.mode()))
                                .toList()))
                .orElseGet(JsonObjectBody::new));
    }

    private QueueName name(String topic, Assignments.Queue queue) {
        return queue.brokerName().isEmpty()
                ? context.queue(topic, queue.id())
                : new QueueName(topic, queue.brokerName(), queue.id());
    }
}
