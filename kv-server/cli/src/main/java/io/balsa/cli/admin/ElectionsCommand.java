package io.balsa.cli.admin;

import io.balsa.base.logging.ShellWords;
import io.balsa.cli.support.ClusterCommand;
import io.balsa.cli.support.ExitCodes;
import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.BalsaClient;
import io.balsa.client.ElectionInfo;
import io.balsa.client.Elections;
import io.balsa.client.NotAppliedException;
import java.io.IOException;
import java.io.PrintWriter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code balsa elections}. */
@Command(
        name = "elections",
        mixinStandardHelpOptions = true,
        description = {
            "Explain recent Raft elections, or show the votes in one term.",
            "For the elections of applications, use 'balsa locks NAME --history'."
        },
        footerHeading = "%nExample:%n",
        footer = {"  balsa elections --limit 5", "  balsa elections 8", "  balsa elections 8 --output json"})
public final class ElectionsCommand extends ClusterCommand {

    @Parameters(
            arity = "0..1",
            paramLabel = "TERM",
            converter = TermConverter.class,
            description = "Raft term to show. Default: the most recent elections")
    private @Nullable Long term;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Maximum number of elections to show, up to 1000. Default: ${DEFAULT-VALUE}")
    private int limit = 20;

    @Override
    public Integer call() throws IOException {
        if (limit < 1 || limit > 1_000) {
            throw new IllegalArgumentException("--limit must be between 1 and 1000");
        }
        Elections response;
        try (BalsaClient client = options.open()) {
            response = term == null ? client.elections(limit) : client.election(term);
        } catch (NotAppliedException rejected) {
            if (term != null && rejected.code().equals("not_found")) {
                report("no election is recorded for term " + term);
                return ExitCodes.NOT_FOUND;
            }
            throw rejected;
        }
        if (options.json()) {
            for (ElectionInfo election : response.elections()) {
                json(out(), election);
            }
        } else {
            table(out(), response);
        }
        if (response.elections().size() == limit && !line().getParseResult().hasMatchedOption("--limit")) {
            report("showing the latest " + limit + " elections; use --limit for earlier ones");
        }
        for (Elections.Unreachable missing : response.unreachable()) {
            report(missing.node() + " could not be queried: " + missing.reason());
        }
        return ExitCodes.OK;
    }

    private static void table(PrintWriter out, Elections response) {
        Table table = new Table("TERM", "AT", "TRIGGER", "LEADER", "LEADERLESS", "EXPLANATION");
        Table votes = new Table("NODE", "CANDIDATE", "VOTER", "VOTE", "GRANTED", "REASON");
        boolean hasVotes = false;
        for (ElectionInfo election : response.elections()) {
            table.row(
                    Long.toString(election.term()),
                    election.at(),
                    election.trigger(),
                    election.leader() == null ? "-" : election.leader(),
                    election.leaderlessMillis() < 0 ? "-" : election.leaderlessMillis() + " ms",
                    election.explanation());
            for (ElectionInfo.Vote vote : election.votes()) {
                hasVotes = true;
                votes.row(
                        vote.node(),
                        vote.candidate(),
                        vote.voter(),
                        vote.preVote() ? "pre-vote" : "vote",
                        vote.granted() ? "yes" : "no",
                        vote.reason());
            }
        }
        table.print(out);
        if (hasVotes) {
            out.println();
            votes.print(out);
        }
    }

    private static void json(PrintWriter out, ElectionInfo election) throws IOException {
        Json.line(out, json -> {
            json.writeNumberProperty("term", election.term());
            json.writeStringProperty("at", election.at());
            json.writeStringProperty("trigger", election.trigger());
            json.writeStringProperty("leader", election.leader());
            json.writeStringProperty("previousLeader", election.previousLeader());
            if (election.leaderlessMillis() < 0) {
                json.writeNullProperty("leaderlessMillis");
            } else {
                json.writeNumberProperty("leaderlessMillis", election.leaderlessMillis());
            }
            json.writeStringProperty("explanation", election.explanation());
            json.writeArrayPropertyStart("votes");
            for (ElectionInfo.Vote vote : election.votes()) {
                json.writeStartObject();
                json.writeStringProperty("node", vote.node());
                json.writeStringProperty("candidate", vote.candidate());
                json.writeStringProperty("voter", vote.voter());
                json.writeBooleanProperty("preVote", vote.preVote());
                json.writeBooleanProperty("granted", vote.granted());
                json.writeStringProperty("reason", vote.reason());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }

    /** Parses a term, and points to the right command if it looks like the name of an application's election. */
    static final class TermConverter implements CommandLine.ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException name) {
                throw new CommandLine.TypeConversionException(
                        "expected the number of a Raft term. For an application's election, run: "
                                + ShellWords.command("balsa", "locks", ExitCodes.oneLine(text), "--history"));
            }
        }
    }
}
