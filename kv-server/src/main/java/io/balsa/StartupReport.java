package io.balsa;

import java.util.ArrayList;
import java.util.List;

/** What {@link StartupCheck} found. Not thread-safe. */
final class StartupReport {
    enum Severity {
        /** A setting has no effect, which is normal in this state. */
        NOTE,
        /** The server starts, but probably does not do what the operator expects. */
        WARNING,
        /** The server does not start. */
        ERROR
    }

    /**
     * One result.
     *
     * @param name the stable name under which {@code balsa doctor} reports it
     * @param setting the option or variable concerned
     * @param advice what to do
     */
    record Item(Severity severity, String name, String setting, String problem, String advice) {
        String text() {
            return setting + ": " + problem + (problem.endsWith(".") ? " " : ". ") + advice;
        }
    }

    private final List<Item> items = new ArrayList<>();

    void error(String name, String setting, String problem, String advice) {
        items.add(new Item(Severity.ERROR, name, setting, problem, advice));
    }

    void warning(String name, String setting, String problem, String advice) {
        items.add(new Item(Severity.WARNING, name, setting, problem, advice));
    }

    /** Adds a warning that a setting has no effect, or less than it seems to. */
    void ignored(String setting, String problem, String advice) {
        warning("setting-ignored", setting, problem, advice);
    }

    void note(String setting, String problem, String advice) {
        items.add(new Item(Severity.NOTE, "setting-unused", setting, problem, advice));
    }

    List<Item> items() {
        return List.copyOf(items);
    }

    List<Item> of(Severity severity) {
        return items.stream().filter(item -> item.severity() == severity).toList();
    }
}
