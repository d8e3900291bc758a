// Package durability is a study of how long redundant data survives when failed disks are rebuilt, and of replica
// placement.
package durability

import (
	"fmt"
	"math"
	"time"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/models/dist"
	"lightcone/models/fault"
	"lightcone/models/reliability"
	"lightcone/sim"
)

// New returns the study. It simulates replication, RAID and Reed-Solomon stripes on disks that fail and are rebuilt,
// using idle nodes as disks, and compares the fraction of data lost during the scenario with a Markov chain. For the
// failure rates of real disks, only the chain is evaluated.
//
// The second part fails 1% of the nodes at once and compares random placement with copysets (Cidon et al., USENIX ATC
// 2013). Random placement loses data more often, but less of it each time. Both are simulated and compared with their
// closed forms.
//
// Not modeled: latent errors found during a rebuild, rebuild times that depend on the backlog, and correlated failures
// that are not simultaneous.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[disks, scheme]{
		Declared: d,
		Model:    disksOf, Points: disks.schemes, Try: (*scheme).race, Report: disks.report,
	}
}

// disks describes the scenario's disks and the length of the observation.
type disks struct {
	mttf, mttr float64 // hours
	until      time.Duration
}

func disksOf(p *scenario.Plan) (disks, error) {
	mttf, ok := studies.Crashes(p.Scenario)
	var down dist.Exponential
	if ok {
		down, ok = p.Scenario.Faults[0].Down.Dist.(dist.Exponential)
	}
	if !ok || p.Scenario.Protocol != "idle" {
		return disks{}, fmt.Errorf("protocol is %q, want idle, with a single fault: crashes of all nodes with exponential up and down times", p.Scenario.Protocol)
	}
	return disks{mttf, down.Mean / float64(time.Hour), time.Duration(p.Config.Until)}, nil
}

const (
	worlds       = 3000       // per scheme
	drawDisks    = 0x6c617374 // "last"
	realMTTF     = 1e6        // hours, for real disks: an annual failure rate of 0.9%
	realMTTR     = 24.
	three, slow3 = 1, 2 // the indices of the schemes with three replicas
)

// scheme is a redundancy scheme.
type scheme struct {
	name, short string
	real        reliability.Storage // with real disks
	number      uint64
	lost        result.Measure // the fraction of data lost with the scenario's disks
}

func (disks) schemes(*scenario.Plan) []scheme {
	serial := func(s reliability.Storage) reliability.Storage {
		s.Serial = true
		return s
	}
	copies, raid6 := reliability.Replication(3, realMTTF, realMTTR), reliability.RAID6(8, realMTTF, realMTTR)
	list := []scheme{
		{name: "2 replicas", short: "2 replicas", real: reliability.Replication(2, realMTTF, realMTTR)},
		{name: "3 replicas", short: "3 replicas", real: copies},
		{name: "3 replicas, one rebuild at a time", short: "3, serial", real: serial(copies)},
		{name: "RAID 5 of 8", short: "RAID 5", real: reliability.RAID5(8, realMTTF, realMTTR)},
		{name: "RAID 6 of 8", short: "RAID 6", real: raid6},
		{name: "RAID 6 of 8, one rebuild at a time", short: "RAID 6, serial", real: serial(raid6)},
		{name: "Reed-Solomon 6+3", short: "RS 6+3", real: reliability.ReedSolomon(6, 3, realMTTF, realMTTR)},
	}
	for i := range list {
		list[i].number = uint64(i)
	}
	return list
}

// race simulates many independent copies of the data and counts how many are lost.
func (x *scheme) race(p *scenario.Plan, d disks) error {
	s := x.real
	s.MTTF, s.MTTR = d.mttf, d.mttr
	seeds := sim.NewRand(p.Seed, sim.ForStudy, drawDisks, x.number)
	lost := 0
	for range p.Times(worlds) {
		gone, err := loses(s, seeds.Uint64(), sim.Time(d.until))
		if err != nil {
			return err
		}
		if gone {
			lost++
		}
	}
	c, err := s.System().Chain()
	if err != nil {
		return err
	}
	expected, err := c.Passage(c.At(0), func(down int) bool { return down > s.Tolerates }, d.until.Hours())
	x.lost = result.ShareBeside(lost, p.Times(worlds), expected)
	x.lost.Name, x.lost.Unit = fmt.Sprintf("lost within %.4g days, %s", d.until.Hours()/24, x.name), "of data"
	return err
}

// loses simulates the disks of one scheme and reports whether more of them fail at once than the scheme tolerates.
func loses(s reliability.Storage, seed uint64, until sim.Time) (bool, error) {
	hours := func(mean float64) dist.Dist { return dist.Exponential{Mean: mean * float64(time.Hour)} }
	c, err := studies.Felled(fault.Renewal{Up: hours(s.MTTF), Down: hours(s.MTTR), Crews: s.System().Crews}, s.Units, until, seed)
	if err != nil {
		return false, err
	}
	down := 0
	c.Observers = []sim.Observer{sim.ObserverFunc(func(e *sim.Event) {
		switch e.Kind {
		case sim.Crashed:
			down++
		case sim.Recovered:
			down--
		}
	})}
	_, err = studies.Run(c, func() bool { return down > s.Tolerates })
	return down > s.Tolerates, err
}

func (d disks) report(r *studies.Report, schemes []scheme) {
	t := r.Table("schemes.csv", "scheme", "n", "lost", "low", "high", "expected", "agrees", "mttdl_h_real_disks", "textbook_mttdl_h", "nines_a_year")
	for _, x := range schemes {
		r.Measure(x.lost)
		t.Row(x.name, x.lost, x.real.MTTDL(), x.real.ApproximateMTTDL(), reliability.DurabilityNines(x.real.MTTDL(), studies.HoursAYear))
	}
	r.CheckAll("data are lost as the chain says", studies.Agreeing(r.Measures...), len(schemes), "schemes (schemes.csv)")
	all, one := schemes[three].real, schemes[slow3].real
	r.Check("the textbook formula assumes one rebuild at a time",
		math.Abs(one.ApproximateMTTDL()/one.MTTDL()-1) < .001 && all.MTTDL() > 1.9*all.ApproximateMTTDL(),
		"three replicas on real disks: %.4g h from the formula, %.4g h with sequential rebuilds, %.4g h with parallel rebuilds", all.ApproximateMTTDL(), one.MTTDL(), all.MTTDL())
	placed, err := losePlacements(r.Plan)
	if err != nil {
		r.Fail(err)
		return
	}
	placementFindings(r, placed)
	r.Figure("schemes", d.figure(schemes))
	r.Figure("placement", placementFigure(placed))
}

// figure plots each scheme's data loss, simulated and from the Markov chain.
func (d disks) figure(schemes []scheme) *figure.Figure {
	copies := schemes[0].lost.N
	least := .2 / float64(copies)
	return &figure.Figure{
		Title:   fmt.Sprintf("Data lost within %g days on disks that last %g h and are rebuilt in %g h", d.until.Hours()/24, d.mttf, d.mttr),
		Caption: fmt.Sprintf("%d independent copies per scheme; error bars: ±4 standard errors", copies),
		X:       figure.Axis{Categories: studies.Each(schemes, func(_ int, x scheme) string { return x.short })},
		Y:       figure.Axis{Label: "share of data lost", Log: true, Min: 1e-3, Max: 2},
		Layers: []figure.Layer{
			figure.Curve{Form: "Markov chain", Data: studies.Each(schemes, func(i int, x scheme) figure.XY { return figure.XY{X: float64(i), Y: x.lost.Expected} })},
			figure.Points{Name: "simulated", Data: studies.Each(schemes, func(i int, x scheme) figure.Estimate {
				return studies.AtLeast(least, runreport.PointOf(float64(i), x.lost))
			})},
		},
	}
}
