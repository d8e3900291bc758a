package simtest_test

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFailureOfAnEnclosingTestNamesItsSeed(t *testing.T) {
	out := inChild(t, func() {
		cfg := inPropertyOfSeed7(t.Fail)
		t.Run("middle", func(t *testing.T) {
			t.Run("hunt", func(t *testing.T) { harnesses["Hunt"](t, cfg) })
		})
		t.Run("later", func(t *testing.T) { harnesses["Run"](t, inHandler(func() {})) })
	})
	require.Regexp(t, `(?s)seed 7 fails.*FAIL: \S+/hunt.*PASS: \S+/later`, out)
}

func TestFailureOfAParallelSiblingStopsNoSearch(t *testing.T) {
	out := inChild(t, func() {
		started := make(chan struct{})
		failed := make(chan struct{})
		t.Run("sibling", func(t *testing.T) {
			t.Parallel()
			<-started
			t.Fail()
			close(failed)
		})
		t.Run("search", func(t *testing.T) {
			t.Parallel()
			harnesses["Run"](t, inHandler(sync.OnceFunc(func() {
				close(started)
				<-failed
			})))
		})
	}, "-test.parallel=2")
	require.Regexp(t, `PASS: \S+/search`, out)
}
