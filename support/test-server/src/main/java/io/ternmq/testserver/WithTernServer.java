package io.ternmq.testserver;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a {@link TernTestServer} for a test class or method. Declare a parameter of that type to get its addresses.
 *
 * <p>In a Spring test, the server is a bean that lives as long as the cached application context. Properties such as
 * {@code spring.kafka.bootstrap-servers} point to it, and placeholders in topics and settings are resolved.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(TernServerExtension.class)
public @interface WithTernServer {
    /** The topics to create before the tests. */
    String[] topics() default {};

    /** The partitions of these topics, and of those that Kafka's clients auto-create. */
    int partitions() default TernTestServer.DEFAULT_PARTITIONS;

    /** Server settings, each as {@code key=value}. */
    String[] settings() default {};

    /** Further Spring properties to set to the Kafka address. */
    String[] bootstrapServersProperty() default {};
}
