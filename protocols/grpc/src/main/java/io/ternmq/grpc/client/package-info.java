/**
 * Client sessions: telemetry streams, the settings exchanged over them, and heartbeats. Start at
 * {@link io.ternmq.grpc.client.TelemetryMethod}.
 */
@NullMarked
package io.ternmq.grpc.client;

import org.jspecify.annotations.NullMarked;
