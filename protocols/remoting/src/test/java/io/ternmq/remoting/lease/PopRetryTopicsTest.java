package io.ternmq.remoting.lease;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PopRetryTopicsTest {
    @Test
    void aRetryIsOfTheGroupsOnlyRetryTopic() {
        assertThat(PopRetryTopics.realTopic('0', "orders", "billing")).isEqualTo("orders");
        assertThat(PopRetryTopics.realTopic('1', "%RETRY%billing_orders", "billing"))
                .isEqualTo("%RETRY%billing");
        assertThat(PopRetryTopics.realTopic('2', "%RETRY%billing+orders", "billing"))
                .isEqualTo("%RETRY%billing");
    }
}
