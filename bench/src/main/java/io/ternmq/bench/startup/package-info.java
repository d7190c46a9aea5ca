/** Measures how long a broker for tests or an embedded queue takes to start. */
@NullMarked
package io.ternmq.bench.startup;

import org.jspecify.annotations.NullMarked;
