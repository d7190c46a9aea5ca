/** The health indicator for Spring Boot 3 and 4, whose health types are in different packages. */
@NullMarked
package io.ternmq.spring.boot.health;

import org.jspecify.annotations.NullMarked;
