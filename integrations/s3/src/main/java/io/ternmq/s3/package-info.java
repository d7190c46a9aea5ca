/** Stores backups in an S3-compatible bucket, with the JDK's HTTP client. Start at {@link io.ternmq.s3.S3Provider}. */
@NullMarked
package io.ternmq.s3;

import org.jspecify.annotations.NullMarked;
