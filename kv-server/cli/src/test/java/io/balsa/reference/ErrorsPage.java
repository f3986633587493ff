package io.balsa.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.http.server.Problem;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Generates the error reference from the {@link Problem.Code} constants and the explanations in {@code errors.txt}. */
final class ErrorsPage {
    private static final Path SOURCES = Path.of("src/main/java");
    private static final Path EXPLANATIONS = Path.of("src/test/resources/reference/errors.txt");
    private static final Pattern CONSTANT = Pattern.compile("static final (Problem\\.)?Code ");
    private static final String INTRODUCTION = """
            # Error codes

            The [HTTP API](../using/http.md) reports errors as RFC 9457 problem details (`application/problem+json`).
            Programs should check the `code` field, because the text in `title` and `detail` may change between releases.

            The `outcome` field is `not_applied` if the write has not taken effect and never will. It is `unknown` if the write
            may have taken effect or may do so later. The `retryable` field is true if the same request can safely be retried and
            may then succeed. To retry writes to keys, leases and locks safely, send both
            [`Idempotency-Key` and `Idempotency-Since`](../using/http.md#retries).

            """;

    private ErrorsPage() {}

    static String render() throws IOException, ReflectiveOperationException {
        Map<String, List<Problem.Code>> codes = constants().stream()
                .collect(Collectors.groupingBy(Problem.Code::text, TreeMap::new, Collectors.toList()));
        Map<String, String[]> explanations = Files.readAllLines(EXPLANATIONS).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" \\| ", -1))
                .collect(Collectors.toMap(cells -> cells[0], cells -> cells));
        assertThat(explanations.keySet())
                .as("error codes in %s", EXPLANATIONS)
                .containsExactlyInAnyOrderElementsOf(codes.keySet());
        assertThat(openApiCodes())
                .as("error codes in openapi.yaml")
                .containsExactlyInAnyOrderElementsOf(codes.keySet());

        StringBuilder page =
                new StringBuilder(INTRODUCTION + Markdown.header("Code", "Status", "Outcome", "Meaning", "What to do"));
        codes.forEach((name, variants) -> page.append(Markdown.row(
                Markdown.code(name),
                alternatives(variants.stream().map(code -> Integer.toString(code.status()))),
                alternatives(variants.stream()
                        .map(code -> Markdown.code(code.outcome().name().toLowerCase(Locale.ROOT)))),
                explanations.get(name)[1],
                explanations.get(name)[2])));
        return page.toString();
    }

    private static String alternatives(Stream<String> values) {
        return values.distinct().sorted().collect(Collectors.joining(" or "));
    }

    private static List<String> openApiCodes() throws IOException {
        JsonNode document = new YAMLMapper().readTree(new File("src/main/resources/openapi.yaml"));
        List<String> codes = new ArrayList<>();
        document.at("/components/schemas/Problem/properties/code/enum").forEach(code -> codes.add(code.asString()));
        return codes;
    }

    /** Any service may declare codes. Searching the sources first avoids loading every class. */
    private static List<Problem.Code> constants() throws IOException, ReflectiveOperationException {
        List<Problem.Code> codes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                if (CONSTANT.matcher(Files.readString(file)).find()) {
                    String name = SOURCES.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace(File.separatorChar, '.');
                    codes.addAll(constantsOf(Class.forName(name)));
                }
            }
        }
        return codes;
    }

    private static List<Problem.Code> constantsOf(Class<?> type) throws IllegalAccessException {
        List<Problem.Code> codes = new ArrayList<>();
        for (Field field : type.getDeclaredFields()) {
            if (field.getType() == Problem.Code.class && Modifier.isStatic(field.getModifiers())) {
                field.setAccessible(true);
                codes.add((Problem.Code) field.get(null));
            }
        }
        return codes;
    }
}
