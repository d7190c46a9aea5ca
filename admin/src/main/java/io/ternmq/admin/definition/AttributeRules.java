package io.ternmq.admin.definition;

import io.ternmq.admin.AdminAreas;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The rules of a topic's attributes that a plan needs. They are implemented with the attributes, above this module. */
public interface AttributeRules {

    /** Returns a sorted copy, without the attributes that the queue derives from others. */
    Map<String, String> withoutDerived(Map<String, String> attributes);

    /**
     * Returns the attributes as they would be stored, without derived ones. Throws if two contradict each other.
     *
     * @param changes an empty value removes an attribute
     */
    Map<String, String> changed(String topic, Map<String, String> kept, Map<String, String> changes);

    boolean compacts(Map<String, String> attributes);

    /** Returns whether the attribute is valid on a server, but a database lacks it. */
    boolean needsServer(String name, String value);

    /** Returns what a topic would lose if it had the wanted attributes instead; null if it retains the same. */
    @Nullable
    Loss loss(AdminAreas admin, String topic, Map<String, String> stored, Map<String, String> wanted);
}
