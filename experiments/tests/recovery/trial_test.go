package recovery

import (
	"fmt"
	"testing"
	"time"

	"lightcone/sim"
)

// A rule is one of the things that the test requires.
type rule string

const (
	textbookRule rule = "textbook"      // without faults, operations succeed at the textbook's cost
	loadRule     rule = "load"          // bytes per operation do not grow with the load
	recoveryRule rule = "recovery"      // after a fault, the service is as it was
	inTurnRule   rule = "crash in turn" // every outage is short
	etcdRule     rule = "etcd"          // raft is not much worse than etcdraft
	verdictRule  rule = "verdict"       // no check of the scenario fails
	followerRule rule = "slow follower" // a gray failure of one follower causes at most a short outage
	countedRule  rule = "counted"       // whatever stops the clients is an outage
	laterRule    rule = "later crash"   // a crash after a gray failure causes at most a short outage
	debtRule     rule = "debt"          // so does a crash while the store seems to cope with a slow disk
)

// An anomaly is a figure that breaks a rule.
type anomaly struct {
	rule      rule
	figure    string
	got, want float64
	run       *run   // the run with the figure
	outage    period // with outageFigure: the outage
}

func (a anomaly) String() string {
	return fmt.Sprintf("%s: %s is %.4g, want %.4g\nlightcone run --seed %d with %s",
		a.rule, a.figure, a.got, a.want, a.run.Plan.Seed, text(a.run.scenario))
}

// A trial collects the anomalies of one setting.
type trial struct {
	t *testing.T
	setting
	anomalies []anomaly
	isExempt  bool // the gray failure is outside the protocol's declared assumptions
	// runs holds the runs so far, by scenario. The trials of raft and etcdraft share it, since both need etcd's runs.
	runs map[string]*run
}

// tolerance is how far a figure may exceed the wanted value: a share of that value, plus a constant.
type tolerance struct{ share, slack float64 }

// atMost records an anomaly if a figure is too high.
func (t *trial) atMost(r rule, of *run, figure string, got, want float64, within tolerance) {
	if !(got <= want*(1+within.share)+within.slack) { // NaN is an anomaly too
		t.anomalies = append(t.anomalies, anomaly{rule: r, figure: figure, got: got, want: want, run: of})
	}
}

// outageAtMost records an anomaly if no write succeeded for too long in a period.
func (t *trial) outageAtMost(r rule, of *run, during period, want time.Duration, within tolerance) {
	outage := of.longestOutage(during)
	known := len(t.anomalies)
	t.atMost(r, of, outageFigure, outage.length().Seconds(), want.Seconds(), within)
	if len(t.anomalies) > known {
		t.anomalies[known].outage = outage
	}
}

// simulate runs a scenario with the setting's seed. If the scenario is of the trial's own protocol, each check that fails
// is an anomaly.
func (t *trial) simulate(s keys, measured period) *run {
	key := string(text(s))
	if t.runs[key] == nil {
		t.runs[key] = simulate(t.t, s, t.seed, measured)
	}
	r := t.runs[key]
	for _, v := range r.Verdicts {
		if v.Verdict > sim.Undecided && s["protocol"] == t.protocol {
			t.atMost(verdictRule, r, fmt.Sprintf("the number of failures of %q (%s)", v.Name, v.Detail), 1, 0, tolerance{})
		}
	}
	return r
}
