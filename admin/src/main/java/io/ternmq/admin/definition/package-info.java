/**
 * Definitions as a document, for the command line, REST, the Java API and Spring. A run has three steps: a {@link
 * io.ternmq.admin.definition.DefinitionSource} merges documents and resolves their references, a {@link
 * io.ternmq.admin.definition.DefinitionPlan} compares the result with the queue and checks everything, and then applies
 * it through the admin interface.
 */
@NullMarked
package io.ternmq.admin.definition;

import org.jspecify.annotations.NullMarked;
