package command

import (
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/cmd/internal/commands/list/describe"
	"lightcone/experiments"
	"lightcone/experiments/scenario"
	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

func TestListDescribesAProtocol(t *testing.T) {
	code, out, _ := lightcone(t, "list", "primary-backup")
	require.Equal(t, exitPass, code)
	for _, want := range []string{`\n  timeout +200ms +how long`, `\n  linearizable `, `\n  downtime `, `availability_by_time`, `\n  naive-failover `, `ask: transfer`} {
		require.Regexp(t, want, out)
	}
}

// Writing out every default must not change the run, and the minimal scenario must pass.
func TestListedDefaultsAndScenariosHold(t *testing.T) {
	catalog := experiments.Catalog()
	all := catalog.Protocols()
	for _, declared := range all[:long.Size(4, len(all))] {
		t.Run(declared.Name, func(t *testing.T) {
			p := describe.ProtocolOf(catalog, declared)
			if p.Name == "programs" || p.Name == "maelstrom" { // they name the user's own programs
				require.NotEmpty(t, p.Params)
				return
			}
			require.NotEmpty(t, p.Metrics)
			plain, err := catalog.Read("minimal.yaml", []byte(p.Scenario))
			require.NoError(t, err)
			plan, err := plain.Plan(1)
			require.NoError(t, err)
			o, err := plan.Execute(scenario.Execution{Quick: true})
			require.NoError(t, err)
			require.Equal(t, sim.Pass, o.Overall(), o.Verdicts)
			if p.Section != "params" {
				return
			}
			var sets []string
			for _, k := range p.Params {
				require.NotEmpty(t, k.About, k.Name)
				if k.DefaultText() != "" {
					sets = append(sets, "params."+k.Name+"="+k.DefaultText())
				}
			}
			spelled, err := catalog.Read("minimal.yaml", []byte(p.Scenario), sets...)
			require.NoError(t, err)
			// A scenario's defaults can differ from the Go API's, as the phase of timers does.
			unset, err := catalog.Read("minimal.yaml", []byte(p.Scenario), "params={}")
			require.NoError(t, err)
			require.Equal(t, unset.Params, spelled.Params)
		})
	}
}

func TestListKeys(t *testing.T) {
	_, out, _ := lightcone(t, "list", "keys", "clients.workload.keys", "--json")
	require.Regexp(t, `"name": "count",\s+"about": ".*",\s+"default": 10`, out)
	code, _, errs := lightcone(t, "list", "keys", "clients.worklod")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "nearest is workload")
}
