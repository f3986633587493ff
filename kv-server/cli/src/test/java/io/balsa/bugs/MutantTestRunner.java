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

/** Runs JUnit tests against a mutant in this JVM. Child processes of those tests also get the planted bug. */
final class MutantTestRunner {
    private static final String CLASS_PATH = "java.class.path";
    /** The property that shortens the tests' waits, which a planted bug often causes to time out. */
    private static final String AWAIT_SECONDS = "balsa.await.seconds";

    private MutantTestRunner() {}

    /**
     * Returns the first test failure, or null if all tests pass.
     *
     * @param tests names such as {@code client.LockTest.retriedAcquireDoesNotQueueTwice}
     */
    static BugRunner.@Nullable Detection run(Mutant mutant, List<String> tests) {
        String classPath = System.getProperty(CLASS_PATH, "");
        System.setProperty(AWAIT_SECONDS, "5");
        System.setProperty(CLASS_PATH, mutant.directory() + File.pathSeparator + classPath);
        try {
            return tests.stream()
                    .flatMap(test -> failures(mutant, test))
                    .findFirst()
                    .orElse(null);
        } finally {
            System.setProperty(CLASS_PATH, classPath);
            System.clearProperty(AWAIT_SECONDS);
        }
    }

    private static Stream<BugRunner.Detection> failures(Mutant mutant, String test) {
        LauncherDiscoveryRequest request = LauncherDiscoveryRequestBuilder.request()
                .selectors(selector(mutant, test))
                .build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherConfig isolated = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enableLauncherSessionListenerAutoRegistration(false)
                .build();
        LauncherFactory.create(isolated).execute(request, listener);
        TestExecutionSummary summary = listener.getSummary();
        if (summary.getTestsStartedCount() == 0) {
            throw new AssertionError("no test of " + test + " ran: " + summary.getFailures());
        }
        return summary.getFailures().stream()
                .map(failure -> new BugRunner.Detection(test, 0, String.valueOf(failure.getException())));
    }

    private static DiscoverySelector selector(Mutant mutant, String test) {
        int end = test.lastIndexOf('.');
        Class<?> tests = mutant.load("io.balsa." + test.substring(0, end));
        return Stream.of(tests.getDeclaredMethods())
                .filter(method -> method.getName().equals(test.substring(end + 1)))
                .findFirst()
                .map(method -> DiscoverySelectors.selectMethod(tests, method))
                .orElseThrow(() -> new AssertionError("there is no test " + test));
    }
}
