package settings

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/experiments"
	"lightcone/internal/input/document"
	"lightcone/internal/testkit/mutants"
)

// siteFlagValues pairs the values of flags with their overrides, which are "" for values that the flag refuses.
var siteFlagValues = []struct{ flag, value, override string }{
	{"sites", "east=2,west=1", "sites={east: 2, west: 1}"},
	{"sites", "east: 2, west", "sites={east: 2, west: 1}"},
	{"sites", "sea.a=2,sfo=1+learner,sea.b=witness", "sites={sea: {a: 2, b: witness}, sfo: 1+learner}"},
	{"sites", "{east: 2}", "sites={east: 2}"},
	{"sites", "east=2,east=1", ""},
	{"sites", "sea=2,sea.a=1", ""},
	{"sites", "sea.a=2,sea=1", ""},
	{"sites", "east=2,", ""},
	{"sites", "east=2}", ""},
	{"rtt", "30ms", "rtt=30ms"},
	{"rtt", "us-east-1-home=60ms,30ms", "rtt={us-east-1-home: 60ms, default: 30ms}"},
	{"rtt", "a-b=", ""},
	{"leader", "east", "leader=east"},
	{"leader", "east, west", "leader=[east, west]"},
	{"clients", "4", "clients.count=4"},
	{"clients", "east", "clients=[east]"},
	{"crash", "us-east-1.a@2s+1s", "faults[]={crash: us-east-1.a, at: 2s, for: 1s}"},
	{"partition", "east/west,north", "faults[]={partition: [[east], [west, north]]}"},
	{"crash", "east/west", ""},
}

func overrideOf(flag, value string) (string, error) {
	for _, f := range Flags {
		if f.Name == flag {
			return f.Override(value)
		}
	}
	panic("no flag " + flag)
}

func TestSiteFlagsStandForOverrides(t *testing.T) {
	for _, c := range siteFlagValues {
		got, err := overrideOf(c.flag, c.value)
		if c.override == "" {
			assert.Error(t, err, "--%s %s", c.flag, c.value)
			continue
		}
		assert.NoError(t, err)
		assert.Equal(t, c.override, got)
	}
}

// FuzzSiteFlags checks that any value of a flag gives an error or a scenario, and no panic.
func FuzzSiteFlags(f *testing.F) {
	for _, c := range siteFlagValues {
		mutants.Add(f, c.value)
	}
	for _, value := range []string{"", ",", "a.", ".a", "a.b.c=1", "null,true", "- -=1", "µ=1", "[", "{}", "a: [", "'", "*a", "a\nb", "server=1h/90d,site.mtbf=1y", "server=1ns/290y", "zone=/"} {
		mutants.Add(f, value)
	}
	catalog := experiments.Catalog().StartersFirst()
	f.Fuzz(func(t *testing.T, value string) {
		_, _ = variedSites([]string{"east=3", value})
		levelsAsYAML(value)
		for flag := range strings.FieldsSeq("sites rtt leader clients failures crash partition") {
			override, err := overrideOf(flag, value)
			if err != nil {
				continue
			}
			if _, _, err := catalog.Open("raft", "sites={east: 2, west: 1}", "rtt=30ms", override); err != nil {
				require.ErrorAs(t, err, new(document.Problems))
			}
		}
	})
}
