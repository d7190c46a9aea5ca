/** {@code /actuator/ternmq}: inspects, stops and pauses the application's listeners at run time. */
@NullMarked
package io.ternmq.spring.boot.actuate;

import org.jspecify.annotations.NullMarked;
