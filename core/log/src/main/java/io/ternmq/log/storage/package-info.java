/**
 * The storage engine's only interface to the disk, so that tests can simulate lost pages, torn writes and a full disk.
 *
 * <p>A {@link io.ternmq.log.storage.LogDirectory} is a directory and a {@link io.ternmq.log.storage.StorageFile} a
 * file in it; {@link io.ternmq.log.storage.DiskDirectory} is the real implementation.
 * {@link io.ternmq.log.storage.SliceOutput} and {@link io.ternmq.log.storage.SliceInput} serialise the slices of a
 * checkpoint.
 */
@NullMarked
package io.ternmq.log.storage;

import org.jspecify.annotations.NullMarked;
