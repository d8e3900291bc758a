package deployment

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/sim"
	"lightcone/sim/check"
)

// TestRandomLayoutsWithRandomTimers compares each verdict with the history of a much longer run, and the downtime per year with
// the losses that are fatal.
func TestRandomLayoutsWithRandomTimers(t *testing.T) {
	long.Only(t, "runs each case for many timeouts")
	const firstDesign = 5000 // the other test has the lower numbers
	for i := range tier.Size(0, 4, 100) {
		number := firstDesign + tier.Offset() + i
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			t.Parallel()
			d := sampleDesign(number)
			sets, longest := d.sampleTimers(rand.New(rand.NewPCG(uint64(number), 1)))
			failures := "failures={site: 8h/5y}"
			if len(d.machines) <= 3 {
				failures = "failures={server: 1h/90d, site: 8h/5y}"
			}
			sets = append(sets, failures)
			t.Logf("lightcone stress %s --set '%s'", d.protocol, strings.Join(append(d.settings(), sets...), "' --set '"))

			p := stress(t, d, uint64(number), 1, sets...)
			for _, row := range p.Cases {
				assert.Equal(t, d.plainVerdict(t, p.point, row.Case, uint64(number), longest), row.Survives, "%s: %s\n%s", row.Name, row.Why, row.Command)
			}
			require.False(t, p.Downtime.isVoid, p.Downtime.Doubt)
			assert.GreaterOrEqual(t, p.Downtime.Total.Mean, 0.99*d.fatalTime(p)) // failures overlap for less than 1 % of their time
		})
	}
}

// sampleTimers returns overrides with timeouts and leases of up to 30 s, and the longest of them. They start at 100 ms, or at
// four round trips, below which the service would work only by luck.
func (d *design) sampleTimers(r *rand.Rand) (sets []string, longest time.Duration) {
	least := 100.0
	for _, ms := range d.rtt {
		least = max(least, 4*ms)
	}
	sample := func() time.Duration {
		timer := time.Duration(least*math.Pow(30_000/least, r.Float64())) * time.Millisecond
		longest = max(longest, timer)
		return timer
	}
	set := func(name string, value any) { sets = append(sets, fmt.Sprintf("params.%s=%v", name, value)) }
	switch d.protocol {
	case "quorum":
		set("timeout", sample())
	case "primary-backup":
		shortest := sample()
		set("timeout", shortest)
		if r.IntN(4) > 0 {
			lease := sample()
			shortest = min(shortest, lease)
			set("lease", lease)
			set("reads", "local")
		}
		set("ping", shortest/3)
	default:
		set("election-timeout", sample())
		set("check-quorum", true)
		set("reads", pick(r, "read-index", "lease"))
	}
	return sets, longest
}

// plainVerdict reads the verdict from the last fifth of a run that lasts five times as long as that of stress, and at least
// twenty times the longest timer.
func (d *design) plainVerdict(t *testing.T, p *point, c Case, seed uint64, longestTimer time.Duration) Verdict {
	duration := max(5*(p.pace.faultAt(seed)+p.pace.watched+p.pace.patience), 20*longestTimer)
	const operations = 300 // of each client
	s, err := p.calm.With(append(p.settings(c, seed, 0),
		"checks=[]",
		fmt.Sprint("duration=", duration),
		fmt.Sprintf("clients.workload.rate=%.4f/s", operations/duration.Seconds()),
	)...)
	require.NoError(t, err)
	plan, err := s.Plan(seed)
	require.NoError(t, err)
	o, err := plan.Execute(scenario.Execution{Lean: true})
	require.NoError(t, err)

	works := func(writes bool) bool {
		balance := make([]int, len(d.clients)) // successes less failures
		for _, op := range o.History {
			client := op.Client - len(d.machines)
			isExcused := isCutOffWithSite(c, d.clients[client]) && len(d.clients) > 1
			switch {
			case isExcused || op.Op.Kind.Writes() != writes || op.Invoke < sim.Time(duration/5*4):
			case op.Outcome == check.OK:
				balance[client]++
			default:
				balance[client]--
			}
		}
		return slices.Min(balance) >= 0
	}
	switch reads, writes := works(false), works(true); {
	case reads && writes:
		return Yes
	case reads:
		return ReadsOnly
	case writes:
		return WritesOnly
	}
	return No
}

// fatalTime returns the seconds a year that are spent in the single losses which the table calls fatal.
func (d *design) fatalTime(p *Point) (seconds float64) {
	for _, c := range p.point.failures.model.Components {
		isFatal := func(row *Row) bool {
			return row.Kind == Lost && row.fails() && slices.Equal(d.taken(row.Case), c.Servers)
		}
		if slices.ContainsFunc(p.Cases, isFatal) {
			seconds += secondsPerYear * c.MTTR.Seconds() / (c.MTTF + c.MTTR).Seconds()
		}
	}
	if d.protocol == "primary-backup" && d.preferred == "" { // a case has one of the places that the primary takes in turn
		seconds /= float64(len(d.nodes(isMember)))
	}
	return seconds
}
