package io.balsa.spring.internal.job;

import io.balsa.spring.JobProperties;
import io.balsa.spring.internal.election.Candidacies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The jobs of this application. Thread-safe. */
public final class JobRegistry {
    private record Entry(Job job, String method) {}

    private final Candidacies elections;
    private final JobProperties properties;
    private final List<JobTimer> timers = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final Map<List<String>, Entry> jobs = new HashMap<>();
    private final List<Consumer<Job>> listeners = new ArrayList<>();

    public JobRegistry(Candidacies elections, JobProperties properties) {
        this.elections = elections;
        this.properties = properties;
    }

    JobProperties properties() {
        return properties;
    }

    public Candidacies elections() {
        return elections;
    }

    /**
     * Returns the job of a method. A bean that is created again gets the same job.
     *
     * @param method the names of the bean and the method
     * @throws IllegalStateException if another method has the same job name
     */
    synchronized Job register(String election, String name, boolean catchUp, Duration timeout, String method) {
        Entry entry = jobs.get(List.of(election, name));
        if (entry == null) {
            Job job = new Job(election, name, catchUp, timeout);
            jobs.put(List.of(election, name), new Entry(job, method));
            listeners.forEach(listener -> listener.accept(job));
            return job;
        }
        if (!entry.method().equals(method)) {
            throw new IllegalStateException("The @LeaderOnly methods " + entry.method() + " and " + method
                    + " must not both have the name '" + name + "'");
        }
        return entry.job();
    }

    public synchronized List<Job> jobs() {
        return jobs.values().stream().map(Entry::job).toList();
    }

    void add(JobTimer timer) {
        timers.add(timer);
        elections.scheduleAdded(timer.job().election());
    }

    void remove(JobTimer timer) {
        elections.scheduleRemoved(timer.job().election());
        timers.remove(timer);
    }

    /** Returns the job's active schedules. A cancelled one remains active until its last run has ended. */
    List<JobTimer> timers(Job job) {
        return timers.stream().filter(timer -> timer.job() == job).toList();
    }

    /** Reports all current and future jobs. */
    synchronized void subscribe(Consumer<Job> listener) {
        listeners.add(listener);
        jobs.values().forEach(entry -> listener.accept(entry.job()));
    }
}
