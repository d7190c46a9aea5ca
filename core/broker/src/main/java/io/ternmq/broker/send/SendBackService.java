package io.ternmq.broker.send;

import io.ternmq.broker.core.Broker;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopCallback;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.access.Principal;
import io.ternmq.protocol.message.MessageRecord;
import io.ternmq.protocol.message.PropertyNames;
import io.ternmq.protocol.naming.Names;
import io.ternmq.protocol.request.Callback;
import io.ternmq.protocol.request.ErrorCode;
import io.ternmq.protocol.request.RejectedException;
import io.ternmq.shard.Shard;
import io.ternmq.shard.catalog.GroupConfig;
import io.ternmq.shard.catalog.Topic;
import io.ternmq.shard.command.AppendCommand;
import io.ternmq.shard.command.AppendRule;
import io.ternmq.shard.command.Command;
import io.ternmq.shard.command.Decision;
import io.ternmq.shard.command.DeletedTopics;
import io.ternmq.shard.command.EncodedMessage;
import io.ternmq.shard.command.FormerPosition;
import io.ternmq.shard.command.Outcome;
import io.ternmq.shard.command.StateCommands;
import io.ternmq.shard.retry.SendBackCopier;

/**
 * Handles messages that a pull consumer sends back after a failure: they are redelivered later or dead-lettered.
 * Thread-safe.
 */
public final class SendBackService {
    private final Broker broker;
    private final Shard shard;

    public SendBackService(Broker broker) {
        this.broker = broker;
        this.shard = broker.shard();
    }

    /**
     * A send-back request.
     *
     * @param position the log position from the message id
     * @param wish the consumer's retry options
     */
    public record Request(String group, long position, SendBackCopier.Options wish) {}

    /** Stores a retry or dead-letter copy of the message. The result is the copy's size in bytes. */
    public void sendBack(Client client, Request request, Callback<Integer> callback) {
        Principal principal = client.principal();
        broker.membership().requireJoin(principal, request.group());
        GroupConfig group = shard.catalog().group(request.group());
        if (group == null) {
            callback.onRejected(RejectedException.unknownGroup(request.group()));
        } else if (!broker.readers()
                .submit(
                        client.replies(),
                        scratch -> readAndCopy(client, principal, request, group, callback, scratch),
                        () -> callback.onUnknown("the message could not be read"))) {
            callback.onRejected(RejectedException.busy());
        }
    }

    /** Copies the message on a reader thread and returns the continuation for the client's event loop. */
    private Completion readAndCopy(
            Client client,
            Principal principal,
            Request request,
            GroupConfig group,
            Callback<Integer> callback,
            ReadScratch scratch) {
        var copier = new SendBackCopier(DeletedTopics.of(shard.catalog())::containsOriginOf);
        SendBackCopier.Copy[] copy = {null};
        boolean found = broker.readMessage(
                request.position(),
                (buffer, index, length, offset) -> {
                    MessageRecord record = new MessageRecord().wrap(buffer, index, length);
                    // Authorize the topic: the client can pass the position of any message, and the whole group can
                    // read the copy.
                    if (broker.authorizer().mayDeliver(principal, record, request.group())) {
                        copy[0] = unlessDeleted(record, copier.copy(record, group, request.wish(), shard.timeMs()));
                    }
                    return true;
                },
                scratch);
        if (found && copy[0] == null) {
            return () -> callback.onRejected(new RejectedException(
                    ErrorCode.NOT_PERMITTED,
                    "the user '" + principal.name() + "' may not receive the message at position "
                            + request.position()));
        }
        return found
                ? () -> store(client, copy[0], callback)
                : () -> callback.onRejected(new RejectedException(
                        ErrorCode.UNKNOWN_MESSAGE, "no message at position " + request.position()));
    }

    /**
     * Drops the copy if the message's topic is deleted by the time it would be stored. The request still succeeds,
     * because after a rejection RocketMQ's clients send the message to the retry topic themselves.
     */
    private static SendBackCopier.Copy unlessDeleted(MessageRecord original, SendBackCopier.Copy copy) {
        String topic = original.topic();
        String retried = Names.isRetryTopic(topic) ? original.property(PropertyNames.RETRY_TOPIC) : null;
        long position = FormerPosition.first(original);
        AppendRule rule = new AppendRule() {
            @Override
            public boolean admits(Command command, Decision decision) {
                return copy.rule().admits(command, decision);
            }

            @Override
            public void append(EncodedMessage message, int queueNo, Decision decision) {
                DeletedTopics deleted = DeletedTopics.of(decision.state());
                if (!deleted.wasDeletedAfter(topic, position) && !deleted.wasDeletedAfter(retried, position)) {
                    copy.rule().append(message, queueNo, decision);
                }
            }

            @Override
            public void appended(EncodedMessage message, Decision decision) {}
        };
        return new SendBackCopier.Copy(copy.destination(), copy.topic(), copy.queueId(), copy.message(), rule);
    }

    /** Stores the copy, first creating its topic if necessary. */
    private void store(Client client, SendBackCopier.Copy copy, Callback<Integer> callback) {
        boolean topicExists = shard.catalog().topic(copy.destination().name()) != null;
        try {
            Command command = topicExists
                    ? append(copy, new LoopCallback<>(client, callback))
                    : StateCommands.putTopicIfAbsent(
                            copy.destination(),
                            new LoopCallback<>(client, callback.after(home -> store(client, copy, callback))));
            client.submit(command, callback);
        } catch (RejectedException e) {
            callback.onRejected(e);
        }
    }

    private Command append(SendBackCopier.Copy copy, Outcome<Integer> outcome) {
        Topic topic = shard.catalog().topic(copy.topic());
        if (topic == null || !topic.hasQueue(copy.queueId())) {
            throw RejectedException.unknownTopic(copy.topic());
        }
        return new AppendCommand(copy.rule(), topic.queueNo(copy.queueId()), copy.message()) {
            @Override
            protected void onCommitted() {
                outcome.onCommitted(copy.message().length());
            }

            @Override
            protected void onRejected(ErrorCode errorCode, String detail) {
                outcome.onRejected(errorCode, detail);
            }
        };
    }
}
