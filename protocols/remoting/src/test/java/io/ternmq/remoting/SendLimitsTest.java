package io.ternmq.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.protocol.remoting.RemotingFrame;
import io.ternmq.protocol.remoting.RequestCode;
import io.ternmq.protocol.remoting.ResponseCode;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is too much for one send: it is answered, and nobody else notices. */
@Tag("slow")
class SendLimitsTest {
    @TempDir
    private Path folder;

    private BrokerFixture broker;
    private TestClient client;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(folder);
        client = broker.connect();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void aBatchOfManyTinyMessagesIsAnsweredEachTime() {
        byte[] batch = BatchBytes.of(Collections.nCopies(16_000, "x".repeat(100)));
        for (int i = 0; i < 20; i++) { // together they are more than all requests may hold at once
            RemotingFrame answer = send(RequestCode.SEND_BATCH_MESSAGE, batch);

            assertThat(answer.code()).as(answer.remark()).isEqualTo(ResponseCode.SUCCESS);
            assertThat(answer.getRequired("msgId").split(",", -1)).hasSize(16_000);
        }
    }

    @Test
    void moreMessagesThanCanBeAnsweredAtOnceAreRefused() {
        RemotingFrame answer = send(RequestCode.SEND_BATCH_MESSAGE, BatchBytes.of(Collections.nCopies(40_000, "x")));

        assertThat(answer.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
        assertThat(answer.remark()).contains("40000", "30000");
    }

    @Test
    void aBodyBeyondTheLimitIsRefusedAndTheConnectionGoesOn() {
        for (int mebibytes : new int[] {5, 6, 15}) {
            RemotingFrame answer = send(RequestCode.SEND_MESSAGE_V2, new byte[mebibytes << 20]);

            assertThat(answer.code()).isEqualTo(ResponseCode.MESSAGE_ILLEGAL);
            assertThat(answer.remark()).contains("body: " + (mebibytes << 20) + " bytes");
        }
        assertThat(send(RequestCode.SEND_MESSAGE_V2, new byte[1]).code()).isEqualTo(ResponseCode.SUCCESS);
    }

    @Test
    void theAnswerLetsClientsSendTraces() {
        RemotingFrame answer = send(RequestCode.SEND_MESSAGE_V2, new byte[1]);

        assertThat(answer.get("MSG_REGION")).isEqualTo("DefaultRegion");
        assertThat(answer.get("TRACE_ON")).isEqualTo("true");
    }

    private RemotingFrame send(int code, byte[] body) {
        return client.ask(code, BrokerFixture.sendFields("orders", 0, Map.of()), body);
    }
}
