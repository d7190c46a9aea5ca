package io.ternmq.broker.receive;

import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.lease.AwaitLeasable;
import io.ternmq.broker.lease.Leases;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import org.jspecify.annotations.Nullable;

/** A long poll that completes when messages are available, without receiving them. */
final class SomeWait extends AwaitLeasable implements Completion {
    private final Client client;
    private final Answer<TakeEnd.Kind> answer;
    private @Nullable RefusedException refused;

    SomeWait(Leases leases, Request request, Client client, Answer<TakeEnd.Kind> answer) {
        super(leases, request);
        this.client = client;
        this.answer = answer;
    }

    @Override
    public boolean isAbandoned() {
        return !client.isOpen();
    }

    @Override
    protected void committed() {
        client.replies().add(this);
    }

    @Override
    protected void refused(Refusal reason, String detail) {
        refused = new RefusedException(reason, detail);
        client.replies().add(this);
    }

    @Override
    public void failed() {
        answer.unknown("the response could not be built");
    }

    @Override
    public void finish() {
        client.endWaiting();
        if (refused == null) {
            answer.done(TakeEnd.Kind.of(result()));
        } else {
            answer.refused(refused);
        }
    }
}
