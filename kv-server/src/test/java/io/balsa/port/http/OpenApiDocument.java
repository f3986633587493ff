package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Validates responses against the OpenAPI document, and tracks which documented responses the tests have covered. */
public final class OpenApiDocument {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> METHODS = Set.of("get", "put", "post", "delete");
    /** Standard HTTP headers, which need no documentation. */
    private static final Set<String> STANDARD_HEADERS =
            Set.of("content-type", "content-length", "transfer-encoding", "connection", "date");

    // Shared, because parsing and compiling cost more than most tests.
    private static final JsonNode ROOT = read();
    private static final Map<JsonNode, Schema> COMPILED = new ConcurrentHashMap<>();
    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
    private final Set<String> seen = new ConcurrentSkipListSet<>();

    private static JsonNode read() {
        try (InputStream stream = OpenApiDocument.class.getResourceAsStream("/openapi.yaml")) {
            return new YAMLMapper().readTree(stream);
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    /** Fails unless the response's status, headers, content type and body match the document. */
    void check(String method, String template, int status, Map<String, List<String>> headers, byte[] body) {
        String effective = method.equals("HEAD") ? "get" : method.toLowerCase(Locale.ROOT);
        JsonNode operation = ROOT.path("paths").path(template).path(effective);
        JsonNode documented = operation.path("responses").path(Integer.toString(status));
        if (documented.isMissingNode()) {
            documented = operation.path("responses").path("default");
        } else {
            seen.add(effective + " " + template + " " + status);
        }
        JsonNode response = operation.isMissingNode() ? ROOT.at("/components/responses/Problem") : resolve(documented);
        assertThat(response.isMissingNode())
                .as("%s %s %d is documented", method, template, status)
                .isFalse();
        checkHeaders(response, headers);
        checkBody(method, response, headers, body);
    }

    /** Fails unless a streamed event matches the path's schema for this media type. */
    void checkEvent(String template, String media, JsonNode event) {
        JsonNode response = resolve(
                ROOT.path("paths").path(template).path("get").path("responses").path("200"));
        JsonNode schema = response.path("content").path(media).path("schema");
        assertThat(schema.isMissingNode()).as("%s is documented", media).isFalse();
        validate(schema, event, "the event");
    }

    private void checkHeaders(JsonNode response, Map<String, List<String>> headers) {
        Set<String> documented = new TreeSet<>(STANDARD_HEADERS);
        response.path("headers").properties().forEach(entry -> {
            String name = entry.getKey().toLowerCase(Locale.ROOT);
            documented.add(name);
            JsonNode header = resolve(entry.getValue());
            List<String> values = headers.getOrDefault(name, List.of());
            if (header.path("required").asBoolean()) {
                assertThat(values).as("the header %s", name).hasSize(1);
            }
            for (String value : values) {
                validate(header.path("schema"), JSON.getNodeFactory().stringNode(value), "the header " + name);
            }
        });
        assertThat(documented).as("the documented headers").containsAll(headers.keySet());
    }

    private void checkBody(String method, JsonNode response, Map<String, List<String>> headers, byte[] body) {
        JsonNode content = response.path("content");
        if (content.isMissingNode()) {
            assertThat(body).as("the body of a response documented as empty").isEmpty();
            return;
        }
        String type = headers.getOrDefault("content-type", List.of("")).get(0);
        int semicolon = type.indexOf(';');
        String media = semicolon < 0 ? type : type.substring(0, semicolon);
        assertThat(content.has(media))
                .as("content type %s is documented", media)
                .isTrue();
        JsonNode schema = content.path(media).path("schema");
        boolean isBinary = resolve(schema).path("format").asString().equals("binary");
        if (!schema.isMissingNode() && !isBinary && !method.equals("HEAD")) {
            try {
                validate(schema, JSON.readTree(body), "the body");
            } catch (JacksonException notJson) {
                throw new AssertionError(notJson);
            }
        }
    }

    private void validate(JsonNode schema, JsonNode instance, String what) {
        assertThat(COMPILED.computeIfAbsent(schema, OpenApiDocument::compile).validate(instance))
                .as("%s %s", what, instance)
                .isEmpty();
    }

    private static Schema compile(JsonNode schema) {
        ObjectNode whole = (ObjectNode) schema.deepCopy();
        whole.set("components", ROOT.path("components"));
        return SCHEMAS.getSchema(whole);
    }

    private JsonNode resolve(JsonNode node) {
        JsonNode reference = node.path("$ref");
        return reference.isMissingNode() ? node : ROOT.at(reference.asString().substring(1));
    }

    /** Returns the documented responses that no test has produced. */
    Set<String> unseen() {
        Set<String> unseen = new TreeSet<>();
        ROOT.path("paths")
                .properties()
                .forEach(path -> path.getValue().properties().forEach(operation -> {
                    if (METHODS.contains(operation.getKey())) {
                        operation.getValue().path("responses").propertyNames().forEach(status -> {
                            if (!status.equals("default")) {
                                unseen.add(operation.getKey() + " " + path.getKey() + " " + status);
                            }
                        });
                    }
                }));
        unseen.removeAll(seen);
        return unseen;
    }

    /** Returns the documented HTTP methods of a path, in upper case. */
    public Set<String> methods(String template) {
        Set<String> methods = new TreeSet<>();
        ROOT.path("paths").path(template).propertyNames().forEach(name -> {
            if (METHODS.contains(name)) {
                methods.add(name.toUpperCase(Locale.ROOT));
            }
        });
        return methods;
    }

    /** Returns the names of the parameters and request headers that an operation declares. */
    List<String> parameters(String method, String template) {
        JsonNode operation = ROOT.path("paths").path(template).path(method.toLowerCase(Locale.ROOT));
        return operation
                .path("parameters")
                .valueStream()
                .map(parameter -> resolve(parameter).path("name").asString())
                .toList();
    }

    public Set<String> templates() {
        Set<String> templates = new TreeSet<>();
        ROOT.path("paths").propertyNames().forEach(templates::add);
        return templates;
    }
}
