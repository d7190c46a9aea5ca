/**
 * Implements the API on top of any {@link io.ternmq.engine.Engine}. Start at {@link io.ternmq.runtime.EngineMQ}.
 * <pre>
 *   TernMQ (api)  ◄── EngineMQ ── send      partitions, retries, interceptors
 *                              ├─ consume   one member: a receive loop or partition loops per topic
 *                              └─ read      readers
 *                                    │
 *                                 Engine    embedded: in-process shard · client: remote server
 * </pre>
 */
@NullMarked
package io.ternmq.runtime;

import org.jspecify.annotations.NullMarked;
