package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/known"
)

func TestKnownEntryIsUnusedOnlyIfTheSeedsCouldMatchIt(t *testing.T) {
	list := &known.List{File: "known.txt", Entries: []*known.Entry{
		{Failure: "timed out", Test: "TestA"},
		{Failure: "data race in x.put", Test: "TestA"},
	}}
	plain := &session{known: list}
	require.Contains(t, plain.knownText(), "timed out")
	require.NotContains(t, plain.knownText(), "data race")

	withDetector := plain.withRaceDetector(testsByPackage{"x": {"TestA"}})
	p := &pkg{}
	p.records = map[string]*record{"TestA": {}}
	withDetector.packages = []*pkg{p}
	require.Contains(t, withDetector.knownText(), "data race")
	require.NotContains(t, withDetector.knownText(), "timed out")
}
