package io.ternmq.log.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What Windows forbids and POSIX allows, enforced by every {@link FaultyDisk}. A violation is an {@link AssertionError},
 * so that code which retries after an {@code IOException} cannot hide it. Thread-safe.
 */
final class WindowsRules {
    /** An open file or a mapping. A deleted file keeps its name until its last use ends. */
    final class Use implements AutoCloseable {
        private final boolean isMapping;
        private String path;

        private Use(String path, boolean isMapping) {
            this.path = path;
            this.isMapping = isMapping;
        }

        Use map() {
            synchronized (WindowsRules.this) {
                return add(new Use(path, true));
            }
        }

        void truncate() {
            synchronized (WindowsRules.this) {
                forbid("truncating", path, "mapped", use -> use.isMapping);
            }
        }

        @Override
        public void close() {
            synchronized (WindowsRules.this) {
                uses.remove(this);
            }
        }
    }

    private final List<Use> uses = new ArrayList<>();

    synchronized Use open(String path) {
        return add(new Use(path, false));
    }

    synchronized void create(String path, boolean exists) {
        forbid("truncating", path, "mapped", use -> use.isMapping);
        forbid("creating", path, "deleted but still open", use -> !exists);
    }

    synchronized void delete(String path) {
        forbid("deleting", path, "mapped", use -> use.isMapping);
    }

    synchronized void rename(String from, String to) {
        forbid("renaming", from, "mapped", use -> use.isMapping);
        forbid("replacing", to, "open", use -> true);
        uses.stream().filter(use -> use.path.equals(from)).forEach(use -> use.path = to);
    }

    synchronized void endProcess() {
        uses.clear();
    }

    private Use add(Use use) {
        uses.add(use);
        return use;
    }

    private void forbid(String action, String path, String state, Predicate<Use> conflicts) {
        if (uses.stream().anyMatch(use -> use.path.equals(path) && conflicts.test(use))) {
            throw new AssertionError("Windows forbids " + action + " " + path + ", which is " + state);
        }
    }
}
