/** Topic routes: fetched from name servers, cached and refreshed. Start at {@link io.ternmq.client.route.RouteCache}. */
@NullMarked
package io.ternmq.client.route;

import org.jspecify.annotations.NullMarked;
