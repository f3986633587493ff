package io.balsa.port.http.cluster;

import static io.balsa.port.http.support.CommonParameters.LIMIT;

import io.balsa.node.NodeStatus;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionSummary;
import io.balsa.report.elections.JournalQuery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** {@code /v1/cluster/elections}: the election history, merged from all reachable servers. */
public final class ElectionService implements Service {
    private static final String ELECTIONS = "/v1/cluster/elections";
    /** Restricts the response to this server's own journal. */
    private static final Parameter LOCAL = new Parameter("local");

    private static final int LIST_DEFAULT = 20;
    private static final int LIST_MAX = 1_000;

    /** The maximum number of concurrent requests per event loop. Each request queries all other servers. */
    private static final int IN_FLIGHT_MAX = 8;

    private final Responses responses;
    private final ElectionJournals journals;
    private int inFlight;

    public ElectionService(Responses responses, ElectionJournals journals) {
        this.responses = responses;
        this.journals = journals;
    }

    @Override
    public void register(Routes routes) {
        routes.get(ELECTIONS, this::list).requires(RoutePermission.VIEW).parameters(LIMIT, LOCAL);
        routes.get(ELECTIONS + "/{term}", this::show)
                .requires(RoutePermission.VIEW)
                .parameters(LOCAL);
    }

    /** Lists the most recent elections, newest first. */
    private void list(Exchange exchange) {
        int limit = exchange.parameters().positive(LIMIT, LIST_DEFAULT, LIST_MAX);
        gather(exchange, JournalQuery.latest(limit), (json, summaries) -> {
            json.beginArray("elections");
            summaries.values().stream().limit(limit).forEach(summary -> {
                json.beginObject();
                summary(json, summary);
                json.endObject();
            });
            json.endArray();
        });
    }

    /** Sends the election of one term, with each server's record of it. */
    private void show(Exchange exchange) {
        long term = termOf(exchange.rawVariable());
        gather(exchange, JournalQuery.of(term), (json, summaries) -> {
            ElectionSummary summary = summaries.get(term);
            if (summary == null) {
                throw new Refused(Problem.of(
                        Problem.NOT_FOUND,
                        "no reachable server has a record of an election in term " + term
                                + "; each server keeps the last 1,000 elections"));
            }
            summary(json, summary);
            json.beginArray("nodes");
            summary.records().forEach(part -> part(json, part));
            json.endArray();
        });
    }

    private static long termOf(String term) {
        if (!term.matches("[0-9]{1,18}")) {
            throw new Refused(Problem.badRequest("the term must be a number, not '" + term + "'"));
        }
        return Long.parseLong(term);
    }

    private interface Content {
        void write(JsonBuffer json, NavigableMap<Long, ElectionSummary> summaries);
    }

    private void gather(Exchange exchange, JournalQuery query, Content content) {
        List<Election> own = query.select(journals.localElections());
        NodeStatus status = responses.node.status();
        boolean local = exchange.parameters().flag(LOCAL);
        if (inFlight >= IN_FLIGHT_MAX) {
            throw new Refused(
                    Problem.busy("too many election history requests are in flight", IN_FLIGHT_MAX, inFlight));
        }
        inFlight++;
        exchange.delegate();
        PeerRound.<ElectionJournals.Result>query(
                local ? List.of() : PeerRound.otherMembers(status),
                (peer, reply) -> journals.queryPeer(peer, query, reply),
                exchange.then(results -> {
                    inFlight--;
                    responses.raftHeaders(exchange, status.leader(), status.term());
                    respond(exchange, own, results, content);
                }));
    }

    private static void respond(
            Exchange exchange, List<Election> own, Map<NodeId, ElectionJournals.Result> results, Content content) {
        List<Election> known = new ArrayList<>(own);
        Map<NodeId, String> unreachable = new TreeMap<>();
        results.forEach((peer, result) -> {
            if (result instanceof ElectionJournals.Result.Known journal) {
                known.addAll(journal.elections());
            } else if (result instanceof ElectionJournals.Result.Unreachable failure) {
                unreachable.put(peer, failure.reason());
            }
        });
        exchange.response().sendObject(200, json -> {
            content.write(json, ElectionSummary.byTerm(known));
            PeerRound.writeUnreachable(json, unreachable);
        });
    }

    private static void summary(JsonBuffer json, ElectionSummary summary) {
        json.field("term", summary.term());
        json.field("at", Instant.ofEpochMilli(summary.atMillis()).toString());
        json.field("trigger", summary.trigger().word());
        json.nullable("leader", summary.leader());
        json.nullable("previousLeader", summary.previousLeader());
        millis(json, "durationMillis", summary.durationMillis());
        millis(json, "leaderlessMillis", summary.leaderlessMillis());
        json.field("explanation", summary.sentence());
    }

    private static void part(JsonBuffer json, Election part) {
        json.beginObject();
        json.field("node", part.node().toString());
        json.field("at", Instant.ofEpochMilli(part.atMillis()).toString());
        json.field("trigger", part.trigger().word());
        json.field("outcome", part.outcome());
        json.nullable("leader", part.leader());
        json.nullable("previousLeader", part.previousLeader());
        millis(json, "heartbeatAgeMillis", part.heartbeatAgeMillis());
        millis(json, "pauseMillis", part.pauseMillis());
        millis(json, "commitMillis", part.commitMillis());
        millis(json, "durationMillis", part.durationMillis());
        millis(json, "leaderlessMillis", part.leaderlessMillis());
        json.field("earlierAttempts", part.attempts());
        json.beginArray("votes");
        for (Vote vote : part.votes()) {
            json.beginObject();
            json.field("candidate", vote.candidate().toString());
            json.field("voter", vote.voter().toString());
            json.field("preVote", vote.preVote());
            json.field("granted", vote.verdict() == Vote.Verdict.GRANTED);
            json.field("reason", vote.verdict().toString());
            json.endObject();
        }
        json.endArray();
        json.endObject();
    }

    private static void millis(JsonBuffer json, String name, long millis) {
        if (millis < 0) {
            json.nullField(name);
        } else {
            json.field(name, millis);
        }
    }
}
