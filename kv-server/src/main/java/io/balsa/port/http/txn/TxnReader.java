package io.balsa.port.http.txn;

import io.balsa.base.json.InvalidJsonException;
import io.balsa.kv.Command;
import io.balsa.port.http.keys.KeyService;
import io.balsa.port.http.server.JsonText;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import java.io.CharConversionException;
import java.nio.ByteBuffer;
import tools.jackson.core.JsonParser;

/** Parses the body of {@code POST /v1/txn}, and turns parse errors into HTTP problems. */
final class TxnReader {
    private TxnReader() {}

    static Command.Txn read(ByteBuffer body) {
        try (JsonParser json = JsonText.parser(body)) {
            return TxnParser.parse(json, KeyService.VALUE_BYTES_MAX);
        } catch (InvalidJsonException invalid) {
            throw new Refused(problem(invalid));
        } catch (CharConversionException notText) {
            throw new Refused(Problem.badRequest("the request body is not valid UTF-8"));
        }
    }

    private static Problem problem(InvalidJsonException invalid) {
        String detail = invalid.getMessage() + " (line " + invalid.line + ")";
        if (invalid.limit < 0) {
            return Problem.badRequest(detail);
        }
        Problem problem = Problem.of(Problem.TOO_LARGE, detail).with("limit", invalid.limit);
        return invalid.actual < 0 ? problem : problem.with("actual", invalid.actual);
    }
}
