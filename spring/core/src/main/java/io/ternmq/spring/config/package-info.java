/** Listeners and a template for applications without Spring Boot; see {@link io.ternmq.spring.config.EnableTernMQ}. */
@NullMarked
package io.ternmq.spring.config;

import org.jspecify.annotations.NullMarked;
