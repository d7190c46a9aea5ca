package io.ternmq.spring.boot;

import io.ternmq.TernMQ;
import io.ternmq.engine.VirtualThreads;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.config.ListenerConfiguration;
import io.ternmq.spring.config.QueuePostProcessor;
import io.ternmq.spring.listener.ListenerDefaults;
import io.ternmq.spring.listener.RetryRules;
import io.ternmq.spring.listener.TernListenerProcessor;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Opens the configured queues and runs listeners. If the application defines its own {@link TernMQ},
 * {@link TernTemplate} or {@link ListenerDefaults} bean, that bean replaces the auto-configured one.
 */
@AutoConfiguration(TernMQAutoConfiguration.NAME)
@AutoConfigureAfter(name = {Moved.DATA_SOURCE_3, Moved.DATA_SOURCE_4})
@EnableConfigurationProperties({ConnectionProperties.class, TernMQProperties.class})
@Import({NamedConnections.class, ListenerConfiguration.class, ObservationConfiguration.class})
public final class TernMQAutoConfiguration {

    /** The bean name of this class, which is the factory bean for named connections. */
    static final String NAME = "ternMQAutoConfiguration";

    private final ListableBeanFactory beans;
    private final QueueFactory queueFactory;

    TernMQAutoConfiguration(
            ListableBeanFactory beans,
            Environment environment,
            ConnectionProperties defaultProperties,
            TernMQProperties properties) {
        QueueLocation location =
                beans.getBeanProvider(QueueLocation.class).getIfUnique(() -> new PropertiesLocation(beans));
        this.beans = beans;
        this.queueFactory = new QueueFactory(
                beans,
                location,
                defaultProperties,
                properties.connections(),
                applicationName(environment, "spring-application"));
    }

    private static String applicationName(Environment environment, String fallback) {
        return environment.getProperty("spring.application.name", fallback);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE) // an advisor may bind its properties before all post-processors exist
    static DurationBinding ternDurationBinding() {
        return new DurationBinding();
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    static QueuePostProcessor ternQueuePostProcessor(ListableBeanFactory beans) {
        return new QueuePostProcessor((name, queue) ->
                beans.getBean(TernMQAutoConfiguration.class).queueFactory.forBean(name, queue));
    }

    /** Nothing injects a listener. A queue also works unasked: it relays delayed messages and checks transactions. */
    @Bean
    static LazyInitializationExcludeFilter ternEagerBeans() {
        return (name, definition, type) -> TernMQ.class.isAssignableFrom(type)
                || type.getName().startsWith("io.ternmq.web.")
                || type.getName().startsWith("io.ternmq.spring.boot.")
                || TernListenerProcessor.hasListeners(type);
    }

    @Bean
    @Primary
    @Conditional(DefaultQueueCondition.class)
    @ConditionalOnMissingBean
    TernMQ ternMQ() {
        return queueFactory.open("");
    }

    @Bean
    @Primary
    @ConditionalOnBean(TernMQ.class)
    @ConditionalOnMissingBean
    TernTemplate ternTemplate(TernMQ queue) {
        return queueFactory.template("", queue);
    }

    @Bean
    @ConditionalOnBean(TernMQ.class)
    DeclaredDefinitions ternDefinitions(ApplicationContext context, TernMQProperties properties) {
        return new DeclaredDefinitions(context, properties.definitions());
    }

    TernMQ namedQueue(String connection) {
        return queueFactory.open(connection);
    }

    /** Looks up the queue bean first, so that it is open before its template is created. */
    TernTemplate namedTemplate(String connection) {
        return queueFactory.template(
                connection, BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TernMQ.class, connection));
    }

    @Bean
    @ConditionalOnMissingBean
    static ListenerDefaults ternListenerDefaults(TernMQProperties properties, Environment environment) {
        TernMQProperties.Consumer configured = properties.consumer();
        TernMQProperties.Retry retry = configured.retry();
        return new ListenerDefaults(
                configured.group() != null ? configured.group() : applicationName(environment, ""),
                configured.autoStartup(),
                Optional.ofNullable(configured.concurrency()),
                Optional.ofNullable(configured.lane()),
                RetryRules.of(
                        Optional.ofNullable(retry.delay()),
                        retry.multiplier(),
                        Optional.ofNullable(retry.maxDelay()),
                        Optional.ofNullable(retry.attempts())),
                configured.closeTimeout(),
                virtualThreads(environment));
    }

    /**
     * Reads the virtual threads property directly instead of using Spring Boot's condition for it, whose classes moved
     * between Boot 3 and 4.
     */
    private static Optional<Executor> virtualThreads(Environment environment) {
        return environment.getProperty("spring.threads.virtual.enabled", Boolean.class, false)
                ? Optional.of(new VirtualThreads("ternmq-"))
                : Optional.empty();
    }
}
