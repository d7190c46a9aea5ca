package io.ternmq.spring.boot.health;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** The health indicator for Spring Boot 4. */
final class Boot4Health implements HealthIndicator {

    private final QueuesHealth queues;

    Boot4Health(QueuesHealth queues) {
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
