package io.balsa.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The properties that a parser must satisfy for any input. Implementations need a no-argument constructor, and must
 * keep no state between inputs.
 */
public interface FuzzTest {
    /** Returns the seed corpus: one valid input for each form that the parser accepts. */
    List<byte[]> examples() throws Exception;

    /**
     * Parses one input. Any exception counts as a failure, so this method must catch the parser's documented
     * exceptions. {@link Trial} also limits the calling thread's allocations and CPU time.
     */
    void check(byte[] input) throws Exception;

    /** Returns the number of mutated inputs in the default tier. A test with expensive inputs lowers it. */
    default int mutations() {
        return 500;
    }

    @Test
    default void savedFailingInputsNoLongerFail() throws Exception {
        Trial trial = new Trial(this);
        for (Path found : Findings.of(getClass())) {
            try {
                trial.run(Files.readAllBytes(found));
            } catch (Exception | AssertionError again) {
                throw new AssertionError(found + " fails again", again);
            }
        }
    }

    /**
     * Uses a fixed seed, so that unrelated changes cannot fail the build. {@code kv-server/fuzz} explores further
     * inputs.
     */
    @Test
    @Randomized
    default void mutatedExamplesCauseNoFailure() throws Exception {
        long seed = RandomInputs.seed();
        System.out.println(getClass().getSimpleName() + ": -Dbalsa.seed=" + seed);
        Trial trial = new Trial(this);
        List<byte[]> examples = examples();
        for (byte[] example : examples) {
            runAndSaveFailure(trial, example);
        }
        Mutations mutations = new Mutations(examples, seed);
        for (int left = RandomInputs.count(mutations(), 5 * mutations()); left > 0; left--) {
            runAndSaveFailure(trial, mutations.next());
        }
    }

    private void runAndSaveFailure(Trial trial, byte[] input) throws IOException {
        try {
            trial.run(input);
        } catch (Exception | AssertionError found) {
            Path kept = Findings.save(getClass(), input);
            String shown = HexFormat.of().formatHex(input, 0, Math.min(input.length, 200));
            throw new AssertionError(
                    "found an input of " + input.length + " bytes, 0x" + shown + "; it is kept as " + kept, found);
        }
    }
}
