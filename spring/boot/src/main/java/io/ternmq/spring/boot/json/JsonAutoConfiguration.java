package io.ternmq.spring.boot.json;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.ternmq.BodyConverter;
import io.ternmq.spring.boot.Moved;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;

/**
 * Converts bodies with the application's JSON mapper: Jackson 3 in Boot 4, Jackson 2 in Boot 3. The first nested
 * configuration that matches wins.
 *
 * <p>The starter does not depend on either Jackson version. If both were on the class path, Boot 4 would configure
 * both and start more slowly.
 */
@AutoConfiguration
@AutoConfigureAfter(name = {Moved.JACKSON_3, Moved.JACKSON_4})
@ConditionalOnMissingBean(BodyConverter.class)
public final class JsonAutoConfiguration {

    JsonAutoConfiguration() {}

    /** The mapper configured by Boot 3, or by Boot 4 if the application opts in. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.ObjectMapper")
    @Order(1)
    static final class Jackson2 {

        @Bean
        @ConditionalOnMissingBean(type = "tools.jackson.databind.json.JsonMapper")
        @ConditionalOnBean(type = "com.fasterxml.jackson.databind.ObjectMapper")
        BodyConverter ternJackson2Converter(com.fasterxml.jackson.databind.ObjectMapper mapper) {
            return new Jackson2BodyConverter(mapper);
        }
    }

    /** The mapper configured by Boot 4, or a default Jackson 3 mapper. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "tools.jackson.databind.json.JsonMapper")
    @Order(2)
    static final class Jackson3 {

        @Bean
        @ConditionalOnMissingBean
        BodyConverter ternJsonConverter(ObjectProvider<tools.jackson.databind.json.JsonMapper> mapper) {
            return new Jackson3BodyConverter(mapper.getIfAvailable(tools.jackson.databind.json.JsonMapper::shared));
        }
    }

    /**
     * For Jackson 2 without a mapper bean, as in a non-web Boot 3 application. Creates a Jackson 2 mapper that is
     * configured to match Jackson 3's defaults.
     */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "com.fasterxml.jackson.databind.json.JsonMapper")
    @Order(3)
    static final class PlainJackson2 {

        @Bean
        @ConditionalOnMissingBean
        BodyConverter ternPlainJackson2Converter() {
            return new Jackson2BodyConverter(com.fasterxml.jackson.databind.json.JsonMapper.builder()
                    .findAndAddModules()
                    .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build());
        }
    }
}
