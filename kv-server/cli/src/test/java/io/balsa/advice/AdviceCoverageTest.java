package io.balsa.advice;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Fails if the code that creates findings names a command that no test {@link Follows}. */
final class AdviceCoverageTest {
    private static final Pattern CREATES_FINDINGS =
            Pattern.compile("new Finding\\(|diagnosis\\.finding\\(|report\\.(error|warning|ignored)\\(");

    private static final Pattern COMMAND = Pattern.compile(
            "(?<![\\w/.-])(balsa (member|access|history|leader|token|user|role|lease) [a-z]+|balsa [a-z]+"
                    + "|chmod|chown|ulimit|sysctl|systemctl|kubectl|etcdctl|curl)\\b");

    /** Mentions that describe the cause of a finding, and are not advice. */
    private static final List<String> CAUSES = List.of("ServerChecks: balsa access off");

    /** Advice that needs processes of two users. The case {@code restore_as_root} of the maintenance step follows it. */
    private static final List<String> FOLLOWED_IN_CI = List.of("ServiceUserCheck: chown", "StartupCheck: chown");

    @Test
    void everyCommandInAFindingIsFollowedByATest() throws IOException {
        Stream<String> followed = Stream.of(
                        MembershipAdviceTest.class,
                        MissingDataAdviceTest.class,
                        QuarantineAdviceTest.class,
                        ServerAdviceTest.class,
                        DiskAdviceTest.class)
                .flatMap(test -> Stream.of(test.getDeclaredMethods()))
                .filter(method -> method.isAnnotationPresent(Follows.class) && method.isAnnotationPresent(Test.class))
                .flatMap(method -> Stream.of(method.getAnnotation(Follows.class).value()));
        assertThat(mentions())
                .as("commands in findings; each needs a test that runs it and is annotated with @Follows")
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(followed, Stream.concat(CAUSES.stream(), FOLLOWED_IN_CI.stream()))
                                .toList());
    }

    private static List<String> mentions() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<String> mentions = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources()));
            for (CompilationUnitTree unit : task.parse()) {
                String name = unit.getSourceFile().getName().replaceAll(".*/|\\.java$", "");
                StringBuilder text = new StringBuilder();
                new Literals().scan(unit, text);
                COMMAND.matcher(text).results().forEach(command -> mentions.add(name + ": " + command.group()));
            }
        }
        return mentions;
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String root : List.of("src/main/java", "cli/src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(root))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (CREATES_FINDINGS.matcher(Files.readString(file)).find()) {
                        sources.add(file);
                    }
                }
            }
        }
        return sources;
    }

    /** Collects string literals, one per line. The parser has already joined those that were split over lines. */
    private static final class Literals extends TreeScanner<@Nullable Void, StringBuilder> {
        @Override
        public @Nullable Void visitLiteral(LiteralTree literal, StringBuilder text) {
            text.append(literal.getValue()).append('\n');
            return null;
        }

        @Override
        public @Nullable Void visitAnnotation(AnnotationTree helpText, StringBuilder text) {
            return null;
        }
    }
}
