/** Serves static files next to the REST API; other modules provide them. */
@NullMarked
package io.ternmq.http.page;

import org.jspecify.annotations.NullMarked;
