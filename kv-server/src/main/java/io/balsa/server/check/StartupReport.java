package io.balsa.server.check;

import java.util.ArrayList;
import java.util.List;

/** The findings of a {@link StartupCheck}. Not thread-safe. */
public final class StartupReport {
    public enum Severity {
        /** A setting has no effect, which is normal in this state. */
        NOTE,
        /** The server starts, but probably does not do what the operator expects. */
        WARNING,
        /** The server does not start. */
        ERROR
    }

    /**
     * One finding of the startup checks.
     *
     * @param name the stable name under which {@code balsa doctor} reports it
     * @param setting the option or variable concerned
     * @param advice how to fix the problem
     */
    public record Item(Severity severity, String name, String setting, String problem, String advice) {
        public String text() {
            return setting + ": " + problem + (problem.endsWith(".") ? " " : ". ") + advice;
        }
    }

    private final List<Item> items = new ArrayList<>();

    void error(String name, String setting, String problem, String advice) {
        items.add(new Item(Severity.ERROR, name, setting, problem, advice));
    }

    public void warning(String name, String setting, String problem, String advice) {
        items.add(new Item(Severity.WARNING, name, setting, problem, advice));
    }

    /** Adds a warning that a setting has no effect, or less than it seems to. */
    public void ignored(String setting, String problem, String advice) {
        warning("setting-ignored", setting, problem, advice);
    }

    void note(String setting, String problem, String advice) {
        items.add(new Item(Severity.NOTE, "setting-unused", setting, problem, advice));
    }

    public List<Item> items() {
        return List.copyOf(items);
    }

    public List<Item> of(Severity severity) {
        return items.stream().filter(item -> item.severity() == severity).toList();
    }
}
