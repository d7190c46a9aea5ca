package io.ternmq.checker.workload;

import io.ternmq.DeadLetter;
import io.ternmq.DeadLetterQueue;
import io.ternmq.MessageSelection;
import io.ternmq.TernMQ;
import io.ternmq.checker.client.JavaClient;
import io.ternmq.checker.history.Payload;
import io.ternmq.checker.history.Type;
import io.ternmq.checker.workload.Member.Group;
import java.util.List;
import java.util.stream.Stream;

/** An operator who edits each dead letter so that it can be handled, and resends it. */
final class DeadLetterWorkload {
    private DeadLetterWorkload() {}

    static void step(Actor actor, TernMQ mq, Group group) {
        DeadLetterQueue queue = mq.admin().deadLetters(group.name());
        List<DeadLetter> unresolved;
        try (Stream<DeadLetter> letters = queue.browse(MessageSelection.ALL)) {
            unresolved = letters.filter(letter -> !letter.resolved()).toList();
        }
        for (DeadLetter letter : unresolved) {
            String id = Payload.of(letter.message().text()).id();
            actor.recorder()
                    .record(actor.operation(Type.DEAD_LETTER)
                            .topic(group.topic())
                            .group(group.name())
                            .id(id)
                            .fields(JavaClient.fieldsOf(letter.message()))
                            .value(group.attempts()));
            queue.retry(letter.handle(), message -> message.body(new Payload(id, Payload.Plan.SUCCEED).body()));
        }
    }
}
