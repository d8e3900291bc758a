package command

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/experiments/result"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/long"
)

// withNoteInputs changes to a copy of the scenarios in testdata/notes.
func withNoteInputs(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS("testdata/notes")))
	t.Chdir(dir)
}

// nonsense swaps letters and punctuation in pairs. It keeps the length of every word, since that decides how many notes fit.
func nonsense(text string) string {
	const (
		from = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ:;,.!?^@"
		to   = "nopqrstuvwxyzabcdefghijklmNOPQRSTUVWXYZABCDEFGHIJKLM!?^@:;,."
	)
	return strings.Map(func(r rune) rune {
		if i := strings.IndexRune(from, r); i >= 0 {
			return rune(to[i])
		}
		return r
	}, text)
}

// shape returns the same for a text as for one in which any parts are nonsense.
func shape(text string) string {
	text = strings.ToLower(text) // a sentence gets no capital if it starts with a node's name, which nonsense changes too
	swapped := []rune(nonsense(text))
	for i, r := range []rune(text) {
		swapped[i] = min(swapped[i], r)
	}
	return string(swapped)
}

// withAndWithoutWords returns what show returns with the notes as they are, and with nonsense in their place.
func withAndWithoutWords(show func() string) (plain, scrambled string) {
	plain = show()
	caveats.Reword = nonsense
	defer func() { caveats.Reword = nil }()
	return plain, show()
}

func TestNothingDependsOnTheWordsOfANote(t *testing.T) {
	const (
		busyChain = "chain-busy-violation.yaml --set duration=300ms --set warm-up=0s"
		raft      = "raft --duration 4s --crash leader@1500ms --crash leader@2500ms"
	)
	for _, c := range []struct {
		command string
		class   caveats.Class // one of its notes has it
		quick   bool
	}{
		{"run damage-report.yaml", caveats.Damage, true},
		{"run odd.yaml", caveats.Overload, false},
		{"run silent.yaml", caveats.Dead, false},
		{"sweep silent.yaml --seeds 2 --metric availability", caveats.Dead, true},
		{"sweep " + busyChain + " --seeds 1 --metric availability", caveats.Explanation, true},
		{"run chain-busy-violation.yaml", caveats.Explanation, false},
		{"run odd.yaml --verbose", caveats.Routine, false},
		{"run siblings-not-shown.yaml", caveats.Ordinary, false},
		{"run " + raft, caveats.Dead, false},
		{"run raft --duration 2s --drift 50ppm", caveats.Setup, false},
		{"run primary-backup --nodes 2 --duration 4s --crash 0@2s", caveats.Setup, false},
		{"run overloaded.yaml", caveats.Dead, false},
		{"sweep odd.yaml --seeds 2", caveats.Overload, false},
		{"sweep case-named-saturated.yaml", caveats.Routine, false},
		{"sweep quorum --network wan --duration 8s --crash 1 --vary params.read=1,2 --seeds 2", caveats.Setup, false},
		{"sweep compared.yaml", caveats.Damage, false},
	} {
		t.Run(c.command, func(t *testing.T) {
			if !c.quick {
				long.Only(t, "writes the reports of many runs")
			}
			withNoteInputs(t)
			plain, scrambled := withAndWithoutWords(func() string {
				require.NoError(t, os.RemoveAll("results"))
				code, out, errs := lightcone(t, strings.Fields(c.command+" --out results")...)
				require.FileExists(t, "results/summary.json", errs)
				require.Contains(t, textOfFile(t, "results/summary.json"), fmt.Sprintf(`"class": %q`, c.class))
				report := strings.ReplaceAll(textOfFile(t, "results/report.md"), `\`, "") // Markdown escapes some punctuation
				return fmt.Sprintf("exit code %d\n%s%s", code, out, report)
			})
			require.NotEqual(t, plain, scrambled)
			require.Equal(t, shape(plain), shape(scrambled), "%s\n%s", plain, scrambled)
		})
	}
}

func TestNonsenseRevealsANoteThatIsClassifiedByItsWords(t *testing.T) {
	const text = "clients never retry"
	for _, c := range []struct {
		note     func() caveats.Note
		revealed bool
	}{
		{func() caveats.Note { return caveats.New(caveats.Setup, text) }, false},
		{func() caveats.Note { return caveats.FromText(text) }, true},
	} {
		plain, scrambled := withAndWithoutWords(func() string {
			return strings.Join(cli.ChooseNotes([]caveats.Note{c.note()}, false).Opening(), "\n")
		})
		require.Equal(t, c.revealed, shape(plain) != shape(scrambled))
	}
}

func TestTheNameOfACaseDoesNotRankANote(t *testing.T) {
	withNoteInputs(t)
	const command = "sweep case-named-saturated.yaml --set duration=2s --seeds 1 --metric availability"
	require.NotContains(t, passes(t, command), "shortened delays")
	require.Contains(t, passes(t, command+" --verbose"), "at net=saturated: network.timing shortened delays")
}

func TestTheReportHasTheVerdictOfTheTerminal(t *testing.T) {
	withNoteInputs(t)
	for name, verdict := range map[string]string{
		"damage-report":      "pass, with damage",
		"siblings-not-shown": "pass, with a note",
		"silent":             "undecided, with a warning",
	} {
		_, out, _ := lightcone(t, "run", name+".yaml", "--out", name)
		require.Contains(t, out, name+"  seed 1  "+verdict+"\n")
		require.Contains(t, textOfFile(t, name+"/report.html"), name+", seed 1: "+verdict+"</h1>")
	}
}

func TestAnExplanationFollowsItsViolation(t *testing.T) {
	withNoteInputs(t)
	const explanation = `the run is outside the assumptions of chain-replication \(messages take at most 25ms; raise params\.beat`
	sweep := strings.Fields("sweep chain-busy-violation.yaml --metric availability")
	code, out, errs := lightcone(t, sweep...)
	require.Equal(t, exitFailed, code, errs)
	require.Regexp(t, `12 runs of 12 failed.*\nnote: In 12 of 12 runs that failed: `+explanation+`.*\nreplay: `, strings.ReplaceAll(out, "\n  ", " "))

	// With few writes, only the timers of the heartbeats are late.
	replay := regexp.MustCompile(`replay: lightcone (.*)`).FindStringSubmatch(out)[1]
	code, out, errs = lightcone(t, strings.Fields(replay)...)
	require.Equal(t, exitFailed, code, errs)
	require.Regexp(t, `\nviolation: .*\nnote: `+explanation+`.* its timer waited for the processor`, strings.ReplaceAll(out, "\n  ", " "))

	long.Only(t, "the runs that pass are longer")
	code, out, errs = lightcone(t, append(sweep, "--set", "params.beat=5s", "--set", "duration=20s", "--verbose", "--out", "slow")...)
	require.Equal(t, exitPass, code, errs)
	require.NotContains(t, out, "outside the assumptions")
}

func TestABrokenAssumptionExplainsNoRunThatPassed(t *testing.T) {
	inEmptyDir(t)
	passes(t, "run chain-replication --duration 2s --latency 30ms --set params.beat=50ms --out slow")
	var summary result.Summary
	require.NoError(t, json.Unmarshal([]byte(textOfFile(t, "slow/summary.json")), &summary))
	sorted := caveats.Sort(summary.ClassifiedNotes)
	require.Empty(t, sorted.Explanations)
	require.Regexp(t, "outside the assumptions", caveats.Brief(sorted.Others))
}

func TestARunShowsTheSiblingsOfARead(t *testing.T) {
	withNoteInputs(t)
	out := passes(t, "run siblings-not-shown.yaml --out split")
	require.Regexp(t, `note: a read found concurrent versions.*k0 had the siblings ("baz" and "bax"|"bax" and "baz")`, out)
	require.Contains(t, out, "not reached: two writes of a key overlap in time")
	require.Contains(t, textOfFile(t, "split/summary.json"), `"name": "two writes of a key at once"`)

	require.NotContains(t, passes(t, "run siblings-not-shown.yaml --set params.versions=wall"), "siblings ")
}
