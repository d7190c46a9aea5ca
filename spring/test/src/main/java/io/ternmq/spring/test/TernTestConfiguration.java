package io.ternmq.spring.test;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** The beans that {@link TernTest} adds to an application. */
@Configuration(proxyBeanMethods = false)
final class TernTestConfiguration {

    @Bean
    CompositeTestClock ternTestClock() {
        return new CompositeTestClock();
    }

    @Bean
    TestQueues ternTestQueues(BeanFactory beans, CompositeTestClock clock) {
        return new TestQueues(beans, clock);
    }

    /** Runs outermost, so that other interceptors have finished by the time a message is recorded. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    HandledMessages ternHandledMessages() {
        return new HandledMessages();
    }
}
