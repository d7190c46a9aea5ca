package io.ternmq.remoting.send;

import io.ternmq.node.messaging.Outgoing;
import io.ternmq.node.messaging.Profile;
import io.ternmq.node.messaging.Send;
import io.ternmq.protocol.message.BatchBody;
import io.ternmq.protocol.message.MessageFields;
import io.ternmq.protocol.remoting.FrameBody;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.SendRequest;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.JobRequest;
import io.ternmq.protocol.send.SendOptions;
import io.ternmq.remoting.connection.Exchange;
import io.ternmq.remoting.connection.RemotingHandler;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends or cancels a keyed job. The body is a batch of one message, which a cancellation ignores. */
public final class RemotingJobHandler implements RemotingHandler {
    @Override
    public void handle(Exchange exchange, RemotingFrame request) {
        JobRequest job = JobRequest.parse(request.getRequired("job"));
        Send send = Send.of(
                Profile.REMOTING, request.getRequired("topic"), job.isCancel() ? List.of() : List.of(message(request)));
        exchange.messaging()
                .send(
                        exchange.connection(),
                        send.with(SendOptions.parse(job, request.get(SendRequest.OPTIONS))),
                        exchange.then(sent -> exchange.succeed(
                                "outcome", sent.requireJobOutcome().name())));
    }

    private static Outgoing message(RemotingFrame request) {
        var body = new UnsafeBuffer(0, 0);
        FrameBody.wrap(body, request.body());
        var batch = new BatchBody();
        batch.wrap(body, 0, body.capacity());
        if (!batch.next()) {
            throw new RejectedException(ErrorCode.BAD_MESSAGE, "messages: 0 (expected: one)");
        }
        Outgoing message = Outgoing.of(new MessageFields()
                .sysFlag(request.getInt("sysFlag") & RemotingMessageSource.SYS_FLAGS_KEPT)
                .bornTimestamp(request.getLong("bornTimestamp"))
                .body(body, batch.bodyIndex(), batch.bodyLength())
                .properties(body, batch.propertiesIndex(), batch.propertiesLength()));
        if (batch.next()) {
            throw new RejectedException(ErrorCode.BAD_MESSAGE, "messages: several (expected: one)");
        }
        return message;
    }
}
