/** Client heartbeats, consumer offsets, queue locks and queue assignment. */
@NullMarked
package io.ternmq.remoting.client;

import org.jspecify.annotations.NullMarked;
