package io.balsa.spring.internal.election;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.client.HealthCheck;
import io.balsa.client.internal.support.CheckFailedException;
import io.balsa.spring.ElectionProperties;
import io.balsa.spring.HealthCheckProperties;
import io.balsa.spring.LeaderHealthCheck;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * This instance's {@link Candidate} for each election that it has joined, or that one of its jobs needs. It implements
 * {@code LeaderElections}, which also starts and stops it. Thread-safe.
 */
public final class Candidacies {
    private final ElectionProperties properties;
    private final HealthCheckProperties checkProperties;
    private final Supplier<List<LeaderHealthCheck>> checks;
    private final Environment environment;
    private final Supplier<BalsaClient> client;
    private final ApplicationContext events;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    /** The elections that were joined explicitly. The others require an active schedule. */
    private final Set<String> joined = ConcurrentHashMap.newKeySet();

    private final Map<String, Integer> activeSchedules = new ConcurrentHashMap<>();
    private final Map<String, Candidate> candidates = new ConcurrentHashMap<>();
    private final List<Runnable> termListeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<String>> joinListeners = new CopyOnWriteArrayList<>();
    private volatile boolean running;
    private volatile boolean ready;
    private volatile @Nullable BalsaClient balsa;
    private volatile @Nullable Long refreshStartNanos;

    /**
     * Takes the client as a supplier and looks it up only to join an election, because an application without elections
     * may define several client beans.
     */
    public Candidacies(
            ElectionProperties properties,
            HealthCheckProperties checkProperties,
            Supplier<List<LeaderHealthCheck>> checks,
            Environment environment,
            Supplier<BalsaClient> client,
            ApplicationContext events) {
        this.properties = properties;
        this.checkProperties = checkProperties;
        this.checks = checks;
        this.environment = environment;
        this.client = client;
        this.events = events;
        this.ready = !properties.awaitReadiness();
        if (StringUtils.hasText(properties.name())) {
            join(defaultName());
        }
    }

    /** Joins an election, now or when the application starts, whether or not it has an active schedule. */
    public void join(String election) {
        declare(election);
        joined.add(election);
        startCandidate(election);
    }

    /** Makes an election known, without joining it. */
    public void declare(String election) {
        if (!StringUtils.hasText(election)) {
            throw new IllegalArgumentException("The name of an election must not be blank");
        }
        if (names.add(election)) {
            joinListeners.forEach(listener -> listener.accept(election));
        }
    }

    public void scheduleAdded(String election) {
        activeSchedules.merge(election, 1, Integer::sum);
        startCandidate(election);
    }

    public void scheduleRemoved(String election) {
        activeSchedules.merge(election, -1, Integer::sum);
    }

    /** Runs a refresh of beans, which removes their schedules for a while, without leaving any election for that. */
    public void keepCandidaciesDuring(Runnable refresh) {
        List<String> kept = names.stream().filter(this::wantsToLead).toList();
        kept.forEach(election -> activeSchedules.merge(election, 1, Integer::sum));
        refreshStartNanos = System.nanoTime();
        try {
            refresh.run();
        } finally {
            refreshStartNanos = null;
            kept.forEach(this::scheduleRemoved);
        }
    }

    /** Returns whether a refresh is running that has taken less than {@code limit} so far. */
    public boolean isRefreshingWithin(Duration limit) {
        Long start = refreshStartNanos;
        return start != null && Duration.ofNanos(System.nanoTime() - start).compareTo(limit) < 0;
    }

    public boolean wantsToLead(String election) {
        return joined.contains(election) || activeSchedules.getOrDefault(election, 0) > 0;
    }

    /** Returns whether this instance takes part in elections now. */
    public boolean isActive() {
        return running && ready && properties.enabled();
    }

    public boolean isLeader(String election) {
        return term(election).isPresent();
    }

    public <X extends Throwable> boolean run(String election, Term.Task<X> task) throws X {
        Optional<Term.Run> run = term(election).flatMap(Term::tryEnter);
        if (run.isPresent()) {
            run.get().execute(task);
        }
        return run.isPresent();
    }

    public Optional<Term> term(String election) {
        if (!names.contains(election)) {
            throw new IllegalStateException("This instance has not joined the election '" + election
                    + "'. Call LeaderElections.join, or set balsa.election.name.");
        }
        return candidate(election).flatMap(Candidate::term);
    }

    public Optional<Candidate> candidate(String election) {
        return Optional.ofNullable(candidates.get(election));
    }

    /**
     * Returns the name of the default election. There is no constant fallback, because two applications that shared an
     * election would suppress each other's jobs.
     */
    public String defaultName() {
        String name = StringUtils.hasText(properties.name())
                ? properties.name()
                : environment.getProperty("spring.application.name");
        if (name == null || name.isBlank()) {
            throw new IllegalStateException("The default election has no name. Set spring.application.name or"
                    + " balsa.election.name, or name the election, as in @LeaderOnly(\"reports\").");
        }
        return name;
    }

    /** Returns the candidates by election name, in alphabetical order. */
    public Map<String, Candidate> candidates() {
        return new TreeMap<>(candidates);
    }

    public boolean isCandidate(String election) {
        return running && candidates.containsKey(election);
    }

    /** Returns the client. This instance must have been a candidate. */
    public BalsaClient client() {
        return Objects.requireNonNull(balsa);
    }

    /** Reports the names of all current and future elections, possibly more than once. */
    public void subscribe(Consumer<String> listener) {
        joinListeners.add(listener);
        names.forEach(listener);
    }

    /** Adds a listener that is called whenever this instance becomes the leader of any election. It must not block. */
    public void addTermListener(Runnable listener) {
        termListeners.add(listener);
    }

    public void removeTermListener(Runnable listener) {
        termListeners.remove(listener);
    }

    /** Starts the candidacies that {@code balsa.election.await-readiness} has delayed. */
    public void applicationIsReady() {
        ready = true;
        names.forEach(this::startCandidate);
    }

    public void start() {
        synchronized (this) {
            if (running) {
                return;
            }
            candidates.clear();
            running = true;
        }
        names.forEach(this::startCandidate);
    }

    private void startCandidate(String election) {
        if (!isActive() || !wantsToLead(election)) {
            return;
        }
        BalsaClient found = client.get(); // May create beans, so no lock must be held.
        balsa = found;
        HealthCheck check = healthCheck(election, checks.get());
        synchronized (this) {
            if (running && !candidates.containsKey(election)) {
                DistributedLock lock =
                        found.lock(election).ttl(properties.ttl()).value(value());
                candidates.put(
                        election,
                        new Candidate(lock, check, events, this::termBegan, properties.shutdownGracePeriod()));
            }
        }
    }

    /** Returns the condition for being a candidate, or null if there is none. */
    private @Nullable HealthCheck healthCheck(String election, List<LeaderHealthCheck> beans) {
        if (beans.isEmpty() && joined.contains(election)) {
            return null;
        }
        // A check that fails because the application is stopping must not shorten the grace period.
        return HealthCheck.of(() -> !running || mayLead(election, beans))
                .interval(checkProperties.interval())
                .timeout(checkProperties.timeout())
                .failureThreshold(checkProperties.failureThreshold());
    }

    private boolean mayLead(String election, List<LeaderHealthCheck> beans) throws Exception {
        if (!wantsToLead(election)) {
            throw new CheckFailedException("no job of this election has an active schedule on this instance", "");
        }
        for (LeaderHealthCheck bean : beans) {
            if (!bean.isHealthy(election)) {
                return false;
            }
        }
        return true;
    }

    /** Synchronized, because a candidate can win before {@link #startCandidate} has registered it. */
    private synchronized void termBegan() {
        termListeners.forEach(Runnable::run);
    }

    /** Returns the text that identifies this instance to other clients. */
    public String value() {
        String value = properties.value() != null ? properties.value() : environment.getProperty("balsa.embedded.id");
        return value != null && !value.isBlank()
                ? value
                : ManagementFactory.getRuntimeMXBean().getName();
    }

    /** Leaves all elections. The future completes when their tasks have ended. */
    public synchronized CompletableFuture<Void> leaveAll() {
        running = false;
        return CompletableFuture.allOf(
                candidates.values().stream().map(candidate -> candidate.stop()).toArray(CompletableFuture<?>[]::new));
    }

    public boolean isRunning() {
        return running;
    }
}
