package io.balsa.spring.internal.config;

import io.balsa.spring.internal.config.UnusableConfigException.InPostProcessor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/**
 * The environment post-processors that follow the loading of an application's files, with the latest {@link Run} of each.
 * It repeats only those whose input changes. One thread uses it at a time.
 */
public final class PostProcessors {
    /** The property that lists the classes of the post-processors that are never repeated. */
    private static final String RUN_ONCE = "balsa.config.run-once";

    private static final String REMEDY = ". If it cannot run twice, add it to " + RUN_ONCE;

    /**
     * A post-processor.
     *
     * @param name its class name
     * @param first its regular run
     * @param again a run of a new instance
     */
    public record Processor(
            Supplier<String> name, Consumer<ConfigurableEnvironment> first, Consumer<ConfigurableEnvironment> again) {}

    private final ConfigurableEnvironment environment;
    /** In the order of the post-processors. */
    List<Run> runs = new ArrayList<>();

    /**
     * Starts an empty record.
     *
     * @param environment the environment of a starting application
     */
    public PostProcessors(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /**
     * Performs and records a post-processor's regular run.
     *
     * @param processor the next post-processor
     * @param hasFiles whether the files are loaded, although a later post-processor may still select others
     * @param lacksFiles whether the files could not be loaded yet, so that {@link #catchUp} will follow
     */
    public void run(Processor processor, boolean hasFiles, boolean lacksFiles) {
        boolean isPostponed = (hasFiles || lacksFiles) && isRunOnce(processor);
        Run run = new Run(processor, isPostponed ? unused -> {} : processor.first, environment);
        if (run.failure != null && !lacksFiles && !hasFiles) {
            throw run.failure;
        }
        run.isDue = run.failure != null || isPostponed;
        runs.add(run);
    }

    /** Throws the first failure that other files have not resolved. */
    public void finish() {
        runs.forEach(run -> checked(run, run, environment));
    }

    /** {@return whether a post-processor that runs only once is waiting for the final files} */
    public boolean hasPostponed() {
        return runs.stream().anyMatch(run -> run.isDue && run.failure == null);
    }

    /**
     * Completes the runs of the startup that have preceded the loading of the files.
     *
     * @param seen the files that those runs have seen
     * @param loaded the files that the environment has now
     * @param hasOtherClient whether they may come from another cluster
     */
    public void catchUp(Version seen, Version loaded, boolean hasOtherClient) {
        runs = repeat(environment, seen, loaded, hasOtherClient || seen.equals(Version.NONE));
    }

    /**
     * Updates what the post-processors have derived from the files. It takes back all runs, and then repeats or restores
     * each, so that a repeated one sees only the results of its predecessors, as at startup.
     *
     * @param target the environment or a copy of it, with the unprocessed files of the next version
     * @param isGuess whether the runs have chosen their profiles without any of the application's real files
     * @return the runs that belong to that version
     */
    List<Run> repeat(ConfigurableEnvironment target, Version previous, Version next, boolean isGuess) {
        Set<String> kept = new HashSet<>(previous.definitions().keySet());
        kept.retainAll(next.definitions().keySet());
        Map<String, Boolean> changes = new HashMap<>();
        next.changesSince(previous).forEach(name -> changes.put(name, !kept.contains(name)));
        if (runs.stream().noneMatch(run -> isOutdated(run, changes))) {
            return runs;
        }
        MutablePropertySources all = target.getPropertySources();
        List<String> order = List.copyOf(Sources.byName(all).keySet());
        Deque<Runnable> restorations = new ArrayDeque<>();
        new ArrayDeque<>(runs).descendingIterator().forEachRemaining(run -> restorations.push(run.undo(all, order)));
        if (isGuess) { // Any other profile stays, since its file may be the change.
            List<String> profiles = new ArrayList<>(List.of(target.getActiveProfiles()));
            runs.forEach(run -> profiles.removeAll(run.profiles));
            target.setActiveProfiles(profiles.toArray(String[]::new));
        }
        Set<String> rewritten = new HashSet<>();
        // A write into a predecessor's source cannot be taken back, so that source has to be created again.
        runs.stream().filter(run -> isOutdated(run, changes)).forEach(run -> rewritten.addAll(run.extended));
        List<Run> result = new ArrayList<>();
        for (Run old : runs) {
            Runnable restoration = restorations.pop();
            Map<String, Object> system = new HashMap<>(target.getSystemProperties());
            // What it has added to a predecessor's result is missing from the new one.
            boolean isLost = !Collections.disjoint(old.written, rewritten) && !isRunOnce(old.processor);
            Run run = isLost || isOutdated(old, changes) ? runAgain(old, target, changes.keySet()) : old;
            // One that acts only once in a JVM does not read the change, and writes nothing.
            if (run.equals(old) || (!old.isDue && !isLost && run.values().isEmpty() && !isOutdated(run, changes))) {
                restoration.run();
                old.profiles.forEach(target::addActiveProfile);
                result.add(old);
            } else {
                result.add(run);
                run.profiles.addAll(isGuess ? List.of() : old.profiles);
                Set<String> results = Version.differences(old.values(), run.values());
                results.forEach(name -> changes.put(name, true));
                Version.differences(system, target.getSystemProperties()).forEach(name -> changes.put(name, true));
                List.of(results, old.replacements.keySet()).forEach(rewritten::addAll);
                changes.replaceAll((name, isListed) -> isListed || !run.wrappers.isEmpty());
            }
        }
        return result;
    }

    /**
     * Returns whether a run has to be repeated. One that wraps the imported sources reads all of their values.
     *
     * @param changes the changed properties, and whether each also counts for a listing
     */
    private boolean isOutdated(Run run, Map<String, Boolean> changes) {
        boolean isAffected = !run.wrappers.isEmpty()
                || changes.entrySet().stream().anyMatch(one -> run.reads.include(one.getKey(), one.getValue()));
        return run.isDue || run.isStale || (isAffected && !isRunOnce(run.processor));
    }

    /**
     * Repeats a run. If only some of its results may follow from a push, a second run reveals the random ones.
     *
     * @return the new run, or the old one if its results stay
     */
    private Run runAgain(Run old, ConfigurableEnvironment target, Set<String> changed) {
        MutablePropertySources all = target.getPropertySources();
        Map<String, PropertySource<?>> input = Sources.byName(all);
        List<String> order = List.copyOf(input.keySet());
        Run run = new Run(old.processor, old.isDue ? old.processor.first : old.processor.again, target);
        if (run.failure != null && !target.equals(environment) && old.isUnrepeatable(target)) {
            LogFactory.getLog(getClass()).warn("Skipping the failed " + old.processor.name.get() + REMEDY);
            old.isStale = true;
            run.undo(all, order);
            return old;
        }
        checked(run, old, target);
        Map<String, Object> outdated = old.values();
        outdated.keySet().retainAll(Version.differences(outdated, run.values()));
        outdated.keySet().removeAll(changed);
        if (target.equals(environment) || outdated.isEmpty() || run.values().size() <= 1 || !run.extended.isEmpty()) {
            return run;
        }
        run.undo(all, order);
        input.keySet().removeIf(name -> !name.startsWith(Slot.SCHEME));
        input.values().forEach(unwrapped -> Sources.put(unwrapped, order, all));
        var second = old.processor.again.andThen(unused -> run.replaceRandom(outdated, all));
        return checked(new Run(old.processor, second, target), old, target);
    }

    /** Returns a run, or throws its failure. */
    private Run checked(Run run, Run old, ConfigurableEnvironment target) {
        if (run.failure == null) {
            return run;
        }
        var explained = new InPostProcessor("the change fails in " + old.processor.name.get() + ": "
                + new RedactedException(run.failure).getMessage() + REMEDY);
        if (!old.isDue) {
            run.failure.addSuppressed(explained);
        }
        throw target.equals(environment) ? run.failure : explained;
    }

    private boolean isRunOnce(Processor processor) {
        var listed = Binder.get(environment).bind(RUN_ONCE, Bindable.setOf(String.class));
        return listed.isBound() && listed.get().contains(processor.name.get());
    }

    /** Adds the record of a bootstrap context, or of the start before a restart, whose sources this environment has. */
    void inherit(PostProcessors other) {
        for (int index = 0; runs.size() == other.runs.size() && index < runs.size(); index++) {
            runs.get(index).reads.names.addAll(other.runs.get(index).reads.names);
            runs.get(index).wrappers.addAll(other.runs.get(index).wrappers);
            other.runs.get(index).added.forEach(runs.get(index).added::putIfAbsent);
        }
    }

    /** Returns whether repeating the post-processors puts sources of this one's type in place of the imported ones. */
    boolean recreate(PropertySource<?> source) {
        return runs.stream().anyMatch(run -> run.wrappers.contains(source.getClass()) && !isRunOnce(run.processor));
    }
}
