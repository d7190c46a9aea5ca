package io.ternmq.broker.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopRepliesTest {
    private final List<String> events = new ArrayList<>();
    private final CommittedReplies batch = new CommittedReplies();
    private final LoopReplies replies = new LoopReplies(batch, Runnable::run, () -> events.add("settled"));

    @ParameterizedTest
    @ValueSource(classes = {IllegalStateException.class, LinkageError.class})
    void aFailingCompletionIsNotifiedAndDoesNotAffectOthers(Class<? extends Throwable> kind) {
        replies.add(new Completion() {
            @Override
            public void finish() {
                if (kind == LinkageError.class) {
                    throw new LinkageError("cannot answer");
                }
                throw new IllegalStateException("cannot answer");
            }

            @Override
            public void failed() {
                events.add("failed");
            }
        });
        replies.add(() -> events.add("answered"));

        batch.flush();

        assertThat(events).containsExactly("failed", "answered", "settled");
    }

    @Test
    void aCompletionThatCannotEvenSayThatItFailedTakesNoOtherWithIt() {
        replies.add(new Completion() {
            @Override
            public void finish() {
                throw new IllegalStateException("cannot answer");
            }

            @Override
            public void failed() {
                throw new IllegalStateException("nor say so");
            }
        });
        replies.add(() -> events.add("answered"));

        batch.flush();

        assertThat(events).containsExactly("answered", "settled");
    }
}
