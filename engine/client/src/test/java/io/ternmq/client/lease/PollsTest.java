package io.ternmq.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.engine.LeasedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PollsTest {
    @Test
    void aReceiveThatStartsBeforeAResultIsBufferedIsNotifiedOfIt() {
        Polls polls = new Polls();
        CompletableFuture<List<LeasedMessage>> response = new CompletableFuture<>();
        List<Polls.Poll> concurrent = new ArrayList<>();
        polls.join(
                "broker-a",
                () -> response,
                beingBuffered -> concurrent.add(polls.join("broker-a", CompletableFuture::new, later -> {})));

        response.complete(List.of());

        assertThat(concurrent.get(0).hasMessages()).isDone();
    }
}
