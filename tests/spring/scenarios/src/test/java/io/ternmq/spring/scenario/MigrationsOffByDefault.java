package io.ternmq.spring.scenario;

import java.util.Map;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;

/** Flyway and Liquibase are on the class path for {@link MigrationToolsTest} only. */
final class MigrationsOffByDefault implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        context.getEnvironment()
                .getPropertySources()
                .addLast(new MapPropertySource(
                        "migrations", Map.of("spring.flyway.enabled", "false", "spring.liquibase.enabled", "false")));
    }
}
