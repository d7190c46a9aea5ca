/** What the listeners of a server share, whichever protocol they speak. */
@NullMarked
package io.ternmq.protocol.net;

import org.jspecify.annotations.NullMarked;
