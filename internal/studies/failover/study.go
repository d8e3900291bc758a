// Package failover is a study of the cost of a failover, depending on who triggers it, how the old primary is fenced,
// and when writes are acknowledged.
package failover

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/studies"
	"lightcone/protocols/primarybackup"
	"lightcone/sim"
	"lightcone/sim/measure"
)

// New returns the study. It measures the time with two primaries, the lost writes (the recovery point) and the time
// without a primary (the recovery time).
//
// The time from a crash to a new primary is compared with the bounds and the mean from primarybackup.Config.Takeover,
// which follow from the timeout, the ping interval and the fixed delays.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[*primarybackup.Params, failovers]{
		Declared: d,
		Model:    paramsOf, Points: kinds, Try: (*failovers).try, Report: report,
		TriesModes: true,
	}
}

func paramsOf(p *scenario.Plan) (*primarybackup.Params, error) {
	params, ok := p.Scenario.Params.(*primarybackup.Params)
	switch {
	case !ok:
		return nil, fmt.Errorf("protocol is %q, want primary-backup: the study compares its failover modes", p.Scenario.Protocol)
	case params.Strict && params.Acks > 1:
		return nil, fmt.Errorf("params.acks is %d with params.strict, want 1: a failover among three servers leaves one backup", params.Acks)
	case p.Scenario.Clients == nil:
		return nil, errors.New("the scenario has no clients, want some: the study counts their lost writes")
	case p.Scenario.Network.Latency != nil && !p.Scenario.Network.Latency.Constant() || p.Scenario.Disk.Latency != nil && !p.Scenario.Disk.Latency.Constant():
		return nil, errors.New("network.latency or disk.latency varies, want constants: the bounds are computed from them")
	}
	return params, nil
}

// variant is a failover mode.
type variant struct {
	name    string
	set     []string
	primary int    // the initial primary
	cut     string // the partition that isolates the primary
	safe    bool
}

func variants() []variant {
	const naive, viewed = "from: [0], to: [1, 2]", "from: [1], to: [0, 2, 3]"
	return []variant{
		{"naive", []string{"nodes=3", "params.failover=naive", "params.fencing=false"}, 0, naive, false},
		{"naive, fenced", []string{"nodes=3", "params.failover=naive"}, 0, naive, false},
		{"view service", []string{"params.fencing=false"}, 1, viewed, false},
		{"view service, fenced", nil, 1, viewed, true},
		{leased, []string{"params.lease=300ms", "params.drift-bound=200", "params.reads=local"}, 1, viewed, true},
	}
}

const leased = "view service, leased"

// The ways in which the primary fails.
const (
	crash     = "crash"
	pause     = "pause"
	partition = "partition"
)

var (
	failures     = []string{crash, pause, partition}
	replications = []string{"sync", "semi-sync", "async"}
)

// runs is the number of failovers of each kind. crashRuns is the number of additional crashes, both with and without
// client writes, that are used to estimate the mean takeover time.
const (
	runs      = 8
	crashRuns = 40
	purpose   = 0x6661696c6f766572 // "failover"
)

// failovers holds the results for one kind of failover.
type failovers struct {
	variant
	number               uint64 // the index of the variant
	replication, failure string
	begins               []begin

	overlap, reach                float64 // seconds: the mean and the maximum
	contested, lost, acknowledged float64 // writes, summed over all runs
	takeovers, downtimes          measure.Intervals
	expected, least, most         float64           // takeover times after a crash
	quiet, busy                   measure.Intervals // takeover times of the additional crashes under synchronous replication, without and with client writes
}

// trial holds the results of one run. Its intervals include a failover that was unfinished at the end.
type trial struct {
	primarybackup.Report
	takeovers, downtimes measure.Intervals
}

// begin is the start time of a failure, uniform between two pings, and the seed of its run.
type begin struct {
	at   time.Duration
	seed uint64
}

func begins(r *sim.Rand, n int, ping time.Duration) []begin {
	return studies.Each(make([]begin, n), func(int, begin) begin { return begin{3*time.Second + r.Duration(0, ping), r.Uint64()} })
}

// kinds returns every combination of failover mode, replication mode and failure.
func kinds(params *primarybackup.Params, p *scenario.Plan) (list []failovers) {
	r := sim.NewRand(p.Seed, sim.ForStudy, purpose)
	for i, v := range variants() {
		for _, replication := range replications {
			for _, failure := range failures {
				list = append(list, failovers{variant: v, number: uint64(i), replication: replication, failure: failure, begins: begins(&r, p.Times(runs), params.Ping)})
			}
		}
	}
	return list
}

// hasBounds reports whether the takeover time can be predicted. That requires a crash, and backups with identical logs.
func (f *failovers) hasBounds() bool { return f.failure == crash && f.replication == "sync" }

func (f *failovers) try(p *scenario.Plan, params *primarybackup.Params) error {
	err := f.each(p, f.begins, func(r trial) {
		f.overlap += r.Overlap.Seconds() / float64(len(f.begins))
		f.reach = math.Max(f.reach, r.Reach.Seconds())
		f.contested += float64(r.Contested)
		f.lost += float64(r.Lost)
		f.acknowledged += float64(r.Acknowledged)
		f.takeovers = append(f.takeovers, r.takeovers...)
		f.downtimes = append(f.downtimes, r.downtimes...)
	})
	if err != nil || f.failure != crash {
		return err
	}
	s, err := p.Scenario.With(f.set...)
	if err != nil {
		return err
	}
	of := s.Params.(*primarybackup.Params)
	least, mean, most := primarybackup.Config{Servers: s.NodeCount(), Replication: primarybackup.Replication(f.replication), Acks: of.Acks, Failover: primarybackup.Failover(of.Failover),
		Lease: of.Lease, Drift: primarybackup.PPM(of.DriftBound), Ping: of.Ping, Timeout: of.Timeout,
	}.Takeover(studies.ConstantOf(s.Network.Latency, time.Millisecond), studies.ConstantOf(s.Disk.Latency, 0))
	f.least, f.expected, f.most = least.Seconds(), mean.Seconds(), most.Seconds()
	if !f.hasBounds() {
		return nil
	}
	r := sim.NewRand(p.Seed, sim.ForStudy, purpose, f.number)
	more := begins(&r, p.Times(crashRuns), params.Ping)
	takeovers := func(to *measure.Intervals) func(trial) {
		return func(r trial) { *to = append(*to, r.takeovers...) }
	}
	return cmp.Or(f.each(p, more, takeovers(&f.quiet), "duration=5s", "clients.workload.operations=1"), f.each(p, more, takeovers(&f.busy), "duration=5s"))
}

// each runs failovers with additional settings and passes each report to see.
func (f *failovers) each(p *scenario.Plan, begins []begin, see func(trial), more ...string) error {
	more = append(more, "warm-up=null") // a trial may be shorter than the scenario's warm-up
	if f.replication == "async" {
		more = append(more, "params.strict=false") // an asynchronous primary waits for no backup
	}
	for _, b := range begins {
		fault := fmt.Sprintf("{kind: %s, node: %d, at: %v, for: 1500ms}", f.failure, f.primary, b.at)
		if f.failure == partition {
			fault = fmt.Sprintf("{kind: partition, %s, at: %v, for: 1500ms}", f.cut, b.at)
		}
		s, err := p.Scenario.With(slices.Concat(f.set, []string{"params.replication=" + f.replication, "faults=[" + fault + "]"}, more)...)
		if err != nil {
			return err
		}
		w := primarybackup.NewWatch()
		end, err := studies.Observe(s, b.seed, w)
		if err != nil {
			return err
		}
		takeovers, downtimes := w.Failovers(end)
		see(trial{w.Report(end), takeovers, downtimes})
	}
	return nil
}

// report checks the claims about the failover modes.
func report(_ *primarybackup.Params, r *studies.Report, all []failovers) {
	table(r, all)
	var unsafe, split, dual float64
	safe, within, takeovers := 0, 0, 0
	for _, f := range all {
		switch {
		case f.safe && f.replication == "sync":
			safe += len(f.begins)
			unsafe += f.lost
		case f.name == "naive" && f.failure == partition:
			split += f.overlap
		}
		if f.name == leased {
			dual += f.overlap
		}
		if !f.hasBounds() {
			continue
		}
		for _, takeover := range slices.Concat(f.takeovers, f.quiet, f.busy) {
			takeovers++
			d := takeover.Length().Seconds()
			longEnough := takeover.Open || f.least-1e-9 <= d
			if longEnough && d <= f.most+1e-9 {
				within++
			}
		}
		quiet := f.takeover("takeover, "+f.name, f.quiet)
		quiet.Expected = 1000 * f.expected
		r.Measure(quiet, f.takeover("takeover, "+f.name+", while clients write", f.busy))
	}
	r.Check("fenced and synchronous: nothing is lost", unsafe == 0, "%g acknowledged writes lost in %d failovers", unsafe, safe)
	r.Check("leased: never two primaries", dual == 0, "%gs with two primaries", dual)
	r.Check("naive: a partition makes two primaries", split > 0, "%.2fs with two primaries, averaged over the replication modes", split/float64(len(replications)))
	r.Check("takeovers after a crash are within their bounds", within == takeovers, "%d of %d, with synchronous replication", within, takeovers)
	draw(r, all)
	r.Show(sim.Time(2980*time.Millisecond), sim.Time(3250*time.Millisecond))
}

// table writes one row for each kind of failover.
func table(r *studies.Report, all []failovers) {
	t := r.Table("failover.csv", "failover", "replication", "failure", "runs", "two_primaries_s", "writes_acknowledged", "by_a_stale_primary", "lost",
		"recovery_point_s", "takeover_s", "takeover_least", "takeover_expected", "takeover_most", "downtime_s", "unfinished_takeovers", "unfinished_downtimes")
	for _, f := range all {
		least, expected, most := any(f.least), any(f.expected), any(f.most)
		if f.failure != crash {
			least, expected, most = "", "", ""
		}
		t.Row(f.name, f.replication, f.failure, len(f.begins), f.overlap, f.acknowledged, f.contested, f.lost, f.reach, mean(f.takeovers), least, expected, most, mean(f.downtimes),
			unfinished(f.takeovers), unfinished(f.downtimes))
	}
}

// mean returns the mean length in seconds, or NaN if there are no intervals. It is a lower bound if any is unfinished.
func mean(list measure.Intervals) float64 {
	return list.Total().Duration.Seconds() / float64(len(list))
}

func unfinished(list measure.Intervals) int { return len(list) - list.Ends() }

// takeover returns the mean of times that are uniformly distributed between the bounds.
func (f *failovers) takeover(name string, times measure.Intervals) result.Measure {
	m := result.PlainMeasure(name, "ms", 1000*mean(times), len(times))
	if unfinished(times) > 0 {
		m.Above = true
		return m
	}
	se := 4 * 1000 * (f.most - f.least) / math.Sqrt(12*float64(len(times)))
	m.Low, m.High = m.Value-se, m.Value+se
	return m
}

// draw plots the time with two primaries and the lost writes for each failover mode.
func draw(r *studies.Report, all []failovers) {
	x := figure.Axis{Categories: studies.Each(variants(), func(_ int, v variant) string { return v.name })}
	// bars returns one bar per failover mode. The function of selects the failovers, and f computes the bar from them.
	bars := func(name string, of func(failovers) bool, f func(of []failovers) float64) figure.Layer {
		return figure.Bars{Name: name, Data: studies.Each(variants(), func(i int, v variant) figure.Estimate {
			y := f(slices.DeleteFunc(slices.Clone(all), func(f failovers) bool { return f.name != v.name || !of(f) }))
			return figure.Estimate{X: float64(i), Y: y, Low: y, High: y}
		})}
	}
	n := len(all[0].begins)
	r.Figure("primaries", &figure.Figure{Title: "Two primaries at once", Caption: fmt.Sprintf("synchronous replication; mean of %d failovers", n),
		X: x, Y: figure.Axis{Label: "time with two primaries (s)"}, Layers: studies.Each(failures, func(_ int, failure string) figure.Layer {
			return bars("after a "+failure, func(f failovers) bool { return f.failure == failure && f.replication == "sync" }, func(of []failovers) float64 { return of[0].overlap })
		})})
	r.Figure("lost", &figure.Figure{Title: "Acknowledged writes that are lost", Caption: fmt.Sprintf("as a share of all writes, over %d crashes, %[1]d pauses and %[1]d partitions of the primary", n),
		X: x, Y: figure.Axis{Label: "share of acknowledged writes (%)"}, Layers: studies.Each(replications, func(_ int, replication string) figure.Layer {
			return bars(replication, func(f failovers) bool { return f.replication == replication }, func(of []failovers) float64 {
				lost, all := 0.0, 0.0
				for _, f := range of {
					lost, all = lost+f.lost, all+f.acknowledged
				}
				return 100 * lost / all
			})
		})})
}
