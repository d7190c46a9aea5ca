package io.ternmq.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.Message;
import io.ternmq.RecallResult;
import io.ternmq.SendReceipt;
import io.ternmq.TernMQ;
import io.ternmq.jdbc.server.DatabaseKind;
import io.ternmq.jdbc.server.DatabaseServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Delayed messages that are stored by one INSERT, for which drivers differ in the keys that they return. */
class DelayedBatchTest {

    @ParameterizedTest
    @EnumSource(DatabaseKind.class)
    void eachIsDeliveredOrCancelledByItsOwnReceipt(DatabaseKind kind) {
        try (TernMQ mq = TernMQ.at(DatabaseServer.shared(kind).url())
                .set("prefix", "batch_")
                .open()) {
            Delivered delivered = new Delivered(mq, "timers");
            List<CompletableFuture<SendReceipt>> later = new ArrayList<>();
            List<CompletableFuture<SendReceipt>> soon = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                later.add(mq.sendAsync(Message.to("timers").body("later").delay(Duration.ofHours(1))));
                soon.add(mq.sendAsync(Message.to("timers").body("soon " + i).delay(Duration.ofMillis(1))));
            }
            soon.forEach(CompletableFuture::join);
            delivered.awaitCount(40);
            assertThat(delivered.texts()).doesNotHaveDuplicates();
            assertThat(later)
                    .allSatisfy(each -> assertThat(mq.recall(each.join())).isEqualTo(RecallResult.CANCELLED));
            assertThat(mq.admin().topic("timers").orElseThrow().waiting()).isZero();
        }
    }
}
