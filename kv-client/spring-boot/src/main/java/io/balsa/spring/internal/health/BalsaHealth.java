package io.balsa.spring.internal.health;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.ForbiddenException;
import io.balsa.spring.internal.election.Candidate;
import io.balsa.spring.internal.job.Blockage;
import io.balsa.spring.internal.job.Job;
import io.balsa.spring.internal.job.JobRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The health check, independent of the Spring Boot version. It passes if the embedded node has not failed, this instance
 * can join its elections, no fault blocks a job, and a majority of the servers responds and accepts
 * the client's credentials.
 */
public final class BalsaHealth {
    static final String FAILURE_MESSAGE = "Balsa health check failed";

    /** The key that the health check reads. It does not need to exist. */
    private static final String KEY = "health";

    /** An additional check, which reports details and throws if it fails. */
    @FunctionalInterface
    public interface Check {
        void run(BiConsumer<String, Object> details);
    }

    private final BalsaClient client;
    private final JobRegistry jobs;
    private final List<Check> checks;

    BalsaHealth(BalsaClient client, JobRegistry jobs, List<Check> checks) {
        this.client = client;
        this.jobs = jobs;
        this.checks = checks;
    }

    /** Reports details, and throws if the application is unhealthy. */
    void check(BiConsumer<String, Object> details) {
        checks.forEach(check -> check.run(details));
        checkElections(details);
        checkJobs(details);
        try {
            // The client may default to stale reads, which succeed without a majority.
            var _ = client.get(KEY, CallOption.consistency(Consistency.LINEARIZABLE));
        } catch (ForbiddenException answered) {
            // Healthy: a permission denial also requires a majority and valid credentials.
        }
    }

    private void checkElections(BiConsumer<String, Object> details) {
        Map<String, Candidate> candidates = jobs.elections().candidates();
        if (candidates.isEmpty()) {
            return;
        }
        Map<String, String> roles = new LinkedHashMap<>();
        candidates.forEach((name, candidate) -> roles.put(name, role(candidate)));
        details.accept("elections", roles);
        for (Candidate candidate : candidates.values()) {
            Optional<BalsaException> error = candidate.lastError();
            if (error.isPresent()) {
                throw error.get();
            }
        }
    }

    private static String role(Candidate candidate) {
        return candidate.term().isPresent()
                ? "leader"
                : candidate
                        .checkFailure()
                        .map(failure -> "ineligible: " + failure)
                        .orElse("candidate");
    }

    private void checkJobs(BiConsumer<String, Object> details) {
        Map<String, String> problems = new TreeMap<>();
        String fault = null;
        for (Job job : jobs.jobs()) {
            String name = job.election() + "/" + job.name();
            Blockage blockage = job.blockage().orElse(null);
            if (blockage != null) {
                problems.put(name, blockage.reason().label() + ": " + blockage.explanation());
                if (blockage.reason().failsHealth()) {
                    fault = "The " + job + " is blocked: " + blockage.explanation();
                }
            }
        }
        if (!problems.isEmpty()) {
            details.accept("jobs", problems);
        }
        if (fault != null) {
            throw new IllegalStateException(fault);
        }
    }
}
