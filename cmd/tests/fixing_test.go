//go:build linux

package tests

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/hunt"
)

func TestReplayTellsAFixFromOtherEdits(t *testing.T) {
	p := newProject(t, "register")
	// A hunt that stops at its first failure has measured no rate with which to compare that of a half fix.
	require.Regexp(t, `effect: lost \d+ unsynced bytes of /data/value`, p.run(1, "lightcone hunt scenario.yaml --runs 60 --keep-going --why=false -o found"))
	const replay = "lightcone replay found/repro.json --budget 1h 2>/dev/null"
	require.Contains(t, p.run(1, replay), "the digest matches")

	p.apply("_fix")
	require.Regexp(t, `the code of db has changed\nnot found again: failed \d+ of \d+ runs before, and 0 of \d+ now`, p.run(0, replay))
	require.Contains(t, p.run(4, replay+" --budget 1ns"), "raise --budget")

	p.apply("_timing")
	require.Contains(t, p.run(1, replay), "has changed\nstill failing: ")

	p.apply("_half-fix")
	require.Contains(t, p.run(1, replay), "still failing, but less often")
	require.Contains(t, p.run(1, "lightcone replay out/found-again-2/repro.json"), "the digest matches")

	// The bug remains, but the client now ends before the crash.
	p.apply(".")
	p.write("load/main.go", strings.Replace(p.read("load/main.go"), "id <= 40", "id <= 5", 1))
	require.Contains(t, p.run(4, replay), `no longer reach the situation; most lack "a crash"`)
}

func TestTwoBugsWithOneSymptom(t *testing.T) {
	p := newProject(t, "register")
	const sixtySeeds = "lightcone hunt scenario.yaml --runs 60 --why=false -o found "
	p.apply("_second-bug")
	p.run(1, sixtySeeds+"--write-known known.txt --json >hunt.json")
	var summary hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(p.read("hunt.json")), &summary))
	require.Len(t, summary.Groups, 2)
	lostWrite, staleCache := summary.Groups[0], summary.Groups[1]
	require.Equal(t, "a crash", lostWrite.Needs)
	require.Equal(t, "no fault", staleCache.Needs)
	require.Regexp(t, `\d+ pass, \d+ known`, p.run(0, sixtySeeds+"--known known.txt"))

	p.apply("_fix")
	require.Contains(t, p.run(0, "lightcone replay --budget 1h "+lostWrite.Repro), "a different failure")
	p.run(1, "lightcone replay --budget 1h "+staleCache.Repro)

	p.write("known.txt", "failure: "+lostWrite.Failure+"\nneeds: a crash\nreason: no sync\n")
	require.Contains(t, p.run(1, sixtySeeds+"--known known.txt --reruns 0"), "known.txt:1: matched nothing")
}
