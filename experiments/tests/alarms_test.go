package tests

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols"
	"lightcone/protocols/classics/chord"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// tried is a random scenario and the result of running it.
type tried struct {
	protocol string
	seed     uint64
	text     string
	verdicts []result.Verdict
}

// tryRandom runs the random scenario for a seed, within its protocol's assumptions and with every check that must hold
// under them. It returns an error if the models reject the scenario.
func tryRandom(e declare.Protocol, seed uint64, sets ...string) (*tried, error) {
	return tryDraft(e, anything(e, seed), seed, sets...)
}

// tryDraft is like tryRandom, for a given draft.
func tryDraft(e declare.Protocol, s *draft, seed uint64, sets ...string) (*tried, error) {
	s.onItsGround(e)
	drawn, err := experiments.Catalog().Read("random.yaml", []byte(s.String()))
	if err != nil {
		return nil, err
	}
	in, err := e.Build(drawn.Params, s.nodes)
	if err != nil {
		return nil, err
	}
	s.judged(in)
	r := &tried{protocol: e.Name, seed: seed, text: s.String()}
	if drawn, err = experiments.Catalog().Read("random.yaml", []byte(r.text), sets...); err != nil {
		return nil, err
	}
	p, err := drawn.Plan(seed)
	if err != nil {
		return nil, err
	}
	o, err := p.Execute(scenario.Execution{Strict: seed%4 == 0, Quick: true, Record: seed%4 == 1})
	if err != nil {
		return nil, err
	}
	r.verdicts = o.Verdicts
	return r, nil
}

// alarm returns the first failed check, if any. Unmet liveness properties do not count, because the run can end at any
// time. The progress check does count, since it has a deadline.
func (r *tried) alarm() (result.Verdict, bool) {
	i := slices.IndexFunc(r.verdicts, func(v result.Verdict) bool {
		return v.Verdict > sim.Liveness || v.Verdict == sim.LimitReached || v.Verdict == sim.Liveness && v.Name == scenario.CheckProgress
	})
	if i < 0 {
		return result.Verdict{}, false
	}
	return r.verdicts[i], true
}

// save writes the scenario to a file, and returns the command that reruns it.
func (r *tried) save(t *testing.T) string {
	dir := filepath.Join(os.TempDir(), "lightcone-random")
	require.NoError(t, os.MkdirAll(dir, 0o755))
	file := filepath.Join(dir, fmt.Sprintf("%s-%d.yaml", r.protocol, r.seed))
	require.NoError(t, os.WriteFile(file, []byte(r.text), 0o644))
	return fmt.Sprintf("lightcone run %s --seed %d", file, r.seed)
}

// tryEach tries n seeds on all cores, and calls done for each in turn until it returns false.
func tryEach(e declare.Protocol, first uint64, n int, sets []string, done func(*tried, error) bool) {
	var mu sync.Mutex
	var busy sync.WaitGroup
	next, more := first, true
	for range runtime.GOMAXPROCS(0) {
		busy.Go(func() {
			mu.Lock()
			defer mu.Unlock()
			for more && next < first+uint64(n) {
				seed := next
				next++
				mu.Unlock()
				r, err := tryRandom(e, seed, sets...)
				mu.Lock()
				more = more && done(r, err)
			}
		})
	}
	busy.Wait()
}

// A correct protocol fails no check as long as its assumptions hold, whatever the faults and whenever the run ends.
func TestNoFalseAlarm(t *testing.T) {
	seeds := tier.Size(2, 15, 10_000)
	// Unlike the other classics, Chord checks its own assumptions, so it can be given any faults.
	for _, e := range append(protocols.Catalog(), chord.Protocol()) {
		t.Run(e.Name, func(t *testing.T) {
			refused, alarms, undecided := 0, 0, map[string]int{}
			tryEach(e, uint64(tier.Offset()+1), seeds, nil, func(r *tried, err error) bool {
				if err != nil {
					refused++
					return true
				}
				for _, v := range r.verdicts {
					if v.Verdict == sim.Undecided {
						undecided[v.Name]++
					}
				}
				if v, violated := r.alarm(); violated {
					alarms++
					t.Errorf("%v %s: %.600s\n%s\n%s", v.Verdict, v.Name, v.Detail, r.save(t), r.text)
				}
				return alarms < 5
			})
			t.Logf("%d alarms; %d of %d refused; undecided: %v", alarms, refused, seeds, undecided)
			require.LessOrEqual(t, 5*refused, seeds+10, "most of what is drawn can be run")
		})
	}
}

// The same scenarios find most planted bugs, although none of them was designed for a bug.
func TestRandomScenariosFindBugs(t *testing.T) {
	long.Only(t, "up to sixty scenarios a bug")
	const tries = 60
	for _, e := range protocols.Catalog() {
		if e.Name != "quorum" {
			continue
		}
		t.Run(e.Name, func(t *testing.T) {
			found := 0
			for _, b := range e.Bugs {
				by, runs := "nothing", 0
				tryEach(e, uint64(tier.Offset()+1), tries, []string{"params.bug=" + b.Name}, func(r *tried, err error) bool {
					runs++
					if err != nil {
						return true
					}
					v, violated := r.alarm()
					if violated && by == "nothing" {
						by = v.Name
						found++
					}
					return !violated
				})
				t.Logf("%-24s %4d runs: %s", b.Name, runs, by)
			}
			t.Logf("%d of %d found", found, len(e.Bugs))
			require.GreaterOrEqual(t, 2*found, len(e.Bugs))
		})
	}
}
