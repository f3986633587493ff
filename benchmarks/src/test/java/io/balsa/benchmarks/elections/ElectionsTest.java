package io.balsa.benchmarks.elections;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;
import picocli.CommandLine;

class ElectionsTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        CommandLine command = Elections.commandLine();
        command.setOut(new PrintWriter(out, true));
        command.setErr(new PrintWriter(err, true));
        return command.execute(arguments);
    }

    @Test
    void helpNamesAllAlgorithmsAndScenarios() {
        assertThat(run("--help")).isZero();
        String help = out.toString().replaceAll("\\s+", " ");
        for (Algorithm algorithm : Algorithm.values()) {
            assertThat(help).contains(algorithm.toString());
        }
        for (Scenario scenario : Scenario.values()) {
            assertThat(help).contains(scenario.toString());
        }
    }

    @Test
    void documentationCoversAllAlgorithmsAndScenarios() throws Exception {
        String page = Files.readString(Path.of("../docs/internals/election-algorithms.md"));
        for (Algorithm algorithm : Algorithm.values()) {
            assertThat(page).contains("| " + algorithm + " ");
        }
        for (Scenario scenario : Scenario.values()) {
            assertThat(page).contains("| `" + scenario + "` | " + scenario.description() + " |");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--algorithm paxos | unknown value 'paxos'; expected one of [bully, ",
                "--scenario flood | unknown value 'flood'; expected one of [crash, ",
                "--nodes 2 | --nodes must be between 3 and 31, not 2",
                "--nodes 5,32 | --nodes must be between 3 and 31, not 32",
                "--seeds 0 | --seeds must be between 1 and 1000000, not 0",
                "--seeds many | 'many' is not an int",
                "--seed 7 | requires one --algorithm, one --scenario",
                "--seed 7 --algorithm raft --scenario crash --csv x | --csv cannot be combined with --seed",
                "--svg x | --svg requires --seed",
                "--colour | Unknown option: '--colour'"
            })
    void invalidArgumentsExitWithTwoAndAOneLineError(String arguments, String complaint) {
        assertThat(run(arguments.split(" "))).isEqualTo(2);
        assertThat(err.toString())
                .startsWith("benchmarks/run elections: ")
                .contains(complaint)
                .endsWith("See --help.\n");
        assertThat(out.toString()).isEmpty();
    }

    @Test
    void aTableHasARowForEachAlgorithmAndACellForEachScenario(@TempDir Path directory) throws Exception {
        Path csv = directory.resolve("results.csv");
        assertThat(run("--algorithm", "Raft,bully", "--scenario", "crash,flap", "--seeds", "5", "--csv", "" + csv))
                .isZero();
        assertThat(out.toString())
                .contains("| algorithm | crash ")
                .containsPattern("\\| raft +\\| [0-9,]+ / [0-9,]+ \\|");
        assertThat(Files.readAllLines(csv))
                .hasSize(5)
                .allSatisfy(line -> assertThat(line.split(",")).hasSize(32));
    }

    @Test
    void severalClusterSizesAreCompared() {
        assertThat(run("--algorithm", "ring", "--scenario", "crash", "--nodes", "3,5", "--seeds", "5"))
                .isZero();
        assertThat(out.toString()).contains("| 3 nodes").contains("| 5 nodes");
    }

    @Test
    void singleSeedPrintsATraceAndWritesAnSvg(@TempDir Path directory) throws Exception {
        Path svg = directory.resolve("out.svg");
        String[] world = {"--algorithm", "bully", "--scenario", "partition", "--seed", "7"};
        assertThat(run(world)).isZero();
        assertThat(out.toString())
                .contains("suspects node 5")
                .contains("(lost)")
                .contains("two leaders micros");
        assertThat(run("--algorithm", "bully", "--scenario", "partition", "--seed", "7", "--svg", "" + svg))
                .isZero();
        Document picture =
                DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(svg.toFile());
        assertThat(picture.getDocumentElement().getTagName()).isEqualTo("svg");
        assertThat(picture.getElementsByTagName("text").getLength()).isGreaterThan(20);
    }

    @Test
    void unwritableOutputFileIsNamedInTheError(@TempDir Path directory) {
        Path svg = directory.resolve("missing/out.svg");
        assertThat(run("--algorithm", "ring", "--scenario", "crash", "--seed", "7", "--svg", "" + svg))
                .isEqualTo(1);
        assertThat(err.toString()).contains("cannot write " + svg);
    }
}
