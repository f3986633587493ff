package io.balsa.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What must hold of a parser for any input. Its class has a constructor without parameters, and keeps nothing between two inputs. */
public interface FuzzTest {
    /** Good inputs, one of each form that the parser knows, from which others are drawn. */
    List<byte[]> examples() throws Exception;

    /**
     * Gives the parser one input. Whatever this throws is a bug that was found, so it catches what the parser is said to throw. What
     * the calling thread allocates and computes is held to {@link Trial the input's size} besides.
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

    /** The same inputs each time, so that a build fails by its own change. Others: {@code kv-server/fuzz}, or another seed. */
    @Test
    @Randomized
    default void mutatedExamplesCauseNoFailure() throws Exception {
        long seed = RandomInputs.seed();
        System.out.println(getClass().getSimpleName() + ": -Dbalsa.seed=" + seed);
        Trial trial = new Trial(this);
        List<byte[]> examples = examples();
        for (byte[] example : examples) {
            search(trial, example);
        }
        Mutations mutations = new Mutations(examples, seed);
        for (int left = RandomInputs.count(mutations(), 5 * mutations()); left > 0; left--) {
            search(trial, mutations.next());
        }
    }

    private void search(Trial trial, byte[] input) throws IOException {
        try {
            trial.run(input);
        } catch (Exception | AssertionError found) {
            Path kept = Findings.keep(getClass(), input);
            String shown = HexFormat.of().formatHex(input, 0, Math.min(input.length, 200));
            throw new AssertionError(
                    "found an input of " + input.length + " bytes, 0x" + shown + "; it is kept as " + kept, found);
        }
    }
}
