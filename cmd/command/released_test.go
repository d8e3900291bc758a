package command

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/cli"
	"lightcone/internal/files/resultdir"
	"lightcone/internal/release"
	"lightcone/internal/testkit/long"
	"lightcone/sim/trace"
)

// This version opens every file that a released version wrote. testdata/released has samples from each version.
func TestReleasedFilesOpen(t *testing.T) {
	versions, err := filepath.Glob("testdata/released/[0-9]*")
	require.NoError(t, err)
	require.NotEmpty(t, versions)
	slices.SortFunc(versions, func(a, b string) int { // as text, 0.10.0 would come before 0.2.0
		return slices.Index(release.Versions(), filepath.Base(a)) - slices.Index(release.Versions(), filepath.Base(b))
	})
	oldestAndNewest := []string{versions[0], versions[len(versions)-1]}
	for _, dir := range long.Size(oldestAndNewest, versions) {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			files := t.TempDir()
			require.NoError(t, os.CopyFS(files, os.DirFS(dir)))
			t.Chdir(files)

			code, out, errs := lightcone(t, "replay", "repro.json")
			require.Equal(t, exitFailed, code, "%s%s", out, errs)
			require.Contains(t, out, "violation: linearizable")
			require.Contains(t, out, "the digest matches the recorded one")

			code, out, errs = lightcone(t, "check", "history.jsonl")
			require.Equal(t, exitFailed, code, "%s%s", out, errs)

			f, err := os.Open("trace.jsonl")
			require.NoError(t, err)
			defer f.Close()
			tr, err := trace.Read(f)
			require.NoError(t, err)
			require.NotEmpty(t, tr.Events)

			require.NoError(t, cli.CanSave("swept", resultdir.Sweep), "the folder is recognized, and counts as unedited")
			code, out, errs = lightcone(t, "merge", "parts", "--out", "merged")
			require.Zero(t, code, "%s%s", out, errs)
			code, out, errs = lightcone(t, "compare", "swept", "merged")
			require.Zero(t, code, "%s%s", out, errs)
			require.Contains(t, out, "no difference beyond chance")
			code, out, errs = lightcone(t, "plot", "swept", "--y", "operations", "--out", "operations.svg")
			require.Zero(t, code, "%s%s", out, errs)

			code, out, errs = lightcone(t, "sweep", "half.yaml", "--out", "half")
			want := exitPass
			if strings.Contains(out, " pass, 1 undecided\n") { // no client gets a response in that run
				want = exitUndecided
			}
			require.Equal(t, want, code, "%s%s", out, errs)
			require.Contains(t, errs, "its runs are repeated")
			code, anew, _ := lightcone(t, "sweep", "half.yaml", "--out", "anew")
			require.Equal(t, want, code)
			require.Equal(t, strings.ReplaceAll(anew, "open: anew", "open: half"), out)
		})
	}
}

// inRelease changes to a copy of the files that a released version wrote.
func inRelease(t *testing.T, version string) {
	files := t.TempDir()
	require.NoError(t, os.CopyFS(files, os.DirFS(filepath.Join("testdata/released", version))))
	t.Chdir(files)
}

func TestReleasedExploreReproReplays(t *testing.T) {
	for _, version := range []string{"0.2.0", "0.3.0", "0.4.0", "0.5.0", "0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0", "0.13.0"} {
		t.Run(version, func(t *testing.T) {
			inRelease(t, version)
			code, out, errs := lightcone(t, "replay", "explored.json")
			require.Equal(t, exitFailed, code, "%s%s", out, errs)
			require.Contains(t, out, "n0 and n1 are both primary")
			require.Contains(t, out, "the digest matches the recorded one")
		})
	}
}

func TestReleasedUntimedReproReplays(t *testing.T) {
	for _, version := range []string{"0.6.0", "0.7.0", "0.8.0", "0.9.0", "0.10.0", "0.11.0", "0.12.0", "0.13.0"} {
		t.Run(version, func(t *testing.T) {
			inRelease(t, version)
			code, out, errs := lightcone(t, "replay", "untimed.json")
			require.Equal(t, exitFailed, code, "%s%s", out, errs)
			require.Contains(t, out, "violation")
			require.Contains(t, out, "the digest matches the recorded one")
		})
	}
}

// The files in 0.7.0/changed are of Raft runs that a later correction of the protocol has changed.
func TestReleasedReproOfAChangedRunStillFails(t *testing.T) {
	long.Only(t, "it searches for the failure")
	inRelease(t, "0.7.0")
	repros, err := filepath.Glob("changed/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, repros)
	for _, repro := range repros {
		code, out, errs := lightcone(t, "replay", repro)
		require.Equal(t, exitFailed, code, "%s%s", out, errs)
		require.Regexp(t, "still failing|a new safety failure", out) // overlapping leases now fail before a client notices
	}
}

func TestReleasedHuntOfChangedRunsIsNotNondeterminism(t *testing.T) {
	long.Only(t, "repeats the runs of a hunt")
	inRelease(t, "0.7.0")
	code, out, errs := lightcone(t, "merge", "changed/hunt")
	require.Equal(t, exitFailed, code, "%s%s", out, errs)
	require.Contains(t, out, "2 pass, 2 violation")
	require.Contains(t, errs, "version 0.7.0 planned this hunt, and seed 1 runs differently")

	// Without its last line, the shard is one that was interrupted.
	const shard = "changed/hunt/part-0-of-1"
	lines, err := os.ReadFile(shard)
	require.NoError(t, err)
	lastLine := bytes.LastIndexByte(lines[:len(lines)-1], '\n') + 1
	require.NoError(t, os.Remove(shard))
	require.NoError(t, os.Mkdir(shard+".partial", 0o755))
	require.NoError(t, os.WriteFile(shard+".partial/journal", lines[:lastLine], 0o644))
	code, out, errs = lightcone(t, "run", "changed/hunt", "--shard", "0/1")
	require.Zero(t, code, "%s%s", out, errs)
	require.Contains(t, errs, "its runs are repeated")
}

func TestReleasedExplorationThatRunsDifferentlyIsUndecided(t *testing.T) {
	inRelease(t, "0.7.0")
	repro, err := os.ReadFile("explored.json")
	require.NoError(t, err)
	changed := bytes.Replace(repro, []byte("timeout: 120ms"), []byte("timeout: 130ms"), 1)
	require.NoError(t, os.WriteFile("explored.json", changed, 0o644))
	code, out, errs := lightcone(t, "replay", "explored.json")
	require.Equal(t, exitUndecided, code, "%s%s", out, errs)
	require.Contains(t, out, "recorded by version 0.7.0")
}

// Sweeps from 0.2.0 have no histograms, so their percentiles are always labeled as means of per-run percentiles.
func TestReleasedPercentilesAreNotCalledPooled(t *testing.T) {
	inRelease(t, "0.2.0")
	const p99 = "latency, 99th percentile"
	succeeds := func(args ...string) string {
		code, out, errs := lightcone(t, args...)
		require.Zero(t, code, "%s%s", out, errs)
		return out
	}
	out := succeeds("merge", "parts", "--out", "merged")
	require.Contains(t, out, "mean of runs (not pooled)")
	require.Contains(t, out, "means of each run's own percentile")
	require.NoFileExists(t, "merged/histograms.jsonl")
	require.Contains(t, succeeds("plot", "swept", "--y", p99, "--out", "p99.svg"), "ean of each run's "+p99)

	// The same plan, with one shard and then both made by this version.
	require.NoError(t, os.Remove("parts/part-0-of-2"))
	succeeds("run", "parts", "--shard", "0/2")
	out = succeeds("merge", "parts", "--out", "mixed")
	require.Contains(t, out, "mean of runs (not pooled)")
	require.Contains(t, out, "An earlier version made 3 of 6 runs")
	require.NoError(t, os.Remove("parts/part-1-of-2"))
	succeeds("run", "parts", "--shard", "1/2")
	out = succeeds("merge", "parts", "--out", "new")
	require.NotContains(t, out, "not pooled")
	require.NotContains(t, out, "not pooled")

	out = succeeds("compare", "swept", "new")
	require.Contains(t, out, p99+" (mean of per-run percentiles, not pooled")
	require.Contains(t, out, "no difference beyond chance")
	require.NotContains(t, succeeds("compare", "new", "new"), "not pooled")
}

func TestOldAndCorrectedValuesAreNeverMixedSilently(t *testing.T) {
	long.Only(t, "writes the reports of several sweeps")
	inRelease(t, "0.4.0")
	succeeds := func(command string) string {
		code, out, errs := lightcone(t, strings.Fields(command)...)
		require.Zero(t, code, "%s%s", out, errs)
		return out + errs
	}
	// A corrected latency differs from the old one, so a comparison need not exit with 0.
	compares := func(args string) string {
		_, out, errs := lightcone(t, strings.Fields("compare "+args)...)
		return out + errs
	}
	succeeds("sweep swept/study.yaml --out new")
	require.NotContains(t, succeeds("compare new new"), "note:")
	require.Contains(t, succeeds("sweep swept/study.yaml --out swept"), "version 0.4.0 wrote these results")
	require.Contains(t, compares("swept new"), "Version 0.4.0 wrote swept")
	require.Contains(t, compares("new swept --json"), "Version 0.4.0 wrote swept")
	require.Contains(t, succeeds("plot swept --y operations"), "Version 0.4.0 wrote swept")

	// This version writes the merged results, but did not measure them.
	require.Contains(t, succeeds("merge parts --out old"), "An earlier version made these runs")
	require.Contains(t, compares("old new"), "An earlier version made 6 of the runs in old")

	require.NoError(t, os.Remove("parts/part-0-of-2"))
	succeeds("run parts --shard 0/2")
	require.Contains(t, succeeds("merge parts --out mixed"), "An earlier version made 3 of 6 runs")
	require.Contains(t, compares("mixed new"), "An earlier version made 3 of the runs in mixed")
}

func TestReleasedReproWithShortFormsReplays(t *testing.T) {
	long.Only(t, "draws a long run")
	inRelease(t, "0.8.0")
	code, out, errs := lightcone(t, "replay", "short/repro.json")
	require.Equal(t, exitFailed, code, "%s%s", out, errs)
	require.Contains(t, out, "violation: leader completeness")
	require.Contains(t, out, "the digest matches the recorded one")
}

func TestReleasedHuntWithShortFormsMerges(t *testing.T) {
	inRelease(t, "0.8.0")
	require.Contains(t, passes(t, "merge short/hunt"), "seeds 1..2  2 pass")
}

// notePattern matches a labeled paragraph of the output, with its continuation lines.
var notePattern = regexp.MustCompile(`(?m)^(damage|warning|note|derived): .*(\n  .*)*`)

// requireReleasedNotes requires that out has the same notes, with the same labels and order, as a release's output in a file.
// deleted lists the notes that a new run no longer gets.
func requireReleasedNotes(t *testing.T, file, out string, deleted ...string) {
	t.Helper()
	released, err := os.ReadFile(file)
	require.NoError(t, err)
	want := notePattern.FindAllString(string(released), -1)
	for i := range want {
		want[i] = strings.ReplaceAll(want[i], "\n  ", " ")
	}
	require.NotEmpty(t, want)
	want = slices.DeleteFunc(want, func(note string) bool { return slices.Contains(deleted, note) })
	require.Equal(t, want, notePattern.FindAllString(out, -1))
}

// The files in 0.8.0/printed hold the output of that version for the same commands.
func TestReleasedSweepsPrintTheirNotesAsBefore(t *testing.T) {
	const short = "sweep quorum --network wan --duration 8s --crash 1 --vary params.read=1,2 --seeds 2 --metric availability"
	for name, command := range map[string]string{
		"short-sweep":         short + " --out short/swept --verbose",
		"notes-sweep":         "sweep notes/notes.yaml --out notes/swept",
		"notes-sweep-verbose": "sweep notes/notes.yaml --out notes/swept --verbose",
	} {
		t.Run(name, func(t *testing.T) {
			inRelease(t, "0.8.0")
			out := passes(t, command)
			require.Contains(t, out, "version 0.8.0 wrote these results")
			requireReleasedNotes(t, "printed/"+name+".txt", out)
		})
	}
}

func TestReleasedComparisonOfProtocolsPrintsAsBefore(t *testing.T) {
	inRelease(t, "0.8.0")
	args := strings.Fields("compare primary-backup raft --duration 4s --crash leader@2s+1s --seeds 2 --out short/compared")
	code, out, errs := lightcone(t, append(args, "--metric", "messages per operation")...)
	require.Zero(t, code, "%s%s", out, errs)
	require.Contains(t, out, "version 0.8.0 wrote these results")
	require.Regexp(t, `messages per operation +13 \(6\.2\.\.29\) +7\.9 \(3\.1\.\.20\)`, out)
	require.Contains(t, out, "are higher with primary-backup than with raft")
	requireReleasedNotes(t, "printed/comparison.txt", printed(t, append(args, "--metric", "messages per operation", "--verbose")...))
}

func TestReleasedRunReplaysWithItsNotes(t *testing.T) {
	inRelease(t, "0.8.0")
	out := passes(t, "replay notes/damage/repro.json")
	require.Contains(t, out, "the digest matches the recorded one")
	requireReleasedNotes(t, "printed/damage.txt", out,
		"note: few operations failed despite the outages: clients waited or retried until they were over")
}

// In that release, opening a session took processor time.
func TestReleasedRunWithAProcessorSaysThatItHasChanged(t *testing.T) {
	inRelease(t, "0.8.0")
	code, out, errs := lightcone(t, "replay", "notes/saturated/repro.json")
	require.Equal(t, exitUndecided, code, errs)
	require.Contains(t, out, "the simulator has changed from version 0.8.0")
	require.Contains(t, out, "a processor was saturated")
}

// The other notes of this run have since been corrected.
func TestReleasedRunReplaysWithItsWarning(t *testing.T) {
	inRelease(t, "0.8.0")
	released, err := os.ReadFile("printed/dead.txt")
	require.NoError(t, err)
	warning := notePattern.FindString(string(released))
	require.Contains(t, warning, "warning: ")
	out := passes(t, "replay notes/dead/repro.json")
	require.Contains(t, out, "the digest matches the recorded one")
	require.Contains(t, notePattern.FindAllString(out, -1), warning)
}

func TestReleasedResultsCanBeCompared(t *testing.T) {
	inRelease(t, "0.8.0")
	for _, dir := range []string{"short/swept", "short/compared", "notes/swept", "notes/damage", "notes/saturated", "notes/dead"} {
		require.Contains(t, passes(t, "compare "+dir+" "+dir), "Version 0.8.0 wrote "+dir)
	}
}

// Each repro in a folder named defaults relies on a default that has since changed.
func TestReleasedReprosKeepTheirDefaults(t *testing.T) {
	t.Run("0.9.0", func(t *testing.T) {
		replaysWithItsDefaults(t, "0.9.0", "defaults/async.json", "defaults/detector.json", "defaults/default-rtt.json")
	})
	t.Run("0.10.0", func(t *testing.T) {
		replaysWithItsDefaults(t, "0.10.0", "defaults/nested-crash.json", "defaults/streaming.json")
	})
	t.Run("0.11.0", func(t *testing.T) { replaysWithItsDefaults(t, "0.11.0", "defaults/fifo-duplicates.json") })
	t.Run("0.12.0", func(t *testing.T) { replaysWithItsDefaults(t, "0.12.0", "defaults/fifo-with-disk.json") })
}

// These repros depend on a wrong behavior: one repair ended another fault, or a FIFO link reordered messages.
var changedByAFix = []string{"crash-in-pause", "leader-and-failures", "nested-crash", "fifo-duplicates"}

// replaysWithItsDefaults replays the repros in a release's folder defaults. The quick tier takes only the sample.
func replaysWithItsDefaults(t *testing.T, version string, sample ...string) {
	inRelease(t, version)
	repros, err := filepath.Glob("defaults/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, repros)
	for _, repro := range long.Size(sample, repros) {
		name := strings.TrimSuffix(filepath.Base(repro), ".json")
		t.Run(name, func(t *testing.T) {
			if slices.Contains(changedByAFix, name) {
				code, out, errs := lightcone(t, "replay", repro, "--out", name)
				require.Equal(t, exitUndecided, code, "%s%s", out, errs)
				require.Contains(t, out, "the simulator has changed from version "+version)
				return
			}
			want := exitPass
			if name == "reads-without-session" { // with the old default, no operation gets a response
				want = exitUndecided
			}
			// This version writes the second repro, which must still select the old defaults.
			for _, line := range []string{"replay " + repro + " --out " + name, "replay " + name + "/repro.json"} {
				code, out, errs := lightcone(t, strings.Fields(line)...)
				require.Equal(t, want, code, "%s\n%s%s", line, out, errs)
				require.Contains(t, out, "the digest matches the recorded one")
			}
		})
	}
}

func TestReleasedPlanWithSitesAndAGoalRunsAndMerges(t *testing.T) {
	long.Only(t, "merges a sweep twice")
	inRelease(t, "0.9.0")
	code, out, errs := lightcone(t, "merge", "goals", "--out", "old")
	require.Equal(t, exitUndecided, code, errs) // three runs with the same value give no confidence interval
	require.Contains(t, out, "The closest is leader=east, which is undecided: latency_mean is 2 ms")
	require.Contains(t, out, "An earlier version made these runs")

	require.NoError(t, os.Remove("goals/part-0-of-2"))
	passes(t, "run goals --shard 0/2")
	code, out, errs = lightcone(t, "merge", "goals", "--out", "mixed")
	require.Equal(t, exitUndecided, code, errs) // the new runs have the plan's defaults, and so the same value
	require.Contains(t, out, "The closest is leader=east, which is undecided: latency_mean is 2 ms")
	require.Contains(t, out, "An earlier version made 3 of 6 runs")
}

func TestReleasedHuntOfAStarterRunsAndMerges(t *testing.T) {
	long.Only(t, "repeats the runs of a hunt")
	inRelease(t, "0.9.0")
	require.Contains(t, passes(t, "merge hunt --out old"), "seeds 1..4  4 pass")

	require.NoError(t, os.Remove("hunt/part-0-of-2"))
	passes(t, "run hunt --shard 0/2")
	require.Contains(t, passes(t, "merge hunt --out mixed"), "seeds 1..4  4 pass")
}

// The plan has resolved settings, and the swarm of that version chose the faults of its runs.
func TestReleasedSwarmHuntRunsAndMerges(t *testing.T) {
	long.Only(t, "repeats the runs of a hunt")
	inRelease(t, "0.13.0")
	require.Contains(t, passes(t, "merge hunt --out old"), "seeds 1..4  4 pass")

	require.NoError(t, os.Remove("hunt/part-0-of-2"))
	passes(t, "run hunt --shard 0/2")
	require.Contains(t, passes(t, "merge hunt --out mixed"), "seeds 1..4  4 pass")
}

// A swarm hunt of a starter wrote the repro. It has the settings that the swarm chose, and the minimized faults.
func TestReleasedReproOfASwarmHuntReplays(t *testing.T) {
	inRelease(t, "0.13.0")
	code, out, errs := lightcone(t, "replay", "swarm/repro.json")
	require.Equal(t, exitFailed, code, "%s%s", out, errs)
	require.Contains(t, out, "[n1] committed and [n0] aborted")
	require.Contains(t, out, "the digest matches the recorded one")
}

// The repro sets a parameter and crashes a role by their aliases. Its scenario says that this crash is not modeled.
func TestReleasedReproWithAliasesAndAGapReplays(t *testing.T) {
	inRelease(t, "0.11.0")
	out := passes(t, "replay aliases/repro.json")
	require.Contains(t, out, "the digest matches the recorded one")
	require.Contains(t, out, "The real system replays its log before it takes over")
}
