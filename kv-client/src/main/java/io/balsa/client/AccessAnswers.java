package io.balsa.client;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads what the servers say of roles, users and tokens. */
final class AccessAnswers {
    private AccessAnswers() {}

    static AccessStatus status(HttpTransport.Reply reply) throws IOException {
        Members status = one(reply, Members::read);
        return new AccessStatus(need("enabled", status.enabled), status.user, status.roles);
    }

    /** Empty when it was enabled before. */
    static Optional<NewToken> enabled(HttpTransport.Reply reply) throws IOException {
        Members answer = one(reply, Members::read);
        return answer.token == null
                ? Optional.empty()
                : Optional.of(new NewToken(need("user", answer.user), answer.id, answer.token));
    }

    static NewToken token(HttpTransport.Reply reply, String user) throws IOException {
        Members answer = one(reply, Members::read);
        return new NewToken(user, need("id", answer.id), need("token", answer.token));
    }

    static TokenInfo tokenInfo(JsonParser json) throws IOException {
        Members token = Members.read(json);
        return new TokenInfo(need("id", token.id), token.label, token.created, token.expires);
    }

    private static Instant instant(JsonParser json) throws IOException {
        try {
            return Instant.parse(text(json));
        } catch (DateTimeParseException malformed) {
            throw new IOException("expected a date and time", malformed);
        }
    }

    static User user(JsonParser json) throws IOException {
        Members user = Members.read(json);
        return new User(need("name", user.name), user.roles, user.tokens);
    }

    static Role role(JsonParser json) throws IOException {
        Members role = Members.read(json);
        return new Role(need("name", role.name), role.grants, role.cluster);
    }

    private static Role.Grant grant(JsonParser json) throws IOException {
        Members grant = Members.read(json);
        if (grant.rights.isEmpty()) {
            throw new IOException("a grant without rights");
        }
        return new Role.Grant(need("prefix", grant.prefix), grant.rights);
    }

    static <T> T one(HttpTransport.Reply reply, Answers.ItemReader<T> reader) throws IOException {
        try (JsonParser json = Answers.parser(reply.body())) {
            json.nextToken();
            return reader.read(json);
        }
    }

    static <T> List<T> items(HttpTransport.Reply reply, Answers.ItemReader<T> reader) throws IOException {
        AtomicReference<@Nullable List<T>> items = new AtomicReference<>();
        Answers.object(reply, (name, json) -> {
            if (name.equals("items")) {
                items.set(Answers.array(json, reader));
            } else {
                json.skipChildren();
            }
        });
        return List.copyOf(need("items", items.get()));
    }

    private static <T> T need(String name, @Nullable T value) throws IOException {
        if (value == null) {
            throw new IOException("the answer lacks \"" + name + "\"");
        }
        return value;
    }

    /** Passes over nothing that is a right: a role that is shown with less than it allows would be put back so. */
    private static <E extends Enum<E>> E constant(Class<E> type, String word) throws IOException {
        for (E each : type.getEnumConstants()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(word)) {
                return each;
            }
        }
        throw new IOException("this client is too old for the right '" + OneLine.of(word) + "'");
    }

    private static String text(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.VALUE_STRING) {
            throw new IOException("expected a JSON string, found " + json.currentToken());
        }
        return json.getText();
    }

    /** The members of all these objects. */
    private static final class Members implements Answers.MemberReader {
        private final Set<Right> rights = EnumSet.noneOf(Right.class);
        private @Nullable Boolean enabled;
        private @Nullable String name;
        private @Nullable String user;
        private @Nullable String id;
        private @Nullable String token;
        private @Nullable String prefix;
        private String label = "";
        private @Nullable Instant created;
        private @Nullable Instant expires;
        private List<String> roles = List.of();
        private List<String> tokens = List.of();
        private List<Role.Grant> grants = List.of();
        private ClusterRight cluster = ClusterRight.NONE;

        static Members read(JsonParser json) throws IOException {
            Members members = new Members();
            Answers.object(json, members);
            return members;
        }

        @Override
        public void read(String member, JsonParser json) throws IOException {
            if (json.currentToken() == JsonToken.VALUE_NULL) {
                return;
            }
            switch (member) {
                case "enabled" -> enabled = json.getBooleanValue();
                case "name" -> name = text(json);
                case "user" -> user = text(json);
                case "id" -> id = text(json);
                case "token" -> token = text(json);
                case "label" -> label = text(json);
                case "created" -> created = instant(json);
                case "expires" -> expires = instant(json);
                case "prefix" -> prefix = text(json);
                case "roles" -> roles = Answers.array(json, AccessAnswers::text);
                case "tokens" -> tokens = Answers.array(json, AccessAnswers::text);
                case "grants" -> grants = Answers.array(json, AccessAnswers::grant);
                case "cluster" -> cluster = constant(ClusterRight.class, text(json));
                case "rights" -> rights.addAll(Answers.array(json, right -> constant(Right.class, text(right))));
                default -> json.skipChildren();
            }
        }
    }
}
