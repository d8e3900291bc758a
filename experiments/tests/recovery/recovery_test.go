package recovery

import (
	"maps"
	"slices"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// A subject is a protocol with the rules that apply to it.
type subject struct {
	name  string
	modes []keys
	check func(*trial)
	// checkGray is nil for a protocol without clients, since only clients show a stall.
	checkGray func(*trial)
}

func subjects() []subject {
	var all []subject
	for _, st := range stores() {
		all = append(all, subject{st.name, st.modes, st.check, st.checkGray})
	}
	for _, l := range replicatedLogs() {
		all = append(all, subject{l.name, l.modes, l.check, nil})
	}
	return all
}

func TestRecovery(t *testing.T) {
	long.Only(t, "it simulates minutes of load for each setting")
	counts := &tally{byProtocol: map[string]*count{}, byException: map[string]int{}}
	// The settings run one at a time, because all runs of etcdraft share a lock.
	first := tier.Offset()
	for i := first; i < first+tier.Size(0, 4, 100); i++ {
		runs := map[string]*run{}
		for _, sub := range subjects() {
			t.Run(sub.name+"/"+strconv.Itoa(i), func(t *testing.T) {
				var o outcome
				apply := func(name string, check func(*trial)) (needed []string) {
					t.Run(name, func(t *testing.T) {
						tr := &trial{t: t, setting: draw(sub.name, sub.modes, i), runs: runs}
						check(tr)
						needed = explain(tr)
						o.isExempt = o.isExempt || tr.isExempt
					})
					return needed
				}
				o.plain = apply("plain", sub.check)
				if sub.checkGray != nil {
					o.gray = apply("gray", sub.checkGray)
				}
				counts.add(sub.name, o)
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

// outcome says what a setting needed to pass.
type outcome struct {
	plain, gray []string // the exceptions, without and with gray failures
	isExempt    bool     // see trial
}

// count is a number of settings.
type count struct {
	settings int
	excepted int // those that needed an exception
	onlyGray int // those that needed one only for gray failures
	exempt   int
}

// tally counts the settings that needed exceptions.
type tally struct {
	byProtocol  map[string]*count
	byException map[string]int // by protocol and exception
}

func (c *tally) add(protocol string, o outcome) {
	if c.byProtocol[protocol] == nil {
		c.byProtocol[protocol] = &count{}
	}
	n := c.byProtocol[protocol]
	n.settings++
	needed := slices.Concat(o.plain, o.gray)
	if len(needed) > 0 {
		n.excepted++
	}
	if len(o.plain) == 0 && len(o.gray) > 0 {
		n.onlyGray++
	}
	if o.isExempt {
		n.exempt++
	}
	slices.Sort(needed)
	for _, name := range slices.Compact(needed) {
		c.byException[protocol+": "+name]++
	}
}

// report logs the counts. If the sample is large enough to tell, it requires that at most a tenth of the settings
// needed an exception.
func (c *tally) report(t *testing.T) {
	for _, name := range slices.Sorted(maps.Keys(c.byException)) {
		t.Logf("%3d %s", c.byException[name], name)
	}
	var all count
	for _, protocol := range slices.Sorted(maps.Keys(c.byProtocol)) {
		n := c.byProtocol[protocol]
		t.Logf("%s: %d of %d settings needed an exception, %d of them only for gray failures; %d were outside its assumptions",
			protocol, n.excepted, n.settings, n.onlyGray, n.exempt)
		all.settings += n.settings
		all.excepted += n.excepted
	}
	t.Logf("%d of %d settings needed an exception", all.excepted, all.settings)
	const largeSample = 500
	if all.settings >= largeSample {
		assert.LessOrEqual(t, all.excepted, all.settings/10, "too many settings need an exception")
	}
}
