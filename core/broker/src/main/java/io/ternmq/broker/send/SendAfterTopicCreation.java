package io.ternmq.broker.send;

import io.ternmq.broker.request.Client;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.protocol.send.ProduceCallback;
import io.ternmq.protocol.send.ProduceRequest;
import io.ternmq.shard.catalog.Topic;

/** Resumes a send once its topic has been auto-created. */
final class SendAfterTopicCreation implements Callback<Topic> {
    private final ProduceService produceService;
    private final Client client;
    private final ProduceRequest retained;
    private final ProduceCallback callback;
    private boolean released;

    SendAfterTopicCreation(
            ProduceService produceService, Client client, ProduceRequest retained, ProduceCallback callback) {
        this.produceService = produceService;
        this.client = client;
        this.retained = retained;
        this.callback = callback;
    }

    @Override
    public void onSuccess(Topic created) {
        try {
            produceService.send(client, retained, callback);
        } finally {
            end();
        }
    }

    @Override
    public void onRejected(RejectedException rejection) {
        end();
        callback.onRejected(rejection);
    }

    @Override
    public void onUnknown(String detail) {
        end();
        callback.onUnknown(detail);
    }

    private void end() {
        if (!released) {
            released = true;
            retained.messages().release();
        }
    }
}
