package io.ternmq.remoting.lease;

import io.ternmq.broker.lease.LeaseAnswer;
import io.ternmq.broker.lease.LeaseHandle;
import io.ternmq.broker.lease.QueueRef;
import io.ternmq.broker.receive.Settlement;
import io.ternmq.broker.receive.Settling;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import io.ternmq.remoting.access.BrokerAccess;
import io.ternmq.remoting.body.BatchAcknowledgeBody;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.ExchangeAnswer;
import io.ternmq.remoting.connection.RequestHandler;
import java.util.List;

/** Acknowledges leased messages, singly or in batches. */
public final class LeaseEndHandler implements RequestHandler {
    private static final String TOO_LATE = "the receipt handle is stale: the message was redelivered or its lease was renewed";
    private static final String UNKNOWN = "the group has no such message, or it is already acknowledged";

    private final BrokerAccess access;
    private final Settling settling;

    public LeaseEndHandler(BrokerAccess access) {
        this.access = access;
        this.settling = access.receiving().settling();
    }

    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        if (request.code() == RequestCode.BATCH_ACK_MESSAGE) {
            acknowledge(exchange, BatchAcknowledgeBody.parse(request.body()));
            return;
        }
        LeaseNamed named = LeaseNamed.read(request, access, exchange);
        if (named != null) {
            settling.settle(
                    exchange.connection(),
                    named.lease(),
                    Settlement.DONE,
                    new ExchangeAnswer<>(exchange, done -> answer(exchange, done.answer())));
        }
    }

    private void acknowledge(Exchange exchange, List<BatchAcknowledgeBody.Row> rows) {
        long count = rows.stream().mapToLong(row -> row.offsets().cardinality()).sum();
        if (count == 0 || count > LeaseLimits.ACKNOWLEDGED_COUNT_MAX) {
            exchange.answer(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "acks: " + count + " messages (expected: 1.." + LeaseLimits.ACKNOWLEDGED_COUNT_MAX + ")");
            return;
        }
        // Expand only after the size check: an offset needs 64 times the memory of its bit.
        List<LeaseHandle> handles = rows.stream().map(LeaseEndHandler::leases).toList();
        settling.settle(
                exchange.connection(),
                handles,
                Settlement.DONE,
                new ExchangeAnswer<>(exchange, all -> answerWorst(exchange, all)));
    }

    private static void answerWorst(Exchange exchange, List<Settling.Settled> all) {
        LeaseAnswer worst = LeaseAnswer.DONE;
        for (Settling.Settled one : all) {
            if (one.refused() != null) {
                exchange.refuse(one.refused());
                return;
            }
            worst = one.answer() == LeaseAnswer.DONE ? worst : one.answer();
        }
        answer(exchange, worst);
    }

    private static LeaseHandle leases(BatchAcknowledgeBody.Row row) {
        String topic = RetryTopics.realTopic(row.mark(), row.topic(), row.group());
        long[] offsets =
                row.offsets().stream().mapToLong(bit -> row.startOffset() + bit).toArray();
        return new LeaseHandle(new QueueRef(row.group(), topic, row.queueId()), offsets, row.popTimeMs());
    }

    static void answer(Exchange exchange, LeaseAnswer answer) {
        switch (answer) {
            case DONE -> exchange.succeed();
            case TOO_LATE -> exchange.answer(ResponseCode.NO_MESSAGE, TOO_LATE);
            case UNKNOWN -> exchange.answer(ResponseCode.NO_MESSAGE, UNKNOWN);
        }
    }
}
