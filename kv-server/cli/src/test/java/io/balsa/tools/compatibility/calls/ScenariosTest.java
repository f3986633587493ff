package io.balsa.tools.compatibility.calls;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.balsa.testkit.ConnectedMethods;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The comparison of calls is complete. */
final class ScenariosTest {
    /** The methods that send no request. Any new method needs a scenario until it is listed here. */
    private static final Pattern LOCAL = Pattern.compile(".*\\.(toString|ttl)"
            + "|DistributedLock\\.(name|value)|RevisionView\\.revision"
            + "|LeaderElection\\.(rejection|lastError|checkFailure)"
            + "|Registration\\.lastError"
            + "|CachedPrefix\\.(snapshot|revision|staleFor|wasEmptied|onChange|close)");

    /** Overloads differ only in the types of their keys and values, so one of them suffices. */
    @Test
    void everyPublicCallHasAScenario() throws Exception {
        Set<String> called = new ClassFileImporter()
                .importClasses(KeyScenarios.class, LockScenarios.class, ClusterScenarios.class, Fixture.class).stream()
                        .map(JavaClass::getMethodCallsFromSelf)
                        .flatMap(Set::stream)
                        .map(call -> call.getTargetOwner().getSimpleName() + "." + call.getName())
                        .collect(Collectors.toSet());

        assertThat(ConnectedMethods.all())
                .extracting(method -> method.getDeclaringClass().getSimpleName() + "." + method.getName())
                .hasSizeGreaterThan(200)
                .filteredOn(
                        name -> !called.contains(name) && !LOCAL.matcher(name).matches())
                .isEmpty();
    }

    @Test
    void rowsContainEveryPairOfValues() {
        List<Row> rows = Row.generate(Scenarios.all());
        List<Function<Row, Object>> dimensions =
                List.of(row -> row.scenario().name(), Row::fault, Row::option, Row::style, Row::host);
        List<Integer> sizes = List.of(
                Scenarios.all().size(),
                Row.Fault.values().length,
                Row.Option.values().length,
                Row.Style.values().length,
                Row.Host.values().length);
        for (int i = 0; i < dimensions.size(); i++) {
            for (int j = 0; j < i; j++) {
                Function<Row, Object> one = dimensions.get(i);
                Function<Row, Object> other = dimensions.get(j);
                assertThat(rows.stream()
                                .map(row -> List.of(one.apply(row), other.apply(row)))
                                .distinct())
                        .as("pairs of the dimensions %d and %d", i, j)
                        .hasSize(sizes.get(i) * sizes.get(j));
            }
        }
    }
}
