package io.ternmq.spring.boot;

/**
 * The class names of the Spring Boot auto-configurations that must run before TernMQ's. Each is listed for Spring Boot
 * 3 and for Spring Boot 4, which moved them to other packages.
 */
public final class Moved {

    /** The DataSource auto-configuration of Boot 3. */
    public static final String DATA_SOURCE_3 =
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration";

    /** The DataSource auto-configuration of Boot 4. */
    public static final String DATA_SOURCE_4 =
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration";

    /** The Jackson 2 auto-configuration of Boot 3. */
    public static final String JACKSON_3 = "org.springframework.boot.autoconfigure.jackson.JacksonAutoConfiguration";

    /** The Jackson 3 auto-configuration of Boot 4. */
    public static final String JACKSON_4 = "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration";

    /** The observation auto-configuration of Boot 3. */
    public static final String OBSERVATION_3 =
            "org.springframework.boot.actuate.autoconfigure.observation.ObservationAutoConfiguration";

    /** The observation auto-configuration of Boot 4. */
    public static final String OBSERVATION_4 =
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration";

    static final String TRACING_3 =
            "org.springframework.boot.actuate.autoconfigure.tracing.MicrometerTracingAutoConfiguration";

    static final String TRACING_4 =
            "org.springframework.boot.micrometer.tracing.autoconfigure.MicrometerTracingAutoConfiguration";

    private Moved() {}
}
