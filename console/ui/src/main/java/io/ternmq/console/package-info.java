/** The web console: static pages from this package's resources, which use only the REST API. */
@NullMarked
package io.ternmq.console;

import org.jspecify.annotations.NullMarked;
