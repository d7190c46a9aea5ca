/**
 * Spring Boot auto-configuration; see {@code docs/clients/spring.md}. Start at
 * {@link io.ternmq.spring.boot.TernMQAutoConfiguration}.
 */
@NullMarked
package io.ternmq.spring.boot;

import org.jspecify.annotations.NullMarked;
