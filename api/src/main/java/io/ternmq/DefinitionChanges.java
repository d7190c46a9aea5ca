package io.ternmq;

import java.util.List;

/**
 * What applying {@link Definitions} does.
 *
 * @param changes in their order, each as a line such as {@code update topic orders: totalPartitions 4 -> 8}; empty if the
 *     queue already matches
 * @param notes what is not applied, such as a setting that the engine lacks
 * @param messages how many the changes delete; the bound for {@link Admin#apply(Definitions, long)}
 */
public record DefinitionChanges(List<String> changes, List<String> notes, long messages) {}
