package simtest

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/search/adversary/declared"
	"lightcone/internal/testkit/long"
	"lightcone/protocols"
	"lightcone/protocols/classics"
	"lightcone/protocols/declare"
	"lightcone/protocols/kv"
	"lightcone/sim"
)

// smallCluster builds a protocol with its default parameters, and adds clients if it serves them.
func smallCluster(t *testing.T, p declare.Protocol) (sim.Config, declare.Assumptions) {
	for _, servers := range []int{4, 5, 2, 1} {
		in, err := p.Build(p.Params(), servers)
		if err != nil {
			continue
		}
		cfg := sim.Config{Nodes: servers, New: in.New, Properties: in.Properties}
		if p.Serves {
			client := kv.ClientConfig{Timeout: 200 * time.Millisecond, Tokens: !slices.Contains(p.Refuses, "tokens")}
			cfg = kv.WithClients(cfg, kv.Clients{Count: 2, Config: client})
			cfg.Properties = slices.DeleteFunc(cfg.Properties, func(p sim.Property) bool {
				return p.Name == "linearizable" && !slices.Contains(in.Promises, p.Name)
			})
		}
		return cfg, in.Assumes
	}
	t.Fatal("the protocol accepts none of the cluster sizes")
	return sim.Config{}, declare.Assumptions{}
}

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
			report := failures(t.Name(), func(t testing.TB) {
				Hunt(t, cfg, HuntOptions{Events: 300_000, assumed: declared.Model(assumes)})
			})
			switch p.Name {
			case "chord": // it assumes that no live member times out
				require.Regexp(t, `^$|^undecided: .* outside the model`, report)
			case "idle":
				require.Regexp(t, `^undecided: no message or timer`, report)
			case "primary-backup", "pbft": // a small budget need not reach their rarest goals
				require.Regexp(t, `^$|^undecided: sometimes property`, report)
			default:
				require.Empty(t, report)
			}
		})
	}
}
