/**
 * Decodes records in Confluent's wire format for display, with schemas from a registry's REST API.
 *
 * <pre>
 *   RegistryDecoder --> SchemaCache --(its own threads)--> SchemaLoader --> RegistryClient
 *         |
 *         +--> RecordFormat (Avro, Protobuf or JSON) --> BoundedJson
 * </pre>
 *
 * A format's library is loaded with the first schema of that format.
 */
@NullMarked
package io.ternmq.server.schema;

import org.jspecify.annotations.NullMarked;
