package precedence_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/setup/precedence"
)

func TestNarrowerSettingsApplyAfterWiderOnes(t *testing.T) {
	for given, want := range map[string]string{
		"network.loss=1% network=wan":                      "network=wan network.loss=1%",
		"network=wan network.loss=1%":                      "network=wan network.loss=1%",
		"faults[]=a faults+=b faults=null":                 "faults=null faults[]=a faults+=b",
		"a.b.c=1 a.b=2 a=3":                                "a=3 a.b=2 a.b.c=1",
		"a.b=1 a=2 a.b=3":                                  "a=2 a.b=1 a.b=3",
		"faults[0].at=1s faults[0]=a":                      "faults[0]=a faults[0].at=1s",
		"faults[]=a faults[-1].at=1s faults[]=b":           "faults[]=a faults[-1].at=1s faults[]=b",
		"params.read-repair=true params.read=2":            "params.read-repair=true params.read=2",
		"vary.network.loss=[0,1] vary.network=[lan,wan]":   "vary.network.loss=[0,1] vary.network=[lan,wan]",
		"vary.network.loss=[0,1] vary=null nodes=3 nodes=": "vary=null vary.network.loss=[0,1] nodes=3 nodes=",
	} {
		ordered := precedence.Sets(strings.Fields(given))
		require.Equal(t, want, strings.Join(ordered, " "))
		require.Equal(t, ordered, precedence.Sets(ordered), "a printed command is ordered again")
	}
}
