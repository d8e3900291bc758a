package gotest

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/sim"
)

func TestFailOnConsidersWhatAFailureNeeds(t *testing.T) {
	edited := map[string]bool{"A": true}
	r := &record{name: "A", p: &pkg{changes: testChanges{edited: edited, affected: edited}}}
	for _, c := range []struct {
		failOn string
		class  class
		tests  string
		delay  time.Duration
		want   sim.Verdict
	}{
		{"order:once", dependsOnOrder, "B A", 0, sim.Violation},
		{"order:once", dependsOnOrder, "A B A", 0, sim.Pass},
		{"order:once order", dependsOnOrder, "A A", 0, sim.Violation},
		{"order:once flaky", flaky, "A A", 0, sim.Pass},
		{"order:once", flaky, "B A", 0, sim.Pass},
		{"unshrunk:changed", unshrunk, "A", 50 * time.Millisecond, sim.Violation},
		{"unshrunk:changed", unshrunk, "A", 100 * time.Millisecond, sim.Pass},
		{"unshrunk", unshrunk, "A", 100 * time.Millisecond, sim.Violation},
	} {
		run := &execution{}
		run.job.Only = strings.Fields(c.tests)
		run.LongestDelay = c.delay
		s := &session{Options: Options{FailOn: strings.Fields(c.failOn)}}
		d := &diagnosis{group: &group{}, class: c.class, failure: &outcome{in: run}}
		require.Equal(t, c.want, s.verdictOfFailure(r, d), "%+v", c)
	}
}
