package io.balsa.spring.internal.config;

import java.lang.StackWalker.StackFrame;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MutablePropertySources;

/** The properties that a post-processor has requested in one run, whether or not they existed. */
final class Reads {
    /** The run on this thread. Other threads may use the same sources meanwhile. */
    private static final ThreadLocal<@Nullable Reads> RUNNING = new ThreadLocal<>();

    private static final String RECORDER = Slot.SCHEME + "reads";
    /** The package of Spring Boot's adapters, which list all names for any lookup or binding. */
    private static final String ADAPTERS = ConfigurationPropertySources.class.getPackageName();
    /** The prefix of all names, which stands for a listing. */
    private static final String ROOT = "";

    /** In their canonical form. */
    final Set<String> names = new HashSet<>();

    /**
     * Records a run. The imported sources report what is read directly from them. An empty first source reports the
     * lookups in the environment, which may end at a derived value before they reach an imported one.
     */
    void record(MutablePropertySources sources, Runnable run) {
        Reads outer = RUNNING.get();
        RUNNING.set(this);
        sources.addFirst(new EmptySource(RECORDER, this));
        try {
            run.run();
        } finally {
            sources.remove(RECORDER);
            RUNNING.set(outer);
        }
    }

    static void requested(String name) {
        Reads running = RUNNING.get();
        if (running != null) {
            running.names.add(canonical(name));
        }
    }

    static void listed() {
        if (RUNNING.get() != null && StackWalker.getInstance().walk(Reads::needsAllNames)) {
            requested(ROOT);
        }
    }

    /** Returns whether the caller lists the names itself, or iterates over an adapter that has no filter by prefix. */
    private static boolean needsAllNames(Stream<StackFrame> frames) {
        String calls = frames.filter(frame -> frame.getClassName().startsWith(ADAPTERS))
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .collect(Collectors.joining(" "));
        boolean iterates = calls.endsWith(".iterator") || calls.endsWith(".stream");
        return calls.isEmpty() || (iterates && !calls.contains(".Filtered"));
    }

    /**
     * Returns whether a change of a property could give this run another result.
     *
     * @param isAddedOrRemoved whether it changes a listing, or a map that is bound from a requested prefix
     */
    boolean include(String name, boolean isAddedOrRemoved) {
        String changed = canonical(name);
        return names.contains(changed) || (isAddedOrRemoved && names.stream().anyMatch(changed::startsWith));
    }

    /** Returns the same text for the spellings of a name that relaxed binding accepts. Each element ends with a dot. */
    private static String canonical(String name) {
        String elements = name.replace('[', '.').replaceAll("[-_\\]]", "");
        return name.isEmpty() ? ROOT : elements.toLowerCase(Locale.ROOT) + ".";
    }
}
