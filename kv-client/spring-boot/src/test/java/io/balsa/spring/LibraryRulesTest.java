package io.balsa.spring;

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.balsa.client.BalsaClient;
import io.balsa.embedded.BalsaNode;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Rules for the code that runs on an application's threads. This module depends on all of it. */
final class LibraryRulesTest {
    /** The Javadoc of {@code FutureWaits} gives the reason. */
    @Test
    void onlyFutureWaitsCallsGetOrJoinOnAFuture() {
        JavaClasses libraries = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/shaded/"))
                .importPackagesOf(BalsaClient.class, BalsaNode.class, LeaderOnly.class);

        assertThat(libraries.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(LibraryRulesTest::mayRunOtherTasks)
                        .map(access -> access.getOriginOwner().getName()))
                .containsOnly("io.balsa.client.internal.support.FutureWaits");
    }

    @Test
    void internalPackagesOfTheStarterFormNoCycle() {
        JavaClasses starter = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackagesOf(LeaderOnly.class);

        slices().matching("io.balsa.spring.internal.(*)")
                .should()
                .beFreeOfCycles()
                .check(starter);
    }

    private static boolean mayRunOtherTasks(JavaAccess<?> access) {
        JavaClass owner = access.getTargetOwner();
        return access.getName().matches("get|join")
                && owner.isAssignableTo(Future.class)
                && !owner.isEquivalentTo(FutureTask.class);
    }
}
