/**
 * Service registration and discovery with Consul, etcd, ZooKeeper or Nacos. {@link io.ternmq.registry.RegistryRegistration} keeps a
 * server registered, and {@link io.ternmq.registry.Discovery} finds servers and watches for changes. Neither class
 * blocks its caller during a registry outage, because the last known state stays in use.
 * {@link io.ternmq.registry.RegistryKey} reads and follows a stored text.
 *
 * <p>To support another registry, implement {@code Registry} and add a constant to {@code RegistryKind}.
 */
@NullMarked
package io.ternmq.registry;

import org.jspecify.annotations.NullMarked;
