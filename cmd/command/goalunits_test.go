package command

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAmbiguousGoalsAndFactorsAreRefused(t *testing.T) {
	inEmptyDir(t)
	for flags, want := range map[string]string{
		"--goal nines>99.99%":                     "want a plain number",
		"--goal availability>5m/year":             "is a budget of downtime",
		"--goal mean_down_time<30":                "a time without a unit",
		"--vary db.mttf=9h --vary db.lambda=0.01": "set the same value",
	} {
		code, _, errs := lightcone(t, append([]string{"availability", "db(mttf=99h, mttr=1h)"}, strings.Fields(flags)...)...)
		require.Equal(t, exitUsage, code, flags)
		require.Contains(t, errs, want)
	}
}

func TestPerfectAvailabilityIsUndecided(t *testing.T) {
	inEmptyDir(t)
	code, out, _ := lightcone(t, "sweep", "kv", "--duration", "3s", "--seeds", "5", "--goal", "write_availability>=100%")
	require.Equal(t, exitUndecided, code, out)
}
