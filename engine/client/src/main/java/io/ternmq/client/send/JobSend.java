package io.ternmq.client.send;

import io.ternmq.SendReceipt;
import io.ternmq.TernMQException;
import io.ternmq.UnsupportedException;
import io.ternmq.client.wire.RequestWriter;
import io.ternmq.engine.OutgoingMessage;
import io.ternmq.protocol.remoting.BadFieldException;
import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.send.JobOutcome;
import io.ternmq.protocol.send.JobRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Sends or cancels a keyed job. Any broker of the topic passes it on to the one that has the job's key. */
final class JobSend extends PendingSend {
    private final WireMessage message;
    private final JobRequest job;
    private final CompletableFuture<SendReceipt> result;

    JobSend(SendContext context, WireMessage message, JobRequest job, CompletableFuture<SendReceipt> result) {
        super(context, message);
        this.message = message;
        this.job = job;
        this.result = result;
    }

    @Override
    protected String description() {
        return (job.isCancel() ? "cancel" : "send") + " the job '" + job.key() + "' of "
                + message.partition().topic();
    }

    @Override
    protected void write(RequestWriter out) {
        out.begin(RequestCode.TERN_JOB)
                .field("bname", message.partition().broker())
                .field("bornTimestamp", message.bornMs())
                .field("job", job.format())
                .field("sysFlag", message.sysFlag())
                .field("topic", message.partition().topic())
                .end(new BatchBodyWriter(List.of(message)));
    }

    @Override
    SendReceipt receipt(RemotingFrame response) {
        String name = response.getRequired("outcome");
        JobOutcome outcome = Stream.of(JobOutcome.values())
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new BadFieldException("outcome", name, "the outcome of a keyed job"));
        return OutgoingMessage.jobReceipt(message.id(), message.partition().topic(), outcome);
    }

    @Override
    void onStored(SendReceipt receipt, RemotingFrame response) {
        result.complete(receipt);
    }

    @Override
    void onFailure(TernMQException failure) {
        result.completeExceptionally(
                failure instanceof UnsupportedException
                        ? new UnsupportedException(
                                "cannot " + description()
                                        + ": the server has no keyed jobs (expected: TernMQ 0.4 or newer)",
                                failure)
                        : failure);
    }
}
