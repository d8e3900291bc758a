// Package byzantinethresholds is a study of how many traitors n generals can tolerate.
package byzantinethresholds

import (
	"bytes"
	"fmt"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
	"lightcone/protocols/generals"
	"lightcone/sim/trace"
)

// New returns the study. It tests both bounds of Lamport, Shostak and Pease (1982). With oral messages, OM(f) tolerates
// f liars among more than 3f generals (theorem 1). With signatures, SM(f) tolerates them among any number (theorem 2).
//
// For few generals, the study runs every behavior of every set of liars under both orders, and checks their number
// against a formula. For more generals it samples behaviors. Random behaviors rarely do harm, so it adds the known
// attack: a loyal commander orders attack, and the liars say retreat.
//
// The study does not model lost or late messages, incomplete networks, crashes or forged signatures.
func New(d studies.Declared) scenario.Study {
	return studies.Trials[any, cell]{
		Declared: d,
		Model: func(p *scenario.Plan) (params any, err error) {
			if _, ok := p.Scenario.Params.(*generals.Params); !ok {
				err = fmt.Errorf("protocol is %q, want generals, whose liars the study counts", p.Scenario.Protocol)
			}
			return nil, err
		},
		Points: cells, Try: (*cell).try, Report: report,
	}
}

// cells returns OM(liars) and SM(liars) for all numbers of generals and liars, and SM with one round too few for small
// groups.
func cells(any, *scenario.Plan) (list []cell) {
	for _, signed := range []bool{false, true} {
		for liars := range maxLiars + 1 {
			for n := minGenerals; n <= maxGenerals; n++ {
				list = append(list, cell{n: n, liars: liars, m: liars, signed: signed})
			}
		}
	}
	return append(list, cell{n: 3, liars: 1, signed: true}, cell{n: 4, liars: 1, signed: true})
}

func report(_ any, r *studies.Report, cells []cell) {
	liarTable(r, cells)
	for i := range cells {
		c := &cells[i]
		if c.n > exhaustedGenerals || c.liars != 1 || c.m != 1 {
			continue
		}
		m := result.PlainMeasure("broken, "+c.title(), "behaviours", float64(c.Broken), c.Cases)
		m.Low, m.High, m.Expected = m.Value, m.Value, 0
		if c.n == 3 && !c.signed {
			// One liar among three has 30 behaviors, and 4 of them violate a condition. If a lieutenant relays an order
			// to attack as retreat, or stays silent, the other lieutenant retreats.
			m.Expected = 4
		}
		r.Measure(m)
	}
	verdicts(r, cells)
	clusterTable(r)
	r.Figure("oral", thresholds(cells, false))
	r.Figure("signed", thresholds(cells, true))
	threeGenerals(r)
}

// verdicts checks where agreement failed, and that the numbers of behaviors and messages match their formulas.
func verdicts(r *studies.Report, cells []cell) {
	check := func(name, detail string, counted bool, of, want func(*cell) bool) {
		good, all, runs := 0, 0, 0
		for i := range cells {
			if c := &cells[i]; !c.vacuous() && of(c) {
				all++
				runs += c.Cases
				if want(c) {
					good++
				}
			}
		}
		if counted {
			detail += fmt.Sprintf(", %d runs", runs)
		}
		r.CheckAll(name, good, all, "%s", detail)
	}
	kind := func(signed, guaranteed bool) func(*cell) bool {
		return func(c *cell) bool { return c.signed == signed && c.guaranteed() == guaranteed }
	}
	broken, unharmed := (*cell).breakable, func(c *cell) bool { return !c.breakable() }
	check("oral messages: agreement wherever n > 3 liars", "points", true, kind(false, true), unharmed)
	check("oral messages: broken wherever n <= 3 liars", "points", false, kind(false, false), broken)
	check("signatures: agreement at any n", "points", true, kind(true, true), unharmed)
	check("signatures: broken with a round less", "points, SM(0) with one liar", false, kind(true, false), broken)
	check("as many behaviours as there are", "points run exhaustively", true, func(c *cell) bool { return c.all },
		func(c *cell) bool { return float64(c.Cases) == behaviours(c.config(), c.liars) })
	check("messages as by the formula", "points, for every traitor behavior", false, func(c *cell) bool { return !c.signed }, func(c *cell) bool { return c.miscounted == 0 })
}

func liarTable(r *studies.Report, cells []cell) {
	t := r.Table("liars.csv", "messages", "n", "liars", "m", "guaranteed", "how", "behaviours", "ic1_broken", "ic2_broken", "broken", "share_agreed", "low", "high", "broken_by_contrary", "messages_a_run")
	for i := range cells {
		c := &cells[i]
		if c.vacuous() {
			continue
		}
		kind := "oral"
		if c.signed {
			kind = "signed"
		}
		agreed := reliability.Wilson(c.Cases-c.Broken, c.Cases, 0.95)
		how, low, high, worst := "drawn", any(agreed.Low), any(agreed.High), any(c.worst)
		if c.all {
			how, low, high, worst = "all", "", "", ""
		}
		t.Row(kind, c.n, c.liars, c.m, c.guaranteed(), how, c.Cases, c.IC1, c.IC2, c.Broken, agreed.Value, low, high, worst, c.messages)
	}
}

// clusterTable compares the availability of 2f+1 nodes that tolerate f crashes with that of 3f+1 nodes that tolerate f
// Byzantine faults. Nodes fail independently, and a cluster fails if more than f do.
func clusterTable(r *studies.Report) {
	t := r.Table("clusters.csv", "faults", "f", "nodes", "node_unavailability", "cluster_unavailability")
	for i, kind := range []string{"crash", "byzantine"} {
		for f := 1; f <= maxLiars; f++ {
			for _, q := range []float64{0.1, 0.01, 0.001} {
				n := (i+2)*f + 1
				t.Row(kind, f, n, q, reliability.UnavailabilityAlike(n-f, n, q))
			}
		}
	}
}

// threeGenerals draws how one liar confuses two loyal generals, and how signatures prevent that.
func threeGenerals(r *studies.Report) {
	for _, c := range []struct {
		name, title string
		signed      bool
	}{
		{"three", "Three generals, one of whom lies: n0 orders attack, n2 says it was retreat; n1 cannot tell who lies, and retreats", false},
		{"three-signed", "The same with signatures: n2 cannot sign for n0, and n1 attacks", true},
	} {
		g := generals.Config{Generals: 3, M: 1, Signed: c.signed}
		rec := &trace.Recorder{Header: trace.Header{Title: c.title, Nodes: 3, Lanes: []string{"commands", "", "lies"}}}
		o, err := g.Contrary(1).Run(rec)
		if err == nil && o.Broken() == c.signed {
			err = fmt.Errorf("%s: %+v, want it broken without signatures and not with them", c.name, o)
		}
		var svg bytes.Buffer
		if err == nil {
			err = trace.Write(&svg, rec.Trace(), "svg", trace.Options{})
		}
		r.Add([]result.File{{Name: c.name + ".svg", Data: svg.Bytes()}}, err)
	}
}
