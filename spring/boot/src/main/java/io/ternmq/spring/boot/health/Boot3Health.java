package io.ternmq.spring.boot.health;

import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;

/** The health indicator for Spring Boot 3. */
final class Boot3Health implements HealthIndicator {

    private final QueuesHealth queues;

    Boot3Health(QueuesHealth queues) {
        this.queues = queues;
    }

    @Override
    public Health health() {
        QueuesHealth.Result result = queues.check();
        return (result.up() ? Health.up() : Health.down())
                .withDetails(result.details())
                .build();
    }
}
