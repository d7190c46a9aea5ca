/** In-memory queues for Spring Boot tests; see {@link io.ternmq.spring.test.TernTest}. */
@NullMarked
package io.ternmq.spring.test;

import org.jspecify.annotations.NullMarked;
