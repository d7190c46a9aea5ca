/** JSON message bodies. With this module on the class path, any object can be sent and received as a body. */
@NullMarked
package io.ternmq.json;

import org.jspecify.annotations.NullMarked;
