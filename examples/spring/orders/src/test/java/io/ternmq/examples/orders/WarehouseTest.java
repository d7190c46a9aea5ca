package io.ternmq.examples.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.ternmq.junit.TestClock;
import io.ternmq.spring.test.HandledMessages;
import io.ternmq.spring.test.TernTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@TernTest
@SpringBootTest(properties = "spring.datasource.url=jdbc:h2:mem:shop")
class WarehouseTest {

    @Test
    void anOrderIsRetriedUntilItsBooksArrive(
            @Autowired OrderService orders,
            @Autowired Warehouse warehouse,
            @Autowired HandledMessages handled,
            @Autowired TestClock clock) {
        orders.place(new Order("42", 6));
        assertThat(handled.awaitFailure("warehouse")).hasMessage("too few books for order 42");

        warehouse.restock(10);
        clock.advance(Duration.ofSeconds(1));

        handled.await("warehouse");
        assertThat(warehouse.stock()).isEqualTo(9);
    }
}
