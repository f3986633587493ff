package io.balsa.client.internal.request;

import io.balsa.client.ClientInternals;
import io.balsa.client.Consistency;
import io.balsa.client.Txn;
import io.balsa.client.internal.call.CallOptions;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.AccessResponses;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.protocol.StatusResponses;
import io.balsa.fuzz.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** What servers answer, or whoever answers in their place: each reader takes it, or says that it is not what the contract says. */
final class ResponsesFuzzTest implements FuzzTest {
    private static final CallOptions OPTIONS =
            new CallOptions(Duration.ofSeconds(5), Consistency.LINEARIZABLE, null, null, null, () -> 0, false);
    private static final Txn TXN = Txn.when(Txn.absent("a"))
            .then(Txn.put("a", "x"), Txn.delete("b"), Txn.get("c"), Txn.increment("d", 1))
            .otherwise(Txn.get("a"));

    private static final List<Operation.Decoder<?>> READERS = List.of(
            Responses::get,
            Responses::put,
            Responses::appended,
            Responses::deleted,
            Responses::count,
            Responses::page,
            StatusResponses::server,
            StatusResponses::cluster,
            StatusResponses::newLeader,
            RaftElectionCalls::list,
            RaftElectionCalls::one,
            LeaseCalls.Granted::read,
            LeaseCalls.info(1, OPTIONS).operation().decoder(),
            LockCalls.LockResponse::read,
            LockCalls.holder("a", OPTIONS).operation().decoder(),
            LockCalls.holders("a", null, OPTIONS).operation().decoder(),
            AccessResponses::status,
            AccessResponses::enabled,
            reply -> AccessResponses.token(reply, "app"),
            reply -> AccessResponses.items(reply, AccessResponses::role),
            reply -> AccessResponses.items(reply, AccessResponses::user),
            reply -> ClientInternals.readResult(reply, TXN));

    @Override
    public List<byte[]> examples() {
        String key =
                "{\"key\":\"a\",\"value\":\"x\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":2,\"modRevision\":3}";
        return Stream.of(
                        key,
                        "{\"key\":\"YQ==\",\"keyEncoding\":\"base64\",\"value\":\"eA==\",\"encoding\":\"base64\",\"version\":1,"
                                + "\"createRevision\":2,\"modRevision\":3}",
                        "{\"deleted\":1}",
                        "{\"count\":7,\"capped\":true}",
                        "{\"items\":[" + key + "],\"more\":true,\"cursor\":\"AQ\"}",
                        "{\"id\":\"n1\",\"role\":\"leader\",\"term\":7,\"leader\":\"n1\",\"leaderUrl\":null,\"commitIndex\":1,"
                                + "\"lastApplied\":1,\"revision\":1,\"version\":\"1\"}",
                        "{\"term\":7,\"leader\":\"n1\",\"membershipRevision\":1,\"failureTolerance\":1,\"members\":[{\"id\":\"n1\","
                                + "\"role\":\"voter\",\"raftAddress\":\"h:1\",\"httpUrl\":\"http://h:2\",\"lag\":0}]}",
                        "{\"elections\":[{\"term\":2,\"at\":\"\",\"trigger\":\"timeout\",\"leader\":\"n1\",\"leaderlessMillis\":null,"
                                + "\"nodes\":[{\"node\":\"n1\",\"votes\":[{\"candidate\":\"n1\",\"voter\":\"n2\",\"preVote\":true,"
                                + "\"granted\":false,\"reason\":\"\"}]}]}],\"unreachable\":[{\"node\":\"n3\",\"reason\":\"\"}]}",
                        "{\"lease\":5,\"ttlMillis\":1000,\"remainingMillis\":10,\"keys\":1}",
                        "{\"name\":\"a\",\"fence\":5,\"value\":\"me\",\"ttlMillis\":1000,\"remainingMillis\":10}",
                        "{\"items\":[{\"name\":\"a\",\"fence\":5,\"ttlMillis\":1000,\"remainingMillis\":10}]}",
                        "{\"succeeded\":true,\"revision\":3,\"results\":[{\"version\":1,\"createRevision\":3,\"modRevision\":3},"
                                + "{\"deleted\":0},null,{\"value\":1}]}",
                        "{\"results\":[" + key + "],\"revision\":3,\"succeeded\":false}",
                        "{\"enabled\":true,\"user\":\"operator\",\"roles\":[\"a\"],\"token\":\"balsa_x\",\"id\":\"3f\"}",
                        "{\"items\":[{\"name\":\"a\",\"roles\":[\"b\"],\"tokens\":[],\"cluster\":\"view\",\"grants\":[{\"prefix\":\"\","
                                + "\"rights\":[\"read\",\"lock\"]}]}]}")
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    @Override
    public void check(byte[] input) {
        for (int status : new int[] {200, 201, 404}) {
            HttpTransport.Reply reply = new HttpTransport.Reply(status, "", "", input);
            for (Operation.Decoder<?> reader : READERS) {
                try {
                    var _ = reader.decode(reply);
                } catch (IOException notWhatTheContractSays) {
                    // As promised.
                }
            }
        }
    }
}
