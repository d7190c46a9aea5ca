/** Reads definitions from files in YAML or JSON, for the Java API and the command line. */
@NullMarked
package io.ternmq.runtime.definition;

import org.jspecify.annotations.NullMarked;
