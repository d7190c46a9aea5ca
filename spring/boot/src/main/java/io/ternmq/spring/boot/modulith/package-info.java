/** Externalises Spring Modulith events as messages if {@code spring-modulith-events-core} is on the class path. */
@NullMarked
package io.ternmq.spring.boot.modulith;

import org.jspecify.annotations.NullMarked;
