/** JSON message bodies, using the application's mapper. */
@NullMarked
package io.ternmq.spring.boot.json;

import org.jspecify.annotations.NullMarked;
