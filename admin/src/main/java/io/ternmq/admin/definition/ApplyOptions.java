package io.ternmq.admin.definition;

import io.ternmq.admin.DefinitionAdmin.Kind;
import java.util.EnumSet;
import java.util.Set;

/**
 * How far a plan goes beyond creating what is missing.
 *
 * @param updates whether entries that exist are changed and adopted
 * @param reset the kinds whose entries get the default of a field that they leave out
 * @param pruned the kinds of which the owner's entries are deleted if the document has their list, but not them
 * @param keepsMessages whether an update that would delete messages or partitions is left out, with a note
 */
public record ApplyOptions(boolean updates, Set<Kind> reset, Set<Kind> pruned, boolean keepsMessages) {

    /** For a run that a person or a pipeline has started. */
    public static ApplyOptions of(boolean prunes) {
        Set<Kind> kinds = prunes ? EnumSet.allOf(Kind.class) : Set.of();
        return new ApplyOptions(true, kinds, kinds, false);
    }

    /**
     * For a running application.
     *
     * @param isNewest whether no instance with a later revision runs
     * @param isAlone whether no instance with another revision runs
     */
    public static ApplyOptions ofApplication(boolean isNewest, boolean isAlone) {
        return new ApplyOptions(isNewest, Set.of(Kind.SCHEDULE), isAlone ? Set.of(Kind.SCHEDULE) : Set.of(), true);
    }
}
