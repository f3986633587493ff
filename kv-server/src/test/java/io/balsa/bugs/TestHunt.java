package io.balsa.bugs;

import java.io.File;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs ordinary tests against a mutant, in this process; what they start as processes of their own has the planted bug, too. */
final class TestHunt {
    private static final String CLASS_PATH = "java.class.path";
    /** For what a planted bug keeps from happening, in seconds. */
    private static final String PATIENCE = "balsa.await.seconds";

    private TestHunt() {}

    /**
     * Returns the first of the tests that fails; null: none does.
     *
     * @param tests like {@code client.LockTest.retriedAcquireDoesNotQueueTwice}
     */
    static BugHunt.@Nullable Catch run(Mutant mutant, List<String> tests) {
        String classPath = System.getProperty(CLASS_PATH, "");
        System.setProperty(PATIENCE, "5");
        System.setProperty(CLASS_PATH, mutant.directory() + File.pathSeparator + classPath);
        try {
            return tests.stream()
                    .flatMap(test -> failures(mutant, test))
                    .findFirst()
                    .orElse(null);
        } finally {
            System.setProperty(CLASS_PATH, classPath);
            System.clearProperty(PATIENCE);
        }
    }

    private static Stream<BugHunt.Catch> failures(Mutant mutant, String test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selector(mutant, test))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherConfig alone = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enableLauncherSessionListenerAutoRegistration(false)
                .build();
        LauncherFactory.create(alone).execute(request, listener);
        TestExecutionSummary summary = listener.getSummary();
        if (summary.getTestsStartedCount() == 0) {
            throw new AssertionError("no test of " + test + " ran: " + summary.getFailures());
        }
        return summary.getFailures().stream()
                .map(failure -> new BugHunt.Catch(test, 0, String.valueOf(failure.getException())));
    }

    private static DiscoverySelector selector(Mutant mutant, String test) {
        int end = test.lastIndexOf('.');
        Class<?> tests = mutant.type("io.balsa." + test.substring(0, end));
        return Stream.of(tests.getDeclaredMethods())
                .filter(method -> method.getName().equals(test.substring(end + 1)))
                .findFirst()
                .map(method -> DiscoverySelectors.selectMethod(tests, method))
                .orElseThrow(() -> new AssertionError("there is no test " + test));
    }
}
