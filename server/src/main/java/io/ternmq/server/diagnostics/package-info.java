/** Measurements and support files for {@code tern doctor}. */
@NullMarked
package io.ternmq.server.diagnostics;

import org.jspecify.annotations.NullMarked;
