/** The last step of the build: a list of the tests that were skipped. */
@NullMarked
package io.ternmq.tests.summary;

import org.jspecify.annotations.NullMarked;
