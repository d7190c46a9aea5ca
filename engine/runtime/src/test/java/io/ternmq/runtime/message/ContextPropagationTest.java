package io.ternmq.runtime.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.Partition;
import io.ternmq.ReceivedMessage;
import io.ternmq.engine.StoredFields;
import io.ternmq.engine.StoredMessage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ContextPropagationTest {

    private static final Message SENT = Message.to("next");
    private static final Map<String, String> ONE = Map.of("traceparent", "00-1-1-01", "tracestate", "a=1");
    private static final Map<String, String> OTHER = Map.of("traceparent", "00-2-2-01", "tracestate", "a=1");

    private final ContextPropagation contextPropagation = new ContextPropagation();

    @Test
    void handlerPropagatesTheMessagesLaneAndTrace() {
        ContextPropagation.Handling handling = contextPropagation.begin(List.of(message("v2", ONE)));
        Message heir = contextPropagation.propagate(SENT);
        assertThat(heir.lane()).contains("v2");
        assertThat(heir.properties()).isEqualTo(ONE);
        handling.end();
        assertThat(contextPropagation.propagate(SENT)).isSameAs(SENT);
    }

    @Test
    void batchPropagatesTheContextThatAllItsMessagesShare() {
        contextPropagation.begin(List.of(message("v2", ONE), message("v2", ONE)));
        Message heir = contextPropagation.propagate(SENT);
        assertThat(heir.lane()).contains("v2");
        assertThat(heir.properties()).isEqualTo(ONE);
    }

    @Test
    void aContextThatDiffersWithinABatchIsNotPropagated() {
        contextPropagation.begin(List.of(message("v2", ONE), message("", OTHER)));
        Message heir = contextPropagation.propagate(SENT);
        assertThat(heir.lane()).isEmpty();
        assertThat(heir.properties()).isEmpty();
    }

    @Test
    void laneAndTraceAreJudgedEachForItself() {
        contextPropagation.begin(List.of(message("v2", ONE), message("v2", OTHER)));
        assertThat(contextPropagation.propagate(SENT).lane()).contains("v2");
        assertThat(contextPropagation.propagate(SENT).properties()).isEmpty();
        contextPropagation.begin(List.of(message("v2", ONE), message("v3", ONE)));
        assertThat(contextPropagation.propagate(SENT).lane()).isEmpty();
        assertThat(contextPropagation.propagate(SENT).properties()).isEqualTo(ONE);
    }

    @Test
    void explicitMessageContextOverridesThePropagatedOne() {
        contextPropagation.begin(List.of(message("v2", ONE)));
        Message heir = contextPropagation.propagate(SENT.lane("v3").property("traceparent", "00-3-3-01"));
        assertThat(heir.lane()).contains("v3");
        assertThat(heir.properties()).isEqualTo(Map.of("traceparent", "00-3-3-01"));
    }

    private static ReceivedMessage message(String lane, Map<String, String> properties) {
        StoredMessage.SenderHeaders senderHeaders = new StoredMessage.SenderHeaders(
                List.of(), Optional.empty(), Optional.empty(), Optional.of(lane).filter(name -> !name.isEmpty()), 0);
        StoredMessage stored = new StoredMessage(
                new Partition("orders", "a", 0),
                0,
                "id",
                new byte[0],
                senderHeaders,
                properties,
                1,
                Instant.EPOCH,
                Instant.EPOCH,
                StoredFields.NONE);
        return new EngineReceivedMessage(stored, new Converters(List.of()));
    }
}
