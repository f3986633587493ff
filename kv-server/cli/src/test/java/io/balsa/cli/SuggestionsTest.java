package io.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Main;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The responses to typos, and to habits from etcdctl and consul. */
final class SuggestionsTest {
    private static final CommandLine BALSA = Main.commandLine();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get --prefix p                        | balsa list PREFIX
            get p --prefix                        | balsa list PREFIX
            get -recurse p                        | balsa list PREFIX
            watch --prefix p                      | balsa watch PREFIX
            watch p --rev=5                       | balsa watch PREFIX --from N
            del p --prefix                        | balsa del --prefix PREFIX
            get k -w json                         | -o json
            -w json get k                         | -o json
            status --write-out=json               | -o json
            get k --rev 5                         | --revision N
            get k --endpoint http://h:1           | --endpoints
            member add n4 --peer-urls=http://h:1  | balsa member add nN=HOST:PORT
            put k v -http-addr=h:1                | --endpoints URL
            -http-addr=h:1 kv get k               | --endpoints URL
            operator raft list-peers              | balsa member list
            ls                                    | balsa list PREFIX
            --endpoints http://h:1 ls             | balsa list PREFIX
            kv get k                              | balsa get KEY
            --endpoints=http://h:1 kv put k v     | balsa put KEY VALUE
            kv delete k                           | balsa del KEY
            delete k                              | balsa del KEY
            version                               | balsa --version
            snapshot save file                    | balsa backup FILE
            snapshot restore file                 | balsa restore
            endpoint health                       | balsa status
            endpoint status                       | balsa status
            lease timetolive 5                    | balsa lease get ID
            lease keep-alive 5                    | balsa lease keepalive
            lsit                                  | balsa list
            """)
    void mistakeGetsASuggestion(String typed, String suggestion) {
        assertThat(errorOf(typed)).contains("; try '" + suggestion + "' (see ").hasLineCount(1);
    }

    @Test
    void unrelatedWordGetsNoSuggestion() {
        assertThat(errorOf("nonsense")).isEqualTo("balsa: unknown command 'nonsense' (see balsa --help)\n");
        assertThat(errorOf("put k -5x")).contains("put -- before").doesNotContain("try");
    }

    @Test
    void optionIsSuggestedOnlyIfTheCommandHasIt() {
        assertThat(errorOf("put k v --prev-kv")).doesNotContain("--previous");
    }

    private static String errorOf(String typed) {
        StringWriter err = new StringWriter();
        assertThat(BALSA.setErr(new PrintWriter(err, true)).execute(typed.split(" ")))
                .isEqualTo(2);
        return err.toString();
    }
}
