package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.cache.PreviousEntries;
import io.balsa.client.internal.protocol.WatchEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void expiryReachesCachesAndTypedListenersAndStillEqualsADelete(boolean expired) throws IOException {
        String event = "{\"type\":\"delete\",\"revision\":9,\"key\":\"a\"" + (expired ? ",\"expired\":true" : "")
                + ",\"previous\":{\"key\":\"a\",\"value\":\"v\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":4,\"modRevision\":4}}";
        Change change = Objects.requireNonNull(
                WatchEvent.read(event.getBytes(StandardCharsets.UTF_8)).change());
        List<TypedChange<String>> typed = new ArrayList<>();
        new DecodingListener<>(Codec.text(), (revision, changes) -> typed.addAll(changes))
                .changed(Changes.of(9, List.of(change)));

        assertThat(typed).extracting(TypedChange::expired).containsExactly(expired);
        assertThat(PreviousEntries.set(change, null))
                .isEqualTo(Change.delete(Key.of("a"), 9))
                .returns(expired, Change::expired);
    }
}
