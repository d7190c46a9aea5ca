package io.ternmq.spring.config;

import io.ternmq.spring.TransactionTracker;
import io.ternmq.spring.listener.ListenerDefaults;
import io.ternmq.spring.listener.TernListenerProcessor;
import io.ternmq.spring.listener.TernListenerRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Runs listener methods and tracks transactions, with Spring Boot or without. */
@Configuration(proxyBeanMethods = false)
public final class ListenerConfiguration {

    ListenerConfiguration() {}

    @Bean
    static TernListenerProcessor ternListenerProcessor() {
        return new TernListenerProcessor();
    }

    @Bean
    static TransactionTracker ternTransactionTracker() {
        return new TransactionTracker();
    }

    @Bean
    TernListenerRegistry ternListenerRegistry(BeanFactory beans, ObjectProvider<ListenerDefaults> defaults) {
        return new TernListenerRegistry(beans, defaults.getIfUnique(() -> ListenerDefaults.NONE));
    }
}
