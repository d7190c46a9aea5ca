package io.ternmq.broker.send;

import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;

/** Resumes a send once its topic has been auto-created. */
final class TopicFirst implements Answer<Topic> {
    private final Sending sending;
    private final Client client;
    private final Draft kept;
    private final SendAnswer answer;
    private boolean over;

    TopicFirst(Sending sending, Client client, Draft kept, SendAnswer answer) {
        this.sending = sending;
        this.client = client;
        this.kept = kept;
        this.answer = answer;
    }

    @Override
    public void done(Topic made) {
        try {
            sending.send(client, kept, answer);
        } finally {
            end();
        }
    }

    @Override
    public void refused(RefusedException why) {
        end();
        answer.refused(why);
    }

    @Override
    public void unknown(String detail) {
        end();
        answer.unknown(detail);
    }

    private void end() {
        if (!over) {
            over = true;
            kept.release();
        }
    }
}
