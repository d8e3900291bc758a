package recovery

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/internal/tier"
	"lightcone/sim/simtest/long"
)

// A subject is a protocol with the rules that apply to it.
type subject struct {
	name  string
	modes []keys
	check func(*trial)
}

func subjects() []subject {
	var all []subject
	for _, st := range stores() {
		all = append(all, subject{st.name, st.modes, st.check})
	}
	for _, l := range replicatedLogs() {
		all = append(all, subject{l.name, l.modes, l.check})
	}
	return all
}

func TestRecovery(t *testing.T) {
	long.Only(t, "it simulates minutes of load for each setting")
	counts := &tally{byException: map[string]int{}}
	// The settings run one at a time, because all runs of etcdraft share a lock.
	first := tier.Offset()
	for i := first; i < first+tier.Size(0, 4, 100); i++ {
		runs := map[string]*run{}
		for _, sub := range subjects() {
			t.Run(sub.name+"/"+strconv.Itoa(i), func(t *testing.T) {
				tr := &trial{t: t, setting: draw(sub.name, sub.modes, i), runs: runs}
				sub.check(tr)
				counts.add(sub.name, explain(tr))
			})
		}
	}
	counts.report(t)
}

// explain fails the test for each anomaly that no exception explains, and returns the exceptions that it needed.
func explain(t *trial) (needed []string) {
	all := exceptions()
	for _, a := range t.anomalies {
		i := slices.IndexFunc(all, func(e exception) bool { return e.explains(t.setting, a) })
		if i < 0 {
			t.t.Error(a)
			continue
		}
		if !slices.Contains(needed, all[i].name) {
			needed = append(needed, all[i].name)
		}
	}
	return needed
}

// tally counts the settings that needed exceptions.
type tally struct {
	settings    int
	excepted    int
	byException map[string]int // by protocol and exception
}

func (c *tally) add(protocol string, needed []string) {
	c.settings++
	if len(needed) > 0 {
		c.excepted++
	}
	for _, name := range needed {
		c.byException[protocol+": "+name]++
	}
}

// report logs the counts. If the sample is large enough to tell, it requires that at most a tenth of the settings
// needed an exception.
func (c *tally) report(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(c.byException)) {
		t.Logf("%3d %s", c.byException[name], name)
	}
	t.Logf("%d of %d settings needed an exception", c.excepted, c.settings)
	const largeSample = 500
	if c.settings >= largeSample {
		assert.LessOrEqual(t, c.excepted, c.settings/10, "too many settings need an exception")
	}
}
