package io.ternmq.broker.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReaderPoolTest {

    @Test
    void aReadThatFailsHoweverBadlyLeavesItsThreadToTheNext() throws Exception {
        try (ReaderPool readers = new ReaderPool()) {
            for (int i = 0; i < 10; i++) {
                assertThat(readers.submit(scratch -> {
                            throw new LinkageError("as the test says");
                        }))
                        .isTrue();
            }
            CountDownLatch read = new CountDownLatch(1);
            assertThat(readers.submit(scratch -> read.countDown())).isTrue();
            assertThat(read.await(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
