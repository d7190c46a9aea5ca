package io.ternmq.broker.send;

import io.ternmq.broker.Shard;
import io.ternmq.broker.access.Broker;
import io.ternmq.broker.account.Principal;
import io.ternmq.broker.catalog.GroupConfig;
import io.ternmq.broker.catalog.Topic;
import io.ternmq.broker.command.AppendCommand;
import io.ternmq.broker.command.Command;
import io.ternmq.broker.command.Outcome;
import io.ternmq.broker.command.Refusal;
import io.ternmq.broker.command.RefusedException;
import io.ternmq.broker.command.StateCommands;
import io.ternmq.broker.request.Answer;
import io.ternmq.broker.request.Client;
import io.ternmq.broker.request.Completion;
import io.ternmq.broker.request.LoopAnswer;
import io.ternmq.broker.retry.HandBack;
import io.ternmq.log.ReadScratch;
import io.ternmq.protocol.message.MessageRecord;

/**
 * Handles messages that a pull consumer sends back after a failure: they are redelivered later or dead-lettered.
 * Thread-safe.
 */
public final class HandBacks {
    private final Broker broker;
    private final Shard shard;

    public HandBacks(Broker broker) {
        this.broker = broker;
        this.shard = broker.shard();
    }

    /**
     * A send-back request.
     *
     * @param position the log position from the message id
     * @param wish the consumer's retry options
     */
    public record Returned(String group, long position, HandBack.Wish wish) {}

    /** Stores a retry or dead-letter copy of the message. The result is the copy's size in bytes. */
    public void handBack(Client client, Returned returned, Answer<Integer> answer) {
        Principal principal = client.principal();
        principal.toReceive(returned.group());
        GroupConfig group = shard.catalog().group(returned.group());
        if (group == null) {
            answer.refused(
                    new RefusedException(Refusal.UNKNOWN_GROUP, "the group '" + returned.group() + "' does not exist"));
        } else if (!broker.readers()
                .submit(
                        client.replies(),
                        scratch -> copied(client, principal, returned, group, answer, scratch),
                        () -> answer.unknown("the message could not be read"))) {
            answer.refused(RefusedException.busy());
        }
    }

    /** Copies the message on a reader thread and returns the continuation for the client's event loop. */
    private Completion copied(
            Client client,
            Principal principal,
            Returned returned,
            GroupConfig group,
            Answer<Integer> answer,
            ReadScratch scratch) {
        HandBack.Copy[] copy = {null};
        boolean isThere = broker.readMessage(
                returned.position(),
                (buffer, index, length, offset) -> {
                    MessageRecord record = new MessageRecord().wrap(buffer, index, length);
                    if (broker.authorizer().mayDeliver(principal, record.topic(), returned.group())) {
                        copy[0] = new HandBack().copy(record, group, returned.wish(), shard.timeMs());
                    }
                    return true;
                },
                scratch);
        if (isThere && copy[0] == null) {
            return () -> answer.refused(new RefusedException(
                    Refusal.NOT_PERMITTED,
                    "the user '" + principal.name() + "' may not receive the message at position "
                            + returned.position()));
        }
        return isThere
                ? () -> store(client, copy[0], answer)
                : () -> answer.refused(
                        new RefusedException(Refusal.UNKNOWN_MESSAGE, "no message at position " + returned.position()));
    }

    /** Stores the copy, first creating its topic if necessary. */
    private void store(Client client, HandBack.Copy copy, Answer<Integer> answer) {
        boolean isHomeThere = shard.catalog().topic(copy.home().name()) != null;
        try {
            Command command = isHomeThere
                    ? append(copy, new LoopAnswer<>(client, answer))
                    : StateCommands.putTopicIfAbsent(
                            copy.home(), new LoopAnswer<>(client, answer.after(home -> store(client, copy, answer))));
            if (!client.submit(command)) {
                throw RefusedException.busy();
            }
        } catch (RefusedException e) {
            answer.refused(e);
        }
    }

    private Command append(HandBack.Copy copy, Outcome<Integer> outcome) {
        Topic topic = shard.catalog().topic(copy.topic());
        if (topic == null || !topic.hasQueue(copy.queueId())) {
            throw new RefusedException(Refusal.UNKNOWN_TOPIC, "the topic '" + copy.topic() + "' does not exist");
        }
        return new AppendCommand(copy.rule(), topic.queueNo(copy.queueId()), copy.message()) {
            @Override
            protected void committed() {
                outcome.committed(copy.message().length());
            }

            @Override
            protected void refused(Refusal refusal, String detail) {
                outcome.refused(refusal, detail);
            }
        };
    }
}
