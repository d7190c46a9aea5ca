/** The settings, addresses and layout of a cluster: values that depend on no other package of this module. */
@NullMarked
package io.ternmq.cluster.config;

import org.jspecify.annotations.NullMarked;
