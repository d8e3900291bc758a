package command

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/report"
	"lightcone/internal/hunt/tolerance"
	"lightcone/internal/search/adversary/kinds"
	"lightcone/internal/testkit/long"
)

func toleranceOf(t *testing.T, args string) *tolerance.Results {
	code, out, errs := lightcone(t, strings.Fields("tolerates --json "+args)...)
	require.Equal(t, exitPass, code, errs)
	var r tolerance.Results
	require.NoError(t, json.Unmarshal([]byte(out), &r))
	return &r
}

func TestToleratesWritesItsResults(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("scenario.yaml", []byte("{name: mine, protocol: pingpong, nodes: 2}"), 0o644))
	code, out, errs := lightcone(t, "tolerates", "--events", "5000", "-v", "-o", "table")
	require.Equal(t, exitPass, code, errs)
	require.Regexp(t, `crash-stop +ok in \d+ runs +FAILS: all rounds complete`, out)
	require.Contains(t, out, "n1 crashes")
	require.FileExists(t, "table/mine-crash-stop-liveness.html")

	code, out, errs = lightcone(t, "tolerates", "idle", "idle", "--events", "1", "-o", "table")
	require.Equal(t, exitUndecided, code, errs)
	require.Regexp(t, `fault +idle +idle-2`, out)
	require.NoFileExists(t, "table/mine-crash-stop-liveness.html")
}

func TestToleratesKeepsRecoveryInTheFieldLiveness(t *testing.T) {
	long.Only(t, "hunts and minimizes")
	inEmptyDir(t)
	s := toleranceOf(t, "pingpong --events 5000").Subjects[0]
	require.Equal(t, tolerance.OK, s.Rows[kinds.Partitions].Liveness.Verdict)
	require.Equal(t, tolerance.Fails, s.Rows[kinds.Partitions].Lasting.Verdict)
	requireHierarchy(t, s)
}

func TestToleratesPutsPropertiesInTheirTextbookColumns(t *testing.T) {
	long.Only(t, "makes two tables")
	inEmptyDir(t)
	r := toleranceOf(t, "reliable-broadcast bully --events 20000")
	broadcast := r.Subjects[0].Rows[kinds.Lost]
	require.Equal(t, tolerance.OK, broadcast.Safety.Verdict)
	require.Contains(t, []string{"agreement", "validity"}, broadcast.Liveness.Property)
	require.Equal(t, "the highest live node leads once stable", r.Subjects[1].Rows[kinds.Lost].Liveness.Property)
}

func TestToleratesWithoutAScenarioAsksForAProtocol(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "tolerates")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "tolerates has 0 arguments, want a protocol")
}

func TestToleratesReportsAllBadArguments(t *testing.T) {
	inEmptyDir(t)
	code, _, errs := lightcone(t, "tolerates", "rafft", "three-tier", "kv", "--events", "0", "--max-faulty", "9")
	require.Equal(t, exitUsage, code)
	for _, want := range []string{`"rafft", want a scenario or a protocol`, "three-tier runs services", "--events is 0", "--max-faulty is 9"} {
		require.Contains(t, errs, want)
	}
	require.NoDirExists(t, "out")
}

const asynchronous = "late messages, lost messages, duplicated messages, reordered messages, partitions, omissions, pauses, clock drift, clock jumps"

// publishedTolerance lists the rows that follow from each protocol's failure model and guarantees. A source says nothing
// about the other rows.
var publishedTolerance = []struct {
	args      string
	tolerated string // safe and live
	blocks    string // safe, but not live
	unsafe    string
}{
	// Ongaro and Ousterhout 2014: safe under all non-Byzantine conditions, with stable storage; available with a majority.
	{args: "raft", tolerated: asynchronous + ", crash-stop, crash-recovery, slow writes, all that passed", unsafe: "lost disks, lies"},
	// Oki and Liskov 1988: views keep a replaced primary from committing, so wrong suspicions are harmless.
	{args: "primary-backup", tolerated: asynchronous + ", crash-stop, crash-recovery", unsafe: "lies"},
	// Gifford 1979: read and write quorums intersect, as long as replicas keep their data.
	{args: "quorum", tolerated: asynchronous + ", crash-stop, crash-recovery", unsafe: "lost disks"},
	// Attiya, Bar-Noy and Dolev 1995: atomic and wait-free while a majority is correct.
	{args: "abd", tolerated: asynchronous + ", crash-stop", unsafe: "lies"},
	// Skeen 1981: two-phase commit blocks. Three-phase commit does not, but needs a network that never fails and exact timeouts.
	{args: "two-phase-commit", tolerated: asynchronous + ", crash-recovery, all that passed", blocks: "crash-stop", unsafe: "lost disks"},
	{args: "three-phase-commit", tolerated: "crash-stop, crash-recovery", unsafe: "partitions, late messages, lost messages, pauses"},
	// Castro and Liskov 1999: safe with f faulty replicas; live if messages are retransmitted, which package pbft omits.
	{args: "pbft", tolerated: "late messages, duplicated messages, reordered messages, crash-stop, omissions, pauses, lies", blocks: "lost messages, partitions"},
	// Lamport, Shostak and Pease 1982: a traitor may do anything, but every message between loyal generals arrives in its round.
	{args: "generals", tolerated: "crash-stop, crash-recovery, omissions, lies", unsafe: "late messages, lost messages, partitions"},
	// Lynch 1996, section 6.2: up to f processes stop, and every other message arrives in its round.
	{args: "floodset", tolerated: "crash-stop", unsafe: "late messages, lost messages, partitions"},
	// Lamport 2001: asynchronous and non-Byzantine; acceptors must remember their promises.
	{args: "paxos", tolerated: asynchronous + ", crash-stop, crash-recovery", unsafe: "lost disks"},
	{args: "multi-paxos", tolerated: asynchronous + ", crash-stop, crash-recovery"},
	// Chandy and Lamport 1985: channels are error-free and FIFO, with any finite delay.
	{args: "chandy-lamport", tolerated: "late messages, pauses", blocks: "crash-stop", unsafe: "reordered messages, lost messages, duplicated messages"},
	// Ricart and Agrawala 1981: messages may overtake each other, but every node must reply.
	{args: "ricart-agrawala", tolerated: "late messages, reordered messages", blocks: "lost messages, crash-stop"},
}

func TestTablesAgreeWithThePapers(t *testing.T) {
	long.Only(t, "hunts thirteen protocols under every fault")
	manual, err := os.ReadFile("../../docs/howto/find-tolerated-faults.md")
	require.NoError(t, err)
	inEmptyDir(t)
	tables := map[string]*tolerance.Subject{}
	for _, want := range publishedTolerance {
		t.Run(want.args, func(t *testing.T) {
			s := toleranceOf(t, want.args).Subjects[0]
			tables[want.args] = s
			requireHierarchy(t, s)
			got := map[string]string{}
			for _, row := range s.Rows {
				got[row.Fault] = row.Safety.Verdict + " " + row.Liveness.Verdict
			}
			for pattern, faults := range map[string]string{"^ok ok": want.tolerated, "^ok fails": want.blocks, "^fails": want.unsafe} {
				for fault := range strings.SplitSeq(faults, ", ") {
					if fault != "" {
						require.Regexp(t, pattern, got[fault], fault)
					}
				}
			}
		})
	}
	if s := tables["three-phase-commit"]; s != nil {
		require.Contains(t, s.Source, "simtest.SlowWrites | simtest.TornWrites", "only pauses are to blame")
		require.NotContains(t, s.Source, "CorruptDisks", "the declaration excludes them")
	}
	if s := tables["paxos"]; s != nil {
		require.Equal(t, tolerance.OK, s.Rows[kinds.Partitions].Lasting.Verdict)
	}
	if tables["raft"] != nil {
		page, err := os.ReadFile("out/raft-tolerates/report.html")
		require.NoError(t, err)
		for _, want := range []string{"liveness after the faults", "crash, disk lost", "disk corrupted"} {
			require.True(t, strings.Contains(string(page), want), "the report lacks %q", want)
		}
	}
	shown := tolerance.Results{Subjects: []*tolerance.Subject{tables["two-phase-commit"], tables["three-phase-commit"], tables["raft"]}}
	if !slices.Contains(shown.Subjects, nil) { // -run may have left one out
		requireExcerpt(t, string(manual), shown.Table())
	}
}

// requireHierarchy checks that no failure model passes where a weaker one fails.
func requireHierarchy(t *testing.T, s *tolerance.Subject) {
	for _, kind := range (kinds.List{kinds.Omissions, kinds.Lies}) {
		weaker, stronger := s.Rows[kind.Row().Includes], s.Rows[kind]
		require.False(t, weaker.Safety.Verdict == tolerance.Fails && stronger.Safety.Verdict == tolerance.OK, kind)
		require.False(t, weaker.Lasting.Verdict == tolerance.Fails && stronger.Lasting.Verdict == tolerance.OK, kind)
	}
}

// requireExcerpt checks the rows of a table that the manual shows.
func requireExcerpt(t *testing.T, manual string, table *report.Grid) {
	for _, row := range table.Rows {
		if slices.Contains([]string{"partitions", "crash-stop", "lost disks"}, row[0].Text) {
			line := "|"
			for _, cell := range row {
				line += " " + cell.Text + " |"
			}
			require.True(t, strings.Contains(manual, line), "the manual lacks %s", line)
		}
	}
}
