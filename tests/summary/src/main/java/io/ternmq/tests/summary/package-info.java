/** The last step of the build: the total of its tests, and those that failed, were skipped or were too slow. */
@NullMarked
package io.ternmq.tests.summary;

import org.jspecify.annotations.NullMarked;
