package protocols_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols"
	"lightcone/protocols/classics"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/simtest"
	"lightcone/sim/simtest/long"
)

// huntOptions returns the options that state some assumptions, and false if there are none. Hunt never pauses a node,
// damages a disk or lies.
func huntOptions(a declare.Assumptions) (simtest.HuntOptions, bool) {
	excludes := func(f declare.Failures) bool { return a.Excludes&f != 0 }
	o := simtest.HuntOptions{
		ReliableLinks: excludes(declare.Loss),
		FIFOLinks:     excludes(declare.Reordering),
		NoDuplicates:  excludes(declare.Duplicates),
		NoCrashes:     excludes(declare.Crashes),
		NoRestarts:    excludes(declare.Restarts),
		NeverCrash:    a.StayUp,
		BoundedClocks: excludes(declare.ClockFaults | declare.Drift),
	}
	if excludes(declare.TooManyFaulty) {
		o.MaxDown = a.MaxFaulty
		o.NoCrashes = o.NoCrashes || a.MaxFaulty == 0
		o.NoRestarts = true // otherwise any number of nodes could crash in turn
	}
	return o, a.MaxDelay == 0 && a.MaxOutage == 0
}

// smallCluster builds a protocol with its default parameters, and adds clients if it serves them.
func smallCluster(t *testing.T, p declare.Protocol) (sim.Config, declare.Assumptions) {
	for _, servers := range []int{4, 5, 2, 1} {
		in, err := p.Build(p.Params(), servers)
		if err != nil {
			continue
		}
		cfg := sim.Config{Nodes: servers, Servers: servers, Properties: in.Properties}
		if p.Serves {
			cfg.Nodes += 2
		}
		cfg.New = func(id sim.NodeID) sim.Process {
			if int(id) < servers {
				return in.New(id)
			}
			return kv.NewClient(kv.ClientConfig{
				Servers:  servers,
				Workload: kv.Plain{Keys: 3, Think: 50 * time.Millisecond, Gets: 1, Puts: 1},
				Timeout:  200 * time.Millisecond,
			})
		}
		return cfg, in.Assumes
	}
	t.Fatal("the protocol accepts none of the cluster sizes")
	return sim.Config{}, declare.Assumptions{}
}

// huntReport keeps the errors of a hunt.
type huntReport struct {
	testing.TB
	text string
}

func (r *huntReport) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }

func TestProtocolsPassHuntUnderTheirAssumptions(t *testing.T) {
	long.Only(t, "hunts every protocol")
	all := protocols.Catalog()
	for _, family := range classics.Families() {
		for _, p := range family.Protocols {
			all = p.AppendTo(all)
		}
	}
	for _, p := range all {
		t.Run(p.Name, func(t *testing.T) {
			cfg, assumes := smallCluster(t, p)
			o, ok := huntOptions(assumes)
			if !ok {
				t.Skip("HuntOptions cannot bound delays or outages")
			}
			o.Events = 300_000
			if p.Name == "pbft" { // it does not retransmit, so it tolerates loss only for safety
				safety := cfg
				safety.Properties = slices.DeleteFunc(slices.Clone(cfg.Properties), func(p sim.Property) bool { return p.Mode == sim.Eventually })
				simtest.Hunt(t, safety, o)
				o.ReliableLinks = true
			}
			report := &huntReport{TB: t}
			simtest.Hunt(report, cfg, o)
			switch p.Name {
			case "chord": // it assumes that no live member times out
				require.Regexp(t, `^$|^undecided: .* outside the model`, report.text)
			case "idle":
				require.Regexp(t, `^undecided: no message or timer`, report.text)
			default:
				require.Empty(t, report.text)
			}
		})
	}
}
