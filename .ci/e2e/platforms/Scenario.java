import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Uses the packaged jars as a developer would, on any platform. The argument is a directory for its files. */
final class Scenario {
    static final boolean IS_WINDOWS = System.getProperty("os.name").startsWith("Windows");
    static final String WARNING = "not for production";
    static final Duration WAIT_MAX = Duration.ofMinutes(5);

    private static final long START_NANOS = System.nanoTime();

    public static void main(String[] arguments) throws Exception {
        System.out.println(
                System.getProperty("os.name") + " on " + System.getProperty("os.arch") + ", Java " + Runtime.version());
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        CompletableFuture.delayedExecutor(20, TimeUnit.MINUTES).execute(() -> exit(new AssertionError("timed out")));
        try {
            // Like many home directories, this name has a space and a letter beyond ASCII.
            Path work = Files.createDirectory(Path.of(arguments[0], "José M").toAbsolutePath());
            new LibraryScenario(work).run();
            new CommandScenario(work).run();
        } catch (Exception | Error failure) {
            exit(failure);
        }
        System.exit(0);
    }

    private static void exit(Throwable failure) {
        failure.printStackTrace();
        System.exit(1);
    }

    static void check(String claim, boolean holds, Object seen) {
        if (!holds) {
            throw new AssertionError("expected that " + claim + ", but saw: " + seen);
        }
        System.out.printf("%4d s  %s%n", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - START_NANOS), claim);
    }

    static void checkEqual(String claim, Object expected, Object seen) {
        check(claim, expected.equals(seen), seen);
    }

    /** Returns whether the condition became true in time. */
    static boolean await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > WAIT_MAX.toNanos()) {
                return false;
            }
            Thread.sleep(200);
        }
        return true;
    }
}
