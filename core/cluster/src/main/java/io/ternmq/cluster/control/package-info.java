/** Operations on a whole cluster: status, transfer, removal, replica placement and forced recovery. */
@NullMarked
package io.ternmq.cluster.control;

import org.jspecify.annotations.NullMarked;
