package settingscheck

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/analysis/caveats"
	"lightcone/internal/testkit/tier"
	"lightcone/protocols/declare"
	"lightcone/sim"
)

// firstFlags are the flags of a user's first day, each with the failures that it can bring about.
var firstFlags = []firstFlag{
	{text: "--crash 0", isFault: true, causes: declare.Crashes | declare.TooManyFaulty},
	{text: "--crash leader", isFault: true, causes: declare.Crashes | declare.TooManyFaulty},
	{text: "--partition 0", isFault: true, causes: declare.Loss, delays: true},
	{text: "--loss 10%", causes: declare.Loss, delays: true},
	{text: "--network partial", delays: true},
	{text: "--network async", delays: true},
	{text: "--network sync"},
	{text: "--network wan"},
	{text: "--drift=-50ppm..50ppm"},
	{text: "--nodes 3"},
	{text: "--nodes 5"},
}

type firstFlag struct {
	text    string
	isFault bool
	causes  declare.Failures
	delays  bool // a message may take any time, or forever
}

// breaks reports whether the flag can take a run outside the assumptions.
func (f firstFlag) breaks(a declare.Assumptions) bool {
	crashes := f.causes&declare.Crashes != 0
	return a.Excludes&f.causes != 0 || f.delays && a.MaxDelay > 0 || crashes && len(a.StayUp) > 0
}

// textbook holds the other cells that may fail, by protocol and flag, with the words in which the output must give the reason.
var textbook = map[string]string{
	"generals --nodes 3": "at most 0 faulty nodes", // Lamport, Shostak and Pease, 1982

	// The participants block while the coordinator is down.
	"two-phase-commit --crash 0":      needsRepair,
	"two-phase-commit --crash leader": needsRepair,
	// Node 0 is the only lock service.
	"lease-lock --crash 0":      needsRepair,
	"lease-lock --crash leader": needsRepair,
	"lease-lock --partition 0":  needsRepair,
	// A node that stays cut off cannot play, learn, commit or pass on a token.
	"commit-wait --partition 0": needsRepair,
	"pingpong --partition 0":    needsRepair,
	"paxos --partition 0":       needsRepair,
	"token-ring --partition 0":  needsRepair,
	// Zave's model has a perfect failure detector.
	"chord --partition 0":     falseSuspicion,
	"chord --loss 10%":        falseSuspicion,
	"chord --network partial": falseSuspicion,
	"chord --network async":   falseSuspicion,
	// The example's crash has a fixed time, and on a faster network every command is chosen by then.
	"multi-paxos --network sync": "before it was due",
}

const (
	needsRepair    = "liveness assumes a repair"
	falseSuspicion = "outside the model: a live member times out"
)

// refusals holds the cells that the protocol itself refuses, with its reason.
var refusals = map[string]string{
	"pbft --nodes 3": "want its 4 replicas", // 3f+1
}

// TestFirstFlagsWorkWithEveryProtocol runs each protocol of the catalog with each of the flags, by its name and as a starter.
func TestFirstFlagsWorkWithEveryProtocol(t *testing.T) {
	t.Chdir(t.TempDir())
	stride := tier.Size(59, 7, 1) // neither divides the number of flags
	counts := map[string]int{}
	cell := tier.Offset()
	for _, p := range experiments.Catalog().Protocols() {
		if _, isSystem := p.Params().(scenario.System); isSystem { // it has a section in place of nodes
			continue
		}
		subjects := []string{p.Name}
		if _, isStaged := experiments.Catalog().Study(p.Name); isStaged {
			subjects = append(subjects, "--protocol "+p.Name)
		}
		for _, subject := range subjects {
			for _, flag := range firstFlags {
				cell++
				for seed := 1; cell%stride == 0 && seed <= tier.Size(1, 1, 3); seed++ {
					command := fmt.Sprintf("run %s %s --seed %d", subject, flag.text, seed)
					t.Run(command, func(t *testing.T) { counts[checkCell(t, command, p.Name, flag)]++ })
				}
			}
		}
	}
	t.Log(counts)
}

// checkCell runs one command, and returns the kind of its result.
func checkCell(t *testing.T, command, protocol string, flag firstFlag) string {
	cell := protocol + " " + flag.text
	o := invoke(strings.Fields(command + " --data-only --out out")...)
	if reason, ok := refusals[cell]; ok {
		require.Contains(t, o.stderr, reason)
		return "refused"
	}
	require.False(t, o.refused(), o.stderr)
	var summary struct {
		Events   int
		Notes    []caveats.Note `json:"classified_notes"`
		Verdicts []struct{ Name, Verdict, Detail string }
	}
	require.NoError(t, json.Unmarshal([]byte(o.stdout), &summary))
	require.Less(t, summary.Events, 1_000_000, "a run of a few seconds at most")
	said := strings.Join(caveats.Texts(summary.Notes), "; ")
	for _, v := range summary.Verdicts {
		if !slices.Contains([]string{"pass", "unseen"}, v.Verdict) {
			said += "; " + v.Name + ": " + v.Detail
		}
	}
	plan := o.plans[0]
	if flag.isFault {
		require.NotRegexp(t, "too late to matter|no node had the role|already down", said)
		requireHit(t, plan)
	}
	switch reason, isListed := textbook[cell]; {
	case o.code == 0:
		return "pass"
	case isListed:
		require.Contains(t, said, reason)
		return "listed failure"
	}
	require.True(t, flag.breaks(plan.Instance.Assumes), said)
	require.Contains(t, said, "outside the assumptions")
	return "failure outside the assumptions"
}

// requireHit requires that the last fault of a run changes which messages arrive, if the protocol sends any.
func requireHit(t *testing.T, with *scenario.Plan) {
	calm, err := with.Scenario.With("faults[-1]=null")
	require.NoError(t, err)
	if without := deliveriesOf(t, calm, with.Seed); without != (deliveries{}) {
		require.NotEqual(t, without, deliveriesOf(t, with.Scenario, with.Seed), "the fault changes nothing")
	}
}

// deliveries sums up the messages that arrive.
type deliveries struct {
	count int
	times sim.Time
}

func (d *deliveries) Observe(e *sim.Event) {
	if e.Kind == sim.Deliver {
		d.count++
		d.times += e.Time
	}
}

func deliveriesOf(t *testing.T, s *scenario.Scenario, seed uint64) (d deliveries) {
	p, err := s.Plan(seed)
	require.NoError(t, err)
	p.Config.Observers = append(p.Config.Observers, &d)
	_, err = p.Execute(scenario.Execution{Quick: true})
	require.NoError(t, err)
	return d
}
